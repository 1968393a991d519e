import { LastSeen } from '../../../election/last-seen.js';
import type { Placement } from '../../shared/role-placement.js';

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

  /** `own` is the leader's node. `now` is when it became leader, from which each acceptor's silence is first measured. */
  constructor(
    private readonly own: string,
    private readonly placement: Pick<Placement, 'acceptors' | 'quorum'>,
    now: number,
  ) {
    this.#lastSeen = new LastSeen(placement.acceptors, now);
  }

  /** Records a reply from an acceptor. */
  markSeen(node: string, now: number): void {
    this.#lastSeen.markSeen(node, now);
  }

  /** Returns the acceptors that have replied since `time`. */
  repliedSince(time: number): ReadonlySet<string> {
    return this.#lastSeen.since(time);
  }

  /**
   * Returns why the leader must step down, if it must: no quorum has replied for `timeoutMs` ms, or its own acceptor (and so its disk) has
   * been silent for several times as long.
   */
  stepDownReason(now: number, timeoutMs: number): UnresponsiveDependency | undefined {
    const { quorum, acceptors } = this.placement;
    if (!quorum.isPhase2(this.repliedSince(now - timeoutMs))) return 'quorum';
    const diskResponds = !acceptors.includes(this.own) || this.repliedSince(now - LOCAL_DISK_TIMEOUT_FACTOR * timeoutMs).has(this.own);
    return diskResponds ? undefined : 'disk';
  }
}
