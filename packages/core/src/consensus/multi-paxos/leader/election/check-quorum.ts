import { LastSeen } from '../../../election/last-seen.js';
import type { Placement } from '../../placement.js';

/** Timeout for this node's own acceptor, as a multiple of the quorum's timeout, because its disk may only be busy. */
const LOCAL_DISK_TIMEOUT_FACTOR = 4;

/** The dependency of a leader that has stopped responding. */
export type UnresponsiveDependency = 'quorum' | 'disk';

/** Check-quorum: a leader steps down if no phase-2 quorum responds any more, or if its own node's disk does not. (`RULES.md` §9) */
export class CheckQuorum {
  readonly #lastSeen: LastSeen;

  /** `own` is the leader's node, and `now` is when it took office. */
  constructor(
    private readonly own: string,
    private readonly placement: Pick<Placement, 'acceptors' | 'quorum'>,
    now: number,
  ) {
    this.#lastSeen = new LastSeen(placement.acceptors, now);
  }

  /** Records a reply from an acceptor. */
  heard(node: string, now: number): void {
    this.#lastSeen.heard(node, now);
  }

  /** Returns the acceptors that have replied since `time`. */
  since(time: number): ReadonlySet<string> {
    return this.#lastSeen.since(time);
  }

  /** Returns the dependency that has timed out, if any. `patience` is the quorum's timeout in ms. */
  silent(now: number, patience: number): UnresponsiveDependency | undefined {
    const { quorum, acceptors } = this.placement;
    if (!quorum.isPhase2(this.since(now - patience))) return 'quorum';
    const heard = !acceptors.includes(this.own) || this.since(now - LOCAL_DISK_TIMEOUT_FACTOR * patience).has(this.own);
    return heard ? undefined : 'disk';
  }
}
