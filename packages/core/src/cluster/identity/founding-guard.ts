import { concatMap, defer, EMPTY, finalize, map, type Observable, of, Subject, timer } from 'rxjs';
import type { Random } from '../../actor/random.js';
import type { FoundingWait } from '../../api/node-status.js';
import type { Recovered } from '../../storage/storage.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import { isMemberOrJoining, type ResolvedGroup } from '../../wiring/resolved-group.js';
import { isSameTopology, topologyOf } from '../../wiring/topology.js';
import { fetchTopology$, type JoinComponents, type JoinReply } from '../directory/fetch-initial-topology.js';
import { type InitialTopology, resolveInitialTopology, withTopology } from '../directory/initial-topology.js';
import { StartupChannel } from '../directory/startup-channel.js';
import { ClusterInquiry, type ClusterReport, INQUIRY_MS, type InquiryTargets } from './cluster-inquiry.js';
import { type Decision, decide, type LocalData } from './founding-decision.js';
import { evidenceOf, type FoundingConditions, isOnly, membersIn } from './founding-evidence.js';
import { JOINER_WAIT, restoredBesideClusterError, stopError, waitOf } from './founding-text.js';
import { votersOf } from './known-voters.js';
import { refuseMissingJoin$ } from './refuse-missing-join.js';
import { RollCall } from './roll-call.js';
import { dataAtFirstStart } from './stored-identity.js';

interface GuardComponents extends JoinComponents {
  readonly random: Random;
  /** Called with the reason why a member waits for its cluster, and with undefined when the wait ends. */
  readonly onWait: (wait: FoundingWait | undefined) => void;
}

interface Outcome {
  readonly decision: Decision;
  /** The report behind `join` or `stop`. */
  readonly report: ClusterReport | undefined;
}

/** Gathers the evidence for the table in `founding-decision.ts`, and carries out its decision. (`docs/reference/membership.md`) */
export class FoundingGuard {
  #isInitialized: boolean;
  readonly #initialized$ = new Subject<void>();

  constructor(private readonly components: GuardComponents) {
    this.#isInitialized = components.identity.init !== false;
  }

  /** Lets this run of the node found a cluster, unless it has or finds one. Returns false if the node is not an initial voter. */
  init(): boolean {
    const { self, topology } = this.components.identity;
    if (!votersOf(topology, []).includes(self)) return false;
    this.#isInitialized = true;
    this.#initialized$.next();
    return true;
  }

  /**
   * Runs before the node has any actors. Emits the topology of the cluster that the node founds, joins or already has. Fails with
   * `StorageError` (`OTHER_CLUSTER`), `ConfigurationError` (`MISSING_JOIN`), or as `fetchTopology$` does.
   */
  start$(recovered: Recovered, groups: readonly ResolvedGroup[]): Observable<InitialTopology> {
    const { identity, transport, logger, onWait } = this.components;
    const data = dataAtFirstStart(recovered);
    return defer(() => {
      const channel = new StartupChannel(identity, transport);
      const own = { generation: recovered.generation, isRestored: data === 'restored', isFounder: false };
      const initial$ = resolveInitialTopology(identity, recovered, () => this.#fetchTopology$(data), logger);
      // Until the directory runs, answer the nodes that wait for this one.
      const answering = channel.received$.subscribe(({ from, message }) => {
        if (data === undefined || message.kind !== 'topologyRequest' || message.round === undefined) return;
        channel.send(from, { kind: 'topologyResponse', founders: [], places: [], groups: [], data: { ...own, round: message.round } });
      });
      return initial$.pipe(
        concatMap((initial) => refuseMissingJoin$(initial, groups, this.components)),
        concatMap((initial) => (data === undefined ? of(initial) : this.#firstStart$(initial, data, groups))),
        finalize(() => {
          answering.unsubscribe();
          onWait(undefined);
        }),
      );
    });
  }

  #fetchTopology$(data: LocalData | undefined): Observable<JoinReply> {
    const { identity } = this.components;
    return this.#asJoiner$(fetchTopology$(this.components)).pipe(
      map((reply) => {
        // Decide before the directory stores that cluster's members.
        if (data !== undefined && reply.groups.length > 0 && decide(data, 'cluster') === 'stop')
          throw restoredBesideClusterError(identity.self, reply.by);
        return reply;
      }),
    );
  }

  #firstStart$(initial: InitialTopology, data: LocalData, groups: readonly ResolvedGroup[]): Observable<InitialTopology> {
    const { transport, random } = this.components;
    const { self, topology, join, seeds = [], init } = initial.identity;
    const isVoter = votersOf(topology, []).includes(self);
    if (data === 'nothing' && init !== undefined && join === undefined && isAddedFounder(initial.identity, groups))
      return this.#awaitMember$(initial);
    // The voters may have founded the cluster of a restored non-voter already. Only `ClusterIdentity` can recognize that cluster.
    if (join !== undefined || !topology.nodes.includes(self) || (data === 'restored' && !isVoter)) return of(initial);

    // Any other node needs its peers to form a group, and they have its previous data on record.
    const isLoneFounder = [{ topology }, ...groups].some((each) => isOnly(self, votersOf(each.topology, [])));
    const { reach, hasNoCallers = reach === undefined } = transport;
    const listens = seeds.length > 0 || (isLoneFounder && !hasNoCallers);
    const conditions = isVoter ? conditionsOf(initial.identity, groups) : undefined;
    if (!listens && conditions === undefined) return of(initial);

    const others = conditions?.initialVoters.filter((node) => node !== self);
    const targets = {
      nodes: topology.nodes,
      addresses: { seeds },
      rollCall: others && new RollCall(others, random.uint32()),
      // Answers from before the request may be outdated.
      restart$: this.#initialized$,
      listens,
    };
    return this.#inquire$(data, targets, conditions).pipe(
      map((outcome) => this.#carryOut(outcome, data, { ...initial, isFounding: conditions !== undefined })),
    );
  }

  /** Waits until a member has reported whether it knows this node with other data. */
  #awaitMember$(initial: InitialTopology): Observable<InitialTopology> {
    const { topology, seeds = [] } = initial.identity;
    const targets = { nodes: topology.nodes, addresses: { seeds }, rollCall: new RollCall([], this.components.random.uint32()) };
    return this.#asJoiner$(
      new ClusterInquiry(this.components, targets).until$(({ reports }) => {
        const reply = reports.find((report) => membersIn(report).includes(report.by));
        return reply && { ...initial, reply };
      }),
    );
  }

  /** Reports the wait for `replies$`, unless the node is a client. */
  #asJoiner$<T>(replies$: Observable<T>): Observable<T> {
    const { identity, scheduler, onWait } = this.components;
    const reporting = (isMemberOrJoining(identity) ? timer(INQUIRY_MS, scheduler) : EMPTY).subscribe(() => onWait(JOINER_WAIT));
    return replies$.pipe(finalize(() => reporting.unsubscribe()));
  }

  /** Emits the first decision other than `wait`. */
  #inquire$(data: LocalData, targets: InquiryTargets, conditions: FoundingConditions | undefined): Observable<Outcome> {
    const { identity, scheduler, onWait } = this.components;
    const { rollCall } = targets;
    let round = { number: rollCall?.round, since: scheduler.now() };
    return new ClusterInquiry(this.components, targets).until$((progress) => {
      // A node without a vote founds nothing, and learns the cluster id from the voters.
      const isInitialized = this.#isInitialized || conditions === undefined;
      const evidence = evidenceOf(progress, { self: identity.self, isInitialized, conditions });
      const decision = decide(data, evidence.kind);
      if (decision !== 'wait') return { decision, report: evidence.report };
      if (round.number !== rollCall?.round) round = { number: rollCall?.round, since: scheduler.now() };
      // Name the missing nodes only once they have had time to answer.
      if (rollCall !== undefined && (evidence.kind === 'empty' || scheduler.now() - round.since >= INQUIRY_MS))
        onWait(waitOf(evidence, rollCall.missing, data === 'nothing' && !isInitialized));
      return undefined;
    });
  }

  #carryOut({ decision, report }: Outcome, data: LocalData, initial: InitialTopology): InitialTopology {
    const { identity } = initial;
    if (decision === 'found' || report === undefined) return initial;
    if (decision === 'stop') throw stopError(identity.self, data, report);
    const { by, founders, places, groups } = report;
    this.components.logger.warn(
      `node ${identity.self} has no data, but node ${by} runs a cluster that it has belonged to. It joins that cluster instead of founding a new one`,
    );
    const before = { places, groups };
    return { identity: withTopology(identity, topologyOf(founders), before), before, isFetched: true, reply: report };
  }
}

/** True if the node is not one of the cluster's initial nodes, but an initial member of a group. */
const isAddedFounder = ({ self, topology, joins = false }: NodeIdentity, groups: readonly ResolvedGroup[]): boolean =>
  joins && !topology.nodes.includes(self) && groups.some((each) => each.topology.nodes.includes(self));

const conditionsOf = ({ topology, init }: NodeIdentity, groups: readonly ResolvedGroup[]): FoundingConditions | undefined => {
  if (init === undefined) return undefined;
  const logs = groups.filter((each) => each.protocol.changesMembers === 'by call' && isSameTopology(each.topology, topology));
  return { initialVoters: votersOf(topology, []), logs: logs.map(({ group }) => group.name) };
};
