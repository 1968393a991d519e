import { ApplyError } from '../apply-errors.js';
import { type Entry, EntryType, formatOf, GIVEN_UP_FORMAT, isLowerBallot, MEMBERS_FORMAT, NEWEST_FORMAT } from './entry.js';
import { LeaderFence } from './leader-fence.js';
import { membershipAfter } from './member-entries.js';
import type { Membership } from './membership.js';
import { LookAhead, SkipHistory, type SkippedCommands, skippedCommandsIn } from './skipped-commands.js';
import { newerFormatMessage, type SnapshotHeader } from './snapshot-header.js';

/**
 * The part of a replica's state that depends only on the log's entries and not on the state machine, such as position, time, format and
 * membership. After a given slot it is identical on all learners. Only the replica that executes the log writes it.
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

  /** False until an entry has named the log's format. A new log starts like one of the first release, which names none. */
  protected get hasFormat(): boolean {
    return this.format > 1;
  }

  /** The cluster membership recorded in the log, if any. */
  get membership(): Membership | undefined {
    return this.#membership;
  }

  /**
   * The highest ballot of any leader whose first entry (barrier) has been executed, as a string. Undefined before log format 5, which
   * tracks only the last barrier.
   */
  get barrier(): string | undefined {
    return this.format < GIVEN_UP_FORMAT ? undefined : (this.ballot ?? '0.');
  }

  /**
   * Returns true if the first entry (barrier) of the leader with `ballot`, or of a later leader, has been executed. From then on, no
   * proposal of an earlier leader takes effect.
   */
  hasExecutedBarrier(ballot: string): boolean {
    return this.ballot !== undefined && !isLowerBallot(this.ballot, ballot);
  }

  /** Returns a scanner that searches later log entries for a record of which commands to skip in the batch of slot `next`. */
  lookAhead(): LookAhead {
    return new LookAhead(this.#next, this.#leaderFence.copy());
  }

  /**
   * If `entry`, in slot `next`, records that commands of an earlier batch are skipped, returns them. Returns undefined for any other entry,
   * for one from a deposed leader, and if an earlier verdict has let the batch stand.
   */
  skippedBy(entry: Entry): SkippedCommands | undefined {
    const verdict = this.verdictIn(entry);
    // Spec rule "log: it is the first verdict"
    return verdict === undefined || verdict.commands.length === 0 || this.passed.isUpheld(verdict.slot) ? undefined : verdict;
  }

  /** Returns the verdict on an earlier batch that `entry`, in slot `next`, holds. An entry from a deposed leader holds none. */
  protected verdictIn(entry: Entry): SkippedCommands | undefined {
    return this.isAbandoned(entry, true) ? undefined : skippedCommandsIn(entry);
  }

  // ── for the owning replica ──

  /** The ballot of the leader whose proposals currently take effect, as set by that leader's first log entry (barrier). */
  protected get ballot(): string | undefined {
    return this.#leaderFence.ballot;
  }

  /**
   * Returns true if an entry for slot `next` has no effect, because a later leader started without it. `isUsed` is true if a client has
   * opened a session in the log.
   */
  protected isAbandoned(entry: Entry, isUsed: boolean): boolean {
    return this.#leaderFence.isAbandoned(entry, isUsed);
  }

  /** Records that all slots below `next` are executed, and that log time is `time`. */
  protected advanceTo(next: number, time: number): void {
    this.#next = next;
    this.#time = time;
  }

  /**
   * Executes a control entry in `slot`: a new leader's first entry (barrier), or a step of a membership change. Throws `ApplyError`
   * (`NEWER_FORMAT`).
   */
  protected follow(entry: Entry, slot: number): void {
    const isBarrier = entry.type === EntryType.Barrier;
    // A membership entry raises the log format itself, because the leader's entry that should have raised it (barrier) may not have been
    // chosen. A snapshot in an older format could not hold the full membership.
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
  clearMembership(): void {
    this.#membership = undefined;
    this.#leaderFence.ballot = undefined;
  }

  /** Advances the log position without executing anything, for a new cluster that continues from this state. */
  skipSlots(count: number): void {
    this.#next += count;
  }

  /** The replica's log position, time, format, leader ballot, membership and record of skipped commands, for a snapshot header. */
  protected get headerFields(): Pick<SnapshotHeader, 'format' | 'next' | 'time' | 'ballot' | 'membership' | 'passed'> {
    const { format, next, time, ballot, membership } = this;
    return { format, next, time, ballot, membership, passed: this.passed.encode() };
  }

  /** Restores this state from a snapshot header. */
  protected restoreLog({ format, next, time, ballot, membership, passed }: SnapshotHeader): void {
    this.passed.restore(next, passed);
    this.advanceTo(next, time);
    this.#leaderFence.format = format;
    this.#leaderFence.ballot = ballot;
    this.#membership = membership;
  }
}
