/** A leader that a node hears for the first time may have chosen this many slots just now. Any more were chosen earlier. */
const MAX_RECENT_SLOTS = 10;
/** A learner keeps up if it executes a slot within this time of learning that it is chosen. */
const MAX_LAG_MS = 1000;
/** The longest time for which a learner must keep up before it counts as recovered. */
const MAX_PROBATION_MS = 2000;

/**
 * Decides whether a learner has fallen behind. It measures time, because entries may be of any size.
 *
 * While a learner catches up, the commit index that it knows is stale too: the leader's messages queue behind the backlog. Reaching that
 * index proves little, so the learner must then keep up for as long as it was behind, at most for `MAX_PROBATION_MS`.
 */
export class Lateness {
  /** The log found at the start may be old. */
  #isLagging = true;
  /** When the learner was last seen to fall behind. Undefined for the replay of its own log, unless that is slow. */
  #laggingSince: number | undefined;
  #probationEnd = Number.NEGATIVE_INFINITY;
  /** Slots below it were overdue when the learner fell behind. */
  #overdueEnd = 0;
  /** Everything below `slot` was known to be chosen `at` that time, and was not executed at the last look. */
  #goal: { readonly slot: number; readonly at: number } | undefined;

  /** Everything below `commit` is chosen, and everything below `next` executed. */
  look(commit: number, next: number, now: number): void {
    const goal = this.#goal;
    const isReached = goal === undefined || next >= goal.slot;
    if (isReached) this.#goal = next >= commit ? undefined : { slot: commit, at: now };
    if (next >= commit) this.#keepUp(now);
    else if (goal === undefined) return;
    else if (now - goal.at > MAX_LAG_MS) this.fallBehind(0, goal.at);
    else if (isReached && next >= this.#overdueEnd) this.#keepUp(now);
  }

  /** There is another leader, or the first one, and it has chosen everything below `commit`. */
  hearLeader(commit: number, next: number, now: number): void {
    if (commit - next > MAX_RECENT_SLOTS) this.fallBehind(commit, now);
  }

  /** The slots below `commit` have been overdue `since` that time. */
  fallBehind(commit: number, since: number): void {
    this.#isLagging = true;
    this.#laggingSince ??= since;
    this.#overdueEnd = Math.max(this.#overdueEnd, commit);
  }

  /** Whether it has yet to catch up. */
  get isLagging(): boolean {
    return this.#isLagging;
  }

  /** Whether it has yet to catch up, or has not kept up for long enough since. */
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
