import type { GroupStatus } from '@synod/core';
import type { Backend } from './backend.js';

/** Interval between availability checks. Time is counted in checks, so that a blocked event loop does not look like a silent cluster. */
export const CHECK_INTERVAL_MS = 250;
/** Number of checks without a response after which the cluster counts as stalled. This is longer than an election takes. */
const CHECKS_UNTIL_STALLED = 20;
const CHECKS_PER_PROBE = 4;
const PROBE_DEADLINE_MS = 5_000;
const FAST_PROBE_MS = 1_000;
/** A node that was far behind must answer reads quickly for about two seconds before it serves again. */
const MAX_PROBES_NEEDED = 8;

const isCutOff = ({ leader, obstacle }: GroupStatus): boolean => leader === undefined && obstacle !== undefined;

/**
 * Health check that decides whether this node serves Redis clients. The node's status is not enough: a node that has just started or
 * reconnected does not know how far it lags. So linearizable reads probe the whole path, from the leader to the local replica.
 */
export class Availability {
  /** Number of fast probes that must still succeed before the node serves clients. */
  #probesNeeded: number;
  #checks = 0;
  #silentChecks = 0;
  #probe: 'answered' | 'in flight' | 'failed' = 'answered';
  /** False for backends without a local log, such as EPaxos. Their availability depends only on their status. */
  readonly #hasLog: boolean;

  constructor(private readonly backend: Backend) {
    this.#hasLog = backend.peers !== undefined;
    this.#probesNeeded = this.#hasLog ? 1 : 0;
  }

  /** True if the cluster has not answered for several seconds. */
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

  /** Why clients should use another node, according to the probes; undefined if the node serves. */
  get probeFailure(): string | undefined {
    if (this.isStalled) return 'the cluster has not answered this node for several seconds';
    return this.#probesNeeded > 0 ? 'this node is catching up, and does not answer reads quickly yet' : undefined;
  }

  /**
   * Why clients should use another node, according to both the probes and the status (as `/readyz` reads it); undefined if the node serves.
   */
  get whyNotServing(): string | undefined {
    const group = this.#group;
    if (isCutOff(group)) return group.obstacle;
    if (group.noVote !== undefined) return `this node has no vote: ${group.noVote}`;
    return group.catchingUp === undefined ? this.probeFailure : `this node is catching up: ${group.catchingUp}`;
  }

  /**
   * Runs one check; call it every `CHECK_INTERVAL_MS`. A healthy node sends probes only while `isWatched`, that is, while some clients rely
   * on being disconnected after a failure.
   */
  check(isWatched: boolean): void {
    const group = this.#group;
    this.#silentChecks = isCutOff(group) || this.#probe !== 'answered' ? this.#silentChecks + 1 : 0;
    if (!this.#hasLog) return;
    if (group.catchingUp !== undefined || this.isStalled) this.#distrust();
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

  #distrust(): void {
    this.#probesNeeded = Math.min(this.#probesNeeded + 1, MAX_PROBES_NEEDED);
  }

  get #group(): GroupStatus {
    return this.backend.status().groups[this.backend.group] ?? { roles: [] };
  }
}
