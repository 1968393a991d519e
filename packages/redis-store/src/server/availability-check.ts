import type { ClosedGroupStatus } from '@synod/core/internal';
import type { Backend } from './backend-interface.js';

/**
 * Interval in ms between checks of whether this node can serve clients. Timeouts are counted in checks, not by the clock, so that a blocked
 * event loop is not mistaken for an unresponsive cluster.
 */
export const CHECK_INTERVAL_MS = 250;
/** Number of checks without a response after which the cluster counts as stalled. This is longer than an election takes. */
const CHECKS_UNTIL_STALLED = 20;
const CHECKS_PER_PROBE = 4;
const PROBE_DEADLINE_MS = 5_000;
const FAST_PROBE_MS = 1_000;
/**
 * Number of health-check reads that must be answered quickly, after a slow one, before the node serves clients again. They take about two
 * seconds, and show that a node that was far behind has caught up.
 */
const MAX_PROBES_NEEDED = 8;

const isCutOff = ({ leader, obstacle }: ClosedGroupStatus): boolean => leader === undefined && obstacle !== undefined;

/** The backlog of the whole group is no reason to use another node, whose clients would wait for it too. */
const isCatchingUp = (group: ClosedGroupStatus): boolean => group.catchingUp !== undefined && !group.hasGroupBacklog;

/** True if the node's own queues explain a late probe. Disconnecting its clients would only move the load to the next node. */
const isOverloaded = (group: ClosedGroupStatus): boolean => Number(group.readQueueMs) >= FAST_PROBE_MS || group.hasGroupBacklog === true;

/**
 * Health check that decides whether this node serves Redis clients. The node's status is not enough: a node that has just started or
 * reconnected does not know how far it lags. So linearizable reads probe the whole path, from the leader to the local replica.
 */
export class AvailabilityCheck {
  /** Number of probes (empty linearizable reads) that must still be answered quickly before the node serves clients. */
  #probesNeeded: number;
  #checks = 0;
  #silentChecks = 0;
  #probe: 'answered' | 'in flight' | 'failed' = 'answered';
  /**
   * True if the consensus protocol keeps a log, in which case the health check also sends linearizable reads through the cluster.
   * Otherwise, as in EPaxos, it relies only on the status that the node reports.
   */
  readonly #hasLog: boolean;

  constructor(private readonly backend: Backend) {
    this.#hasLog = backend.peers !== undefined;
    this.#probesNeeded = this.#hasLog ? 1 : 0;
  }

  /** True if the cluster has not answered this node's health checks for several seconds. */
  get isStalled(): boolean {
    return this.#silentChecks >= CHECKS_UNTIL_STALLED;
  }

  get isCutOff(): boolean {
    return isCutOff(this.#group);
  }

  /** True if this node executes the log, and therefore sees published messages. */
  get hasReplica(): boolean {
    if (!this.#hasLog) return true;
    const { node, groups } = this.backend.status();
    const { roles = [], members = [node] } = groups[this.backend.group] ?? {};
    return roles.includes('learner') && members.includes(node);
  }

  /** Why clients should use another node, judging only by the periodic probe reads; undefined if those are answered quickly. */
  get probeFailure(): string | undefined {
    if (this.isStalled) return 'the cluster has not answered this node for several seconds';
    return this.#probesNeeded > 0 ? 'this node is catching up, and does not answer reads quickly yet' : undefined;
  }

  /**
   * Why clients should use another node, judging by both the periodic probe reads and the node's status (as `/readyz` reads it); undefined
   * if the node can serve them.
   */
  get whyNotServing(): string | undefined {
    const group = this.#group;
    if (isCutOff(group)) return group.obstacle;
    if (group.noVote !== undefined) return `this node has no vote: ${group.noVote}`;
    return isCatchingUp(group) ? `this node is catching up: ${group.catchingUp}` : this.probeFailure;
  }

  /**
   * Runs one health check; call it every `CHECK_INTERVAL_MS`. A healthy node sends probe reads only while `isWatched` is true: while it has
   * clients, such as subscribers, that must be disconnected if it loses the cluster.
   */
  check(isWatched: boolean): void {
    const group = this.#group;
    this.#silentChecks = isCutOff(group) || (this.#probe !== 'answered' && !isOverloaded(group)) ? this.#silentChecks + 1 : 0;
    if (!this.#hasLog) return;
    if (isCatchingUp(group) || this.isStalled) this.#probesNeeded = Math.min(this.#probesNeeded + 1, MAX_PROBES_NEEDED);
    const isDue = this.#probesNeeded > 0 || this.#probe === 'failed' || (isWatched && ++this.#checks % CHECKS_PER_PROBE === 0);
    if (isDue && this.#probe !== 'in flight' && !isCutOff(group)) void this.#sendProbe();
  }

  async #sendProbe(): Promise<void> {
    const start = performance.now();
    this.#probe = 'in flight';
    try {
      await this.backend.client.query([], { deadline: PROBE_DEADLINE_MS });
    } catch {
      this.#probe = 'failed';
      return;
    }
    this.#probe = 'answered';
    this.#silentChecks = 0;
    if (this.#probesNeeded === 0) return;
    if (performance.now() - start > FAST_PROBE_MS) this.#probesNeeded = MAX_PROBES_NEEDED;
    else if (this.#group.catchingUp === undefined) this.#probesNeeded--;
  }

  get #group(): ClosedGroupStatus {
    return this.backend.status().groups[this.backend.group] ?? { roles: [] };
  }
}
