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
  /** True while the learner is behind the cluster. Initially true, because the log recovered at startup may be stale. */
  #isLagging = true;
  /** The time at which the learner last fell behind. Undefined while it replays its own log, unless the replay is slow. */
  #laggingSince: number | undefined;
  #probationEnd = Number.NEGATIVE_INFINITY;
  /** The end of the probation that followed the learner's startup or its last lack of entries. Infinity until it has caught up from that. */
  #recoveredAt = Number.POSITIVE_INFINITY;
  /** The slot that a lagging learner must reach before it can count as keeping up: the commit index when it was found to be behind. */
  #overdueEnd = 0;
  /**
   * The target by which lag is measured: all slots below `slot` were known to be chosen at time `at`, but were not all executed at the last
   * check.
   */
  #goal: { readonly slot: number; readonly at: number } | undefined;

  /** Updates the lag state, given that all slots below `commit` are chosen and all below `next` are executed. */
  update(commit: number, next: number, now: number): void {
    const goal = this.#goal;
    const isReached = goal === undefined || next >= goal.slot;
    if (isReached) this.#goal = next >= commit ? undefined : { slot: commit, at: now };
    if (next >= commit) this.#markCaughtUp(now);
    else if (goal === undefined) return;
    else if (now - goal.at > MAX_LAG_MS) this.#markSlow(goal.at);
    else if (isReached && next >= this.#overdueEnd) this.#markCaughtUp(now);
    // Without a goal, a learner that has just started may only be unaware of the log that it must replay.
    if (goal !== undefined && !this.#isLagging && this.#recoveredAt === Number.POSITIVE_INFINITY)
      this.#recoveredAt = Math.max(now, this.#probationEnd);
  }

  /** Marks the learner as lagging from time `since` on. It must execute all slots below `commit` before it can count as caught up. */
  markLagging(commit: number, since: number): void {
    this.#recoveredAt = Number.POSITIVE_INFINITY;
    this.#markSlow(since);
    this.#overdueEnd = Math.max(this.#overdueEnd, commit);
  }

  /** True if the learner had executed all slots known to be chosen at the last update, and has not been marked as lagging since. */
  get isLevel(): boolean {
    return this.#goal === undefined && !this.#isLagging && this.#recoveredAt !== Number.POSITIVE_INFINITY;
  }

  /** True if the learner has not caught up yet. */
  get isLagging(): boolean {
    return this.#isLagging;
  }

  /** True if the learner has not caught up yet, or caught up too recently to count as recovered (see `MAX_PROBATION_MS`). */
  isBehind(now: number): boolean {
    return this.#isLagging || now < this.#probationEnd;
  }

  /** True if the learner is behind only because it executes slowly: it has kept up once, and has not lacked entries since. */
  hasBacklog(now: number): boolean {
    return now >= this.#recoveredAt && this.isBehind(now);
  }

  #markSlow(since: number): void {
    this.#isLagging = true;
    this.#laggingSince ??= since;
    if (since < this.#recoveredAt) this.#recoveredAt = Number.POSITIVE_INFINITY;
  }

  #markCaughtUp(now: number): void {
    if (this.#laggingSince !== undefined)
      this.#probationEnd = Math.max(this.#probationEnd, now + Math.min(now - this.#laggingSince, MAX_PROBATION_MS));
    this.#isLagging = false;
    this.#laggingSince = undefined;
  }
}
