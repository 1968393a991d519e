import { type Entry, EntryType, GIVEN_UP_FORMAT, isLowerBallot } from './entry.js';

/**
 * Leader fence: determines from the barriers in the log whose proposals take effect. An earlier leader's proposal in a slot after a later
 * leader's barrier had not been chosen when the later leader started, or it would precede the barrier. It reappeared only because a
 * minority had voted for it, and its caller was already informed that it would not take effect. (`consensus/RULES.md` §4.6)
 */
export class LeaderFence {
  /** The log format as of the last executed slot. */
  format = 1;
  /** The highest ballot of any barrier, as a string. Before format 5, the ballot of the last barrier. */
  ballot: string | undefined;

  copy(): LeaderFence {
    return Object.assign(new LeaderFence(), this);
  }

  /** Adopts the entry's format and ballot, if it is a barrier that was not abandoned. */
  follow(entry: Entry): void {
    if (entry.type !== EntryType.Barrier || this.isOver(entry, true)) return;
    this.format = Math.max(this.format, entry.payload[0] ?? 0);
    this.ballot = entry.firstBallot;
  }

  /** Returns true if the entry was abandoned, and so has no effect. `isUsed` is true if the log has been used. */
  isOver({ type, firstBallot, payload }: Entry, isUsed: boolean): boolean {
    if (type === EntryType.Batch || type === EntryType.Tick) return firstBallot !== this.ballot;
    if (type !== EntryType.Barrier) return this.format >= GIVEN_UP_FORMAT && firstBallot !== this.ballot;
    if (this.ballot === undefined || Math.max(this.format, payload[0] ?? 0) < GIVEN_UP_FORMAT) return false;
    // Earlier versions restored a cluster with the previous cluster's ballot. If the log has been used since, another barrier has replaced
    // that ballot.
    if (this.format < GIVEN_UP_FORMAT && !isUsed) return false;
    return isLowerBallot(firstBallot ?? '', this.ballot);
  }
}
