import type { Phase2 } from '../phase-2/proposals.js';

/** Time in ms after the last decision from which a vote is late. It is half of the skew at which log time counts as wrong. */
const LATE_AFTER_MS = 1000;

/**
 * Detects the acceptors of an idle group that need a new entry, because the last one reached them late. Their estimate of log time is behind
 * by that delay, and the next leader would start from it. (`RULES.md` §4.6)
 */
export class LateVoteDetector {
  /** The time from which a vote may be late. Earlier votes need no call of `needsTick`. */
  lateFrom = 0;
  /** The commit index at the last heartbeat, or the slot after the last tick for a late vote. */
  #end = -1;
  /** The acceptors that got a tick since the last other entry. One that is always late would otherwise get ticks forever. */
  readonly #served = new Set<string>();

  constructor(private readonly phase2: Pick<Phase2, 'commit' | 'next'>) {}

  onHeartbeat(now: number): void {
    if (this.phase2.commit <= this.#end) return;
    this.#end = this.phase2.commit;
    this.lateFrom = now + LATE_AFTER_MS;
    this.#served.clear();
  }

  /** Records a vote that arrived after `lateFrom`. Returns true if the leader must now propose a tick. */
  needsTick(node: string, now: number): boolean {
    if (this.phase2.next !== this.#end || this.#served.has(node)) return false;
    this.#end++;
    this.lateFrom = now + LATE_AFTER_MS;
    this.#served.add(node);
    return true;
  }
}
