/** A session is refused once the replica has had no leader, or has been behind without progress, at this many ticks in a row. */
const MAX_STALLED_TICKS = 2;
/** It is also refused once the replica has needed this many ticks to reach a slot, if a faster replica exists. */
const MAX_LAGGING_TICKS = 4;

/** Decides at each tick whether a replica is current enough to keep one session. */
export class FreshnessCheck {
  #next = -1;
  #target = 0;
  #stalledTicks = 0;
  #laggingTicks = 0;

  /**
   * The replica has executed the slots below `next`. `commit` is the known end of the log, or undefined without a leader. With `mayLag`,
   * slow progress is enough, because the client would find no better replica.
   */
  passes(next: number, commit: number | undefined, mayLag: boolean): boolean {
    const isStalled = commit === undefined || (next === this.#next && next < commit);
    this.#stalledTicks = isStalled ? this.#stalledTicks + 1 : 0;
    this.#next = next;
    if (mayLag || next >= this.#target) [this.#target, this.#laggingTicks] = [commit ?? 0, 0];
    else this.#laggingTicks++;
    return this.#stalledTicks < MAX_STALLED_TICKS && this.#laggingTicks < MAX_LAGGING_TICKS;
  }
}
