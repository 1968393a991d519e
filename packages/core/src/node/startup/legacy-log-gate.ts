import { filter, first, ignoreElements, merge, type Observable, observeOn, tap, timer } from 'rxjs';
import type { LegacyLogWait } from '../../api/node-status.js';
import { dataAtFirstStart } from '../../cluster/identity/stored-identity.js';
import type { GroupMembers } from '../../cluster/messages/directory.js';
import { NODE_METADATA, type RefreshMetadata } from '../../cluster/messages/node-metadata.js';
import { readStoredLog, type StoredLog } from '../../consensus/multi-paxos/offline/stored-log.js';
import { formatGroupNames } from '../../operations/admin/admin-context.js';
import { OLDEST_LIVE_FORMAT } from '../../replication/log/entry.js';
import { isNewer } from '../../replication/log/membership.js';
import type { Recovered } from '../../storage/storage.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import type { NodeComponents } from './node-components.js';

const POLL_INTERVAL_MS = 250;
/** The time for which a member's report counts. After that, it may be running another release. */
const REPORT_TTL_MS = 5000;
/** The number of polls after which the wait is logged. Members that start together have answered by then. */
const POLLS_UNTIL_WARNING = 8;

const ADVICE =
  'Start every member with this release. Until then, this node leaves its data unchanged, and can return to its previous release if that is 0.3 or later. If a member is lost for good, remove it under that release, or restore a backup (docs/releases/upgrading.md)';

/** The part of `NodeRuntime` that the gate needs. */
interface WaitingNode {
  readonly id: string;
  readonly components: Pick<NodeComponents, 'peers' | 'scheduler' | 'eventReporter'>;
  sendToRole(role: string, message: RefreshMetadata): void;
}

interface Log extends StoredLog {
  readonly name: string;
  readonly founders: readonly string[];
}

/** Decides when a node with legacy logs may start the roles of its groups, which switches those logs. (`RULES.md` §16) */
export class LegacyLogGate {
  /** The groups whose logs have switched, or may. */
  readonly #switchable = new Set<string>();
  /** The legacy logs. Empty once the wait has ended. */
  #legacyLogs: readonly Log[] = [];

  /** `memberships` are those that peer discovery has stored. */
  constructor(
    private readonly node: WaitingNode,
    groups: readonly ResolvedGroup[],
    recovered: Recovered,
    private readonly memberships: readonly GroupMembers[],
  ) {
    const logs = groups
      .filter(({ protocol }) => protocol.roles.some(({ isInjectable }) => isInjectable))
      .map(({ group: { name }, topology }) => {
        const stored = readStoredLog(recovered.roles.get(`${name}/learner`), recovered.roles.get(`${name}/acceptor`));
        return { ...stored, name, founders: topology.nodes };
      });
    for (const { name, format } of logs) if (format >= OLDEST_LIVE_FORMAT) this.#switchable.add(name);
    this.#legacyLogs = logs.filter(({ format }) => format > 0 && format < OLDEST_LIVE_FORMAT);
    if (dataAtFirstStart(recovered) === 'restored' || this.#awaitedNodes.length === 0) this.#open();
  }

  get isWaiting(): boolean {
    return this.#legacyLogs.length > 0;
  }

  /** Undefined unless the node waits. */
  get wait(): LegacyLogWait | undefined {
    if (!this.isWaiting) return undefined;
    const groups = this.#legacyLogs.map(({ name }) => name);
    const formats = this.#legacyLogs.map(({ format }) => format);
    const nodes = this.#awaitedNodes;
    const reason = `the log of ${formatGroupNames(groups)} has format ${[...new Set(formats)].join(' or ')}, and takes no commands until all members run this release. Waiting for ${nodes.join(', ')}`;
    return { groups, formats, nodes, reason, advice: ADVICE };
  }

  isSwitchable(group: string): boolean {
    return this.#switchable.has(group);
  }

  /** Polls the members, and completes when the wait ends. */
  wait$(): Observable<never> {
    const { scheduler, peers } = this.node.components;
    // A report arrives within an actor's handler, which must not start other actors.
    return merge(
      timer(0, POLL_INTERVAL_MS, scheduler).pipe(tap((polls) => this.#poll(polls))),
      peers.legacyLogReported$.pipe(observeOn(scheduler)),
    ).pipe(
      filter(() => this.#awaitedNodes.length === 0),
      first(),
      tap(() => this.#open()),
      ignoreElements(),
    );
  }

  #open(): void {
    for (const { name } of this.#legacyLogs) this.#switchable.add(name);
    this.#legacyLogs = [];
  }

  #poll(polls: number): void {
    const nodes = [...new Set(this.#legacyLogs.flatMap((log) => this.#otherMembersOf(log)))];
    const legacyGroups = this.#legacyLogs.map(({ name }) => name);
    this.node.sendToRole(NODE_METADATA, { kind: 'refreshMetadata', nodes, wantsAdminAddress: true, legacyGroups });
    const wait = polls === POLLS_UNTIL_WARNING ? this.wait : undefined;
    if (wait !== undefined) this.node.components.eventReporter.warn({ event: 'waiting', reason: `${wait.reason}. ${wait.advice}` });
  }

  get #awaitedNodes(): readonly string[] {
    const { peers, scheduler } = this.node.components;
    const since = scheduler.now() - REPORT_TTL_MS;
    const reports = new Map(peers.all('legacyLogReport').filter(([, { at }]) => at >= since));
    const switchable = new Set([...reports.values()].flatMap(({ switchableGroups }) => switchableGroups));
    const members = this.#legacyLogs.flatMap((log) => (switchable.has(log.name) ? [] : this.#otherMembersOf(log)));
    return [...new Set(members)].filter((node) => !reports.has(node));
  }

  #otherMembersOf({ name, memberships: stored, founders }: Log): readonly string[] {
    const gossiped = (this.node.components.peers.directory?.groups ?? this.memberships).filter(({ group }) => group === name);
    const [known, ...others] = [...stored, ...gossiped.map(({ membership }) => membership)];
    const latest = known && others.reduce((a, b) => (isNewer(b, a) ? b : a), known);
    return (latest?.newest.members.map(({ node }) => node) ?? founders).filter((node) => node !== this.node.id);
  }
}
