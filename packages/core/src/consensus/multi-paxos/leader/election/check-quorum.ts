import { LastSeen } from '../../../election/last-seen.js';
import { isNodeAlive } from '../../shared/peer-liveness.js';
import type { Placement } from '../../shared/role-placement.js';
import { quorumAllowanceMs, type SyncContext, syncAllowanceMs } from '../../shared/sync-allowance.js';

/**
 * A leader steps down if its own node's acceptor is silent for this multiple of the quorum's timeout. It is longer than that timeout,
 * because the disk may only be busy.
 */
const LOCAL_DISK_TIMEOUT_FACTOR = 4;

/** What has stopped responding to a leader: a quorum of acceptors, or its own node's disk. */
export type UnresponsiveDependency = 'quorum' | 'disk';

/** Check-quorum: a leader steps down if no phase-2 quorum responds any more, or if its own node's disk does not. (`RULES.md` §9) */
export class CheckQuorum {
  readonly #lastSeen: LastSeen;
  /** The allowance of the leader's disk at its election, until that disk has recovered. Another election would find nothing better. */
  #electedAllowanceMs: number;
  /** The time in ms for which slow disks may hold back the replies of a phase-2 quorum, as of the last call to `responsive`. */
  quorumAllowanceMs = 0;

  /** Each acceptor's silence is first measured from `electedAt`. `maxAllowanceMs` bounds the extra time for an acceptor's slow disk. */
  constructor(
    private readonly context: SyncContext,
    private readonly placement: Pick<Placement, 'acceptors' | 'leaders' | 'quorum'>,
    private readonly maxAllowanceMs: number,
    electedAt: number,
  ) {
    this.#lastSeen = new LastSeen(placement.acceptors, electedAt);
    this.#electedAllowanceMs = this.#diskAllowanceMs(context.self.node);
  }

  markSeen(node: string, now: number): void {
    this.#lastSeen.markSeen(node, now);
  }

  /** Returns the acceptors that have replied since `time`. */
  repliedSince(time: number): ReadonlySet<string> {
    return this.#lastSeen.since(time);
  }

  /** Returns the acceptors that have replied in time. A slow minority gets no more allowance than the quorum needs. */
  responsive(now: number, timeoutMs: number): ReadonlySet<string> {
    const { quorum } = this.placement;
    const inTime = this.#inTime(now, timeoutMs);
    this.quorumAllowanceMs = quorumAllowanceMs(inTime, this.#allowanceMs, (nodes) => quorum.isPhase2(nodes));
    return new Set(inTime.filter((node) => this.#lastSeen.hasRepliedSince(node, now - timeoutMs - this.quorumAllowanceMs)));
  }

  /**
   * Returns why the leader must step down, if it must: no quorum has replied for `timeoutMs` ms plus the allowance of each acceptor's disk,
   * or its own acceptor (and so its disk) has been silent for several timeouts.
   */
  stepDownReason(now: number, timeoutMs: number): UnresponsiveDependency | undefined {
    const { quorum, acceptors } = this.placement;
    const own = this.context.self.node;
    if (this.#diskAllowanceMs(own) === 0) this.#electedAllowanceMs = 0;
    if (!quorum.isPhase2(new Set(this.#inTime(now, timeoutMs)))) return 'quorum';
    const diskTimeoutMs = Math.max(LOCAL_DISK_TIMEOUT_FACTOR * timeoutMs, this.#electedAllowanceMs);
    return !acceptors.includes(own) || this.#lastSeen.hasRepliedSince(own, now - diskTimeoutMs) ? undefined : 'disk';
  }

  #inTime(now: number, timeoutMs: number): readonly string[] {
    return this.placement.acceptors.filter((node) => this.#lastSeen.hasRepliedSince(node, now - timeoutMs - this.#allowanceMs(node)));
  }

  /** The leader's own disk gets no more time than that of a possible successor, which may reach a quorum without it. */
  readonly #allowanceMs = (node: string): number => {
    const allowanceMs = this.#diskAllowanceMs(node);
    if (allowanceMs === 0 || node !== this.context.self.node) return allowanceMs;
    const successors = this.placement.leaders.filter((other) => other !== node && isNodeAlive(this.context, other));
    return Math.max(this.#electedAllowanceMs, Math.min(allowanceMs, ...successors.map((other) => this.#diskAllowanceMs(other))));
  };

  #diskAllowanceMs(node: string): number {
    return syncAllowanceMs(this.context, node, this.maxAllowanceMs);
  }
}
