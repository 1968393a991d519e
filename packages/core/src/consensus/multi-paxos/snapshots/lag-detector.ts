/** Max number of slots that a newly seen leader is assumed to have chosen just now. A larger gap means that the learner is lagging. */
const MAX_RECENT_SLOTS = 10;
/** A learner keeps up if it executes a slot within this time of learning that it is chosen. */
const MAX_LAG_MS = 1000;
/** The longest time for which a learner must keep up before it counts as recovered. */
const MAX_PROBATION_MS = 2000;

/**
 * Lag detector: decides whether a learner has fallen behind. It measures time, because entries may be of any size. While a learner catches
 * up, its commit index is stale too, since the leader's messages queue behind the backlog. Reaching that index proves little, so the
 * learner must then keep up for as long as it was lagging, but at most for `MAX_PROBATION_MS`.
 */
export class LagDetector {
  /** Initially true, because the log recovered at startup may be stale. */
  #isLagging = true;
  /** The time at which the learner last fell behind. Undefined while it replays its own log, unless the replay is slow. */
  #laggingSince: number | undefined;
  #probationEnd = Number.NEGATIVE_INFINITY;
  /** The slots below this one were overdue when the learner fell behind. */
  #overdueEnd = 0;
  /** The current target: all slots below `slot` were known to be chosen at time `at`, and were not all executed at the last check. */
  #goal: { readonly slot: number; readonly at: number } | undefined;

  /** Updates the lag state, given that all slots below `commit` are chosen and all below `next` are executed. */
  look(commit: number, next: number, now: number): void {
    const goal = this.#goal;
    const isReached = goal === undefined || next >= goal.slot;
    if (isReached) this.#goal = next >= commit ? undefined : { slot: commit, at: now };
    if (next >= commit) this.#keepUp(now);
    else if (goal === undefined) return;
    else if (now - goal.at > MAX_LAG_MS) this.fallBehind(0, goal.at);
    else if (isReached && next >= this.#overdueEnd) this.#keepUp(now);
  }

  /** Checks the commit index of a newly seen leader against the learner's next slot. */
  hearLeader(commit: number, next: number, now: number): void {
    if (commit - next > MAX_RECENT_SLOTS) this.fallBehind(commit, now);
  }

  /** Marks the learner as lagging: the slots below `commit` have been overdue since time `since`. */
  fallBehind(commit: number, since: number): void {
    this.#isLagging = true;
    this.#laggingSince ??= since;
    this.#overdueEnd = Math.max(this.#overdueEnd, commit);
  }

  /** True if the learner has not caught up yet. */
  get isLagging(): boolean {
    return this.#isLagging;
  }

  /** True if the learner has not caught up yet, or is still in its probation period. */
  isBehind(now: number): boolean {
    return this.#isLagging || now < this.#probationEnd;
  }

  #keepUp(now: number): void {
    if (this.#laggingSince !== undefined)
      this.#probationEnd = Math.max(this.#probationEnd, now + Math.min(now - this.#laggingSince, MAX_PROBATION_MS));
    this.#isLagging = false;
    this.#laggingSince = undefined;
  }
}
