import { concatMap, defer, EMPTY, exhaustMap, filter, finalize, map, Observable, of, take, timer } from 'rxjs';
import type { Random } from '../../actor/random.js';
import type { FoundingWait } from '../../api/node-status.js';
import type { Recovered } from '../../storage/storage.js';
import { addressesOfKind } from '../../transport/dual-address.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import { isSameTopology, topologyOf } from '../../wiring/topology.js';
import { fetchTopology$, type JoinComponents, type JoinReply } from '../directory/fetch-initial-topology.js';
import { membersOf } from '../directory/group-member-index.js';
import { type InitialTopology, resolveInitialTopology, withTopology } from '../directory/initial-topology.js';
import { StartupChannel } from '../directory/startup-channel.js';
import type { RivalFound } from '../messages/announcer.js';
import type { ClusterIdentity } from './cluster-identity.js';
import { ClusterInquiry, type ClusterReport, INQUIRY_MS, type InquiryTargets } from './cluster-inquiry.js';
import { type Decision, decide, type LocalData } from './founding-decision.js';
import { evidenceOf, type FoundingConditions, type Inquirer, isOnly, membersIn } from './founding-evidence.js';
import { formatClusterIds } from './founding-nodes.js';
import { JOINER_WAIT, restoredBesideClusterError, stopError, waitOf } from './founding-text.js';
import { votersOf } from './known-voters.js';
import { refuseMissingJoin$ } from './refuse-missing-join.js';
import { RollCall } from './roll-call.js';
import { dataAtFirstStart, storedBootstrapSet, storedRivalAddresses } from './stored-identity.js';

interface GuardComponents extends JoinComponents {
  readonly random: Random;
  /** Called with the reason of a wait that has no time limit, and with undefined when the wait ends. */
  readonly onWait: (wait: FoundingWait | undefined) => void;
}

interface Outcome {
  readonly decision: Decision;
  /** The report behind `join` or `stop`. */
  readonly report: ClusterReport | undefined;
}

/**
 * Gathers the evidence for the table in `founding-decision.ts`, and carries out its decision. (`docs/membership.md`)
 *
 * A rival is another cluster of the same name that counts this node as a member.
 */
export class FoundingGuard {
  constructor(private readonly components: GuardComponents) {}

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
        concatMap((initial) => (data === undefined ? this.#restart$(initial, recovered) : this.#firstStart$(initial, data, groups))),
        finalize(() => {
          answering.unsubscribe();
          onWait(undefined);
        }),
      );
    });
  }

  /** Emits once if a rival calls, and this node must stop for it. */
  watch$(clusterIdentity: ClusterIdentity, members: () => readonly string[]): Observable<RivalFound> {
    const { self } = this.components.identity;
    const stopsForRival = (): boolean => decide(this.#ownData(members()), 'cluster') === 'stop';
    const foreignCallers$ = new Observable<string>((subscriber) => {
      clusterIdentity.onForeignCaller = (node) => subscriber.next(node);
    });
    return foreignCallers$.pipe(
      filter(stopsForRival),
      exhaustMap((node) =>
        this.#inquire$('ownAlone', { nodes: [node] }, { self, ownIds: formatClusterIds(clusterIdentity.bootstrapSet ?? new Map()) }),
      ),
      concatMap(({ decision, report }) => (decision === 'stop' && report !== undefined && stopsForRival() ? of(report) : EMPTY)),
      take(1),
      map((rival) => ({
        kind: 'rivalFound',
        addresses: rival.places
          .filter(({ node }) => node !== self)
          .flatMap(({ at }) => addressesOfKind(at, this.components.transport.kind)),
        error: stopError(self, 'ownAlone', rival),
      })),
    );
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

  /** A node that has run before asks only a rival that has stopped it. */
  #restart$(initial: InitialTopology, recovered: Recovered): Observable<InitialTopology> {
    const { self, topology, seeds = [] } = initial.identity;
    const storedAddresses = storedRivalAddresses(recovered);
    if (storedAddresses === undefined) return of(initial);
    const data = this.#ownData(membersOf(topology.nodes, initial.before?.groups ?? []));
    const ownIds = formatClusterIds(storedBootstrapSet(recovered) ?? new Map());
    return this.#inquire$(data, { addresses: { seeds }, storedAddresses }, { self, ownIds }).pipe(
      map((outcome) => this.#carryOut(outcome, data, initial)),
    );
  }

  #firstStart$(initial: InitialTopology, data: LocalData, groups: readonly ResolvedGroup[]): Observable<InitialTopology> {
    const { transport, logger, random } = this.components;
    const { self, topology, join, seeds = [], foundWith } = initial.identity;
    const isVoter = votersOf(topology, []).includes(self);
    if (data === 'nothing' && foundWith !== undefined && join === undefined && isAddedFounder(initial.identity, groups))
      return this.#awaitMember$(initial);
    // The voters may have founded the cluster of a restored non-voter already. Only `ClusterIdentity` can recognize that cluster.
    if (join !== undefined || !topology.nodes.includes(self) || (data === 'restored' && !isVoter)) return of(initial);

    // Any other node needs its peers to form a group, and they have its previous data on record.
    const isLoneFounder = [{ topology }, ...groups].some((each) => isOnly(self, votersOf(each.topology, [])));
    const { reach, hasNoCallers = reach === undefined } = transport;
    const listens = seeds.length > 0 || (isLoneFounder && !hasNoCallers);
    const conditions = isVoter ? conditionsOf(initial.identity, groups) : undefined;
    if (!listens && conditions === undefined) return of(initial);

    if (conditions === undefined) logger.info(`waits ${INQUIRY_MS / 1000} s before it founds a cluster, in case it already belongs to one`);
    const added = typeof foundWith === 'object' ? foundWith.filter(({ node }) => !topology.nodes.includes(node)) : [];
    const targets = {
      nodes: [...topology.nodes, ...added.map(({ node }) => node)],
      addresses: { seeds, foundWith: added.flatMap(({ at }) => at ?? []) },
      rollCall: conditions && new RollCall(conditions.listed, random.uint32()),
      listens,
    };
    return this.#inquire$(data, targets, { self, conditions }).pipe(
      map((outcome) => this.#carryOut(outcome, data, { ...initial, isFounding: conditions !== undefined })),
    );
  }

  /**
   * Waits until a member has reported whether it knows this node with other data. If `foundWith` is a list, the wait ends with the inquiry,
   * because the program may start the founders only after this node.
   */
  #awaitMember$(initial: InitialTopology): Observable<InitialTopology> {
    const { topology, seeds = [], foundWith } = initial.identity;
    const targets = { nodes: topology.nodes, addresses: { seeds }, rollCall: new RollCall([], this.components.random.uint32()) };
    const outcome$ = new ClusterInquiry(this.components, targets).until$(({ reports, isComplete }) => {
      const reply = reports.find((report) => membersIn(report).includes(report.by));
      if (reply !== undefined) return { ...initial, reply };
      return isComplete && foundWith !== 'none' ? initial : undefined;
    });
    return foundWith === 'none' ? this.#asJoiner$(outcome$) : outcome$;
  }

  /** Reports the wait for `replies$`, if it has no time limit. */
  #asJoiner$<T>(replies$: Observable<T>): Observable<T> {
    const { identity, scheduler, onWait } = this.components;
    const reporting = (identity.foundWith === undefined ? EMPTY : timer(INQUIRY_MS, scheduler)).subscribe(() => onWait(JOINER_WAIT));
    return replies$.pipe(finalize(() => reporting.unsubscribe()));
  }

  /** Emits the first decision other than `wait`. */
  #inquire$(data: LocalData, targets: InquiryTargets, inquirer: Inquirer): Observable<Outcome> {
    const { scheduler, onWait } = this.components;
    const { rollCall } = targets;
    let round = { number: rollCall?.round, since: scheduler.now() };
    return new ClusterInquiry(this.components, targets).until$((progress) => {
      const evidence = evidenceOf(progress, inquirer);
      const decision = decide(data, evidence.kind);
      if (decision !== 'wait') return { decision, report: evidence.report };
      if (round.number !== rollCall?.round) round = { number: rollCall?.round, since: scheduler.now() };
      // Name the missing nodes only once they have had time to answer.
      if (rollCall !== undefined && scheduler.now() - round.since >= INQUIRY_MS)
        onWait(waitOf(evidence, rollCall.missing, inquirer.conditions));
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

  #ownData(members: readonly string[]): LocalData {
    return isOnly(this.components.identity.self, members) ? 'ownAlone' : 'ownShared';
  }
}

/** True if the node is not one of the cluster's initial nodes, but an initial member of a group. */
const isAddedFounder = ({ self, topology, joins = false }: NodeIdentity, groups: readonly ResolvedGroup[]): boolean =>
  joins && !topology.nodes.includes(self) && groups.some((each) => each.topology.nodes.includes(self));

const conditionsOf = ({ self, topology, foundWith }: NodeIdentity, groups: readonly ResolvedGroup[]): FoundingConditions | undefined => {
  if (foundWith === undefined) return undefined;
  const initialVoters = votersOf(topology, []);
  const listed = new Set([...initialVoters, ...(foundWith === 'none' ? [] : foundWith.map(({ node }) => node))]);
  listed.delete(self);
  const logs = groups.filter((each) => each.protocol.changesMembers === 'by call' && isSameTopology(each.topology, topology));
  return { listed: [...listed], initialVoters, logs: logs.map(({ group }) => group.name), forbidsEmpty: foundWith === 'none' };
};
