import { type Entry, EntryType, GIVEN_UP_FORMAT, isLowerBallot } from './entry.js';

/**
 * Fences off deposed leaders during log execution. Each leader starts with a barrier entry, and an earlier leader's proposal in a later
 * slot has no effect. That proposal had not been chosen when the new leader started, or it would precede the barrier; it reappeared only
 * because a minority had voted for it, and its caller was already informed that it would not take effect. (`consensus/RULES.md` §4.6)
 */
export class LeaderFence {
  /** The log format as of the last executed slot. */
  format = 1;
  /**
   * The ballot of the leader whose proposals take effect, as a string: the highest among the executed barriers (leaders' first entries).
   * Before log format 5, that of the last barrier.
   */
  ballot: string | undefined;

  copy(): LeaderFence {
    return Object.assign(new LeaderFence(), this);
  }

  /** If the entry is a barrier (a leader's first entry) that no later leader has superseded, adopts its ballot and log format. */
  follow(entry: Entry): void {
    if (entry.type !== EntryType.Barrier || this.isAbandoned(entry, true)) return;
    this.format = Math.max(this.format, entry.payload[0] ?? 0);
    this.ballot = entry.firstBallot;
  }

  /**
   * Returns true if the entry has no effect because the leader that proposed it is not the one in effect at this slot. `isUsed` is true if
   * a client has opened a session in the log.
   */
  isAbandoned({ type, firstBallot, payload }: Entry, isUsed: boolean): boolean {
    if (type === EntryType.Batch || type === EntryType.Tick) return firstBallot !== this.ballot;
    if (type !== EntryType.Barrier) return this.format >= GIVEN_UP_FORMAT && firstBallot !== this.ballot;
    if (this.ballot === undefined || Math.max(this.format, payload[0] ?? 0) < GIVEN_UP_FORMAT) return false;
    // Before log format 5, accept a leader's first entry with a lower ballot if no client has opened a session. The log may come from a
    // backup that an earlier release restored with the old cluster's ballot; in a used log, a new leader has already replaced that ballot.
    if (this.format < GIVEN_UP_FORMAT && !isUsed) return false;
    return isLowerBallot(firstBallot ?? '', this.ballot);
  }
}
