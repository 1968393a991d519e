import { ApplyError } from '../apply-errors.js';
import { type Entry, EntryType, formatOf, GIVEN_UP_FORMAT, isLowerBallot, MEMBERS_FORMAT, NEWEST_FORMAT } from './entry.js';
import { LeaderFence } from './leader-fence.js';
import { membershipAfter } from './member-entries.js';
import type { Membership } from './membership.js';
import { LookAhead, SkipHistory, type SkippedCommands, skippedCommandsIn } from './skipped-commands.js';
import { newerFormatMessage, type SnapshotHeader } from './snapshot-header.js';

/**
 * The replica state that follows from the executed log only, regardless of how the state machine handles the commands. After a given slot
 * it is identical on all learners. Only the replica that executes the log writes it; everything else reads it.
 */
export abstract class LogState {
  #next = 0;
  #time = 0;
  readonly #leaderFence = new LeaderFence();
  #membership: Membership | undefined;
  /** The batches that were executed with some of their commands skipped. */
  readonly passed = new SkipHistory();

  /** The next slot to execute. All lower slots have been executed. */
  get next(): number {
    return this.#next;
  }

  /** The log time of the last executed slot. */
  get time(): number {
    return this.#time;
  }

  /** The format of the log and of snapshots. */
  get format(): number {
    return this.#leaderFence.format;
  }

  /** The cluster membership recorded in the log, if any. */
  get membership(): Membership | undefined {
    return this.#membership;
  }

  /** The ballot of the highest barrier, as a string. Undefined before format 5, where barriers do not reveal it. */
  get barrier(): string | undefined {
    return this.format < GIVEN_UP_FORMAT ? undefined : (this.ballot ?? '0.');
  }

  /**
   * Returns true if the barrier of `ballot` or of a higher ballot has been executed. After it, no proposal of an earlier leader takes
   * effect.
   */
  hasBegun(ballot: string): boolean {
    return this.ballot !== undefined && !isLowerBallot(this.ballot, ballot);
  }

  /** Returns a `LookAhead`, which finds the skipped commands that later entries record for the batch in slot `next`. */
  lookAhead(): LookAhead {
    return new LookAhead(this.#next, this.#leaderFence.copy());
  }

  /** Returns the skipped commands that an entry for slot `next` records for an earlier slot, unless the entry was abandoned. */
  passedOverBy(entry: Entry): SkippedCommands | undefined {
    return this.isGivenUp(entry, true) ? undefined : skippedCommandsIn(entry);
  }

  // ── for the owning replica ──

  /** The ballot of the barrier in effect. */
  protected get ballot(): string | undefined {
    return this.#leaderFence.ballot;
  }

  /**
   * Returns true if an entry for slot `next` has no effect, because a later leader started without it. `isUsed` is true if the log has been
   * used.
   */
  protected isGivenUp(entry: Entry, isUsed: boolean): boolean {
    return this.#leaderFence.isOver(entry, isUsed);
  }

  /** Records that all slots below `next` are executed, and that log time is `time`. */
  protected goTo(next: number, time: number): void {
    this.#next = next;
    this.#time = time;
  }

  /** Applies a leader's barrier or a membership entry in `slot`. Throws `ApplyError` (`NEWER_FORMAT`). */
  protected follow(entry: Entry, slot: number): void {
    const isBarrier = entry.type === EntryType.Barrier;
    // The barrier that set the format required by membership changes may have lost its slot, and a snapshot in an older format could not
    // hold the full membership.
    const format = formatOf(entry) ?? (isBarrier ? 0 : MEMBERS_FORMAT);
    if (format > NEWEST_FORMAT) throw new ApplyError('NEWER_FORMAT', `slot ${slot}: ${newerFormatMessage('the log from here on', format)}`);
    this.#leaderFence.format = Math.max(this.format, format);
    if (isBarrier) this.#leaderFence.ballot = entry.firstBallot;
    else this.#membership = membershipAfter(entry, this.#membership) ?? this.#membership;
  }

  /**
   * Clears the membership and the ballot, for a new cluster that continues from this state. That cluster has its own initial members, and
   * its ballots start over.
   */
  forgetMembers(): void {
    this.#membership = undefined;
    this.#leaderFence.ballot = undefined;
  }

  /** The fields of this state that are stored in a snapshot header. */
  protected get inHead(): Pick<SnapshotHeader, 'format' | 'next' | 'time' | 'ballot' | 'membership' | 'passed'> {
    const { format, next, time, ballot, membership } = this;
    return { format, next, time, ballot, membership, passed: this.passed.saved() };
  }

  /** Restores this state from a snapshot header. */
  protected restoreLog({ format, next, time, ballot, membership, passed }: SnapshotHeader): void {
    this.passed.restore(next, passed);
    this.goTo(next, time);
    this.#leaderFence.format = format;
    this.#leaderFence.ballot = ballot;
    this.#membership = membership;
  }
}
