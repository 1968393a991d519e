import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';
import { type Ballot, ballotName, NO_BALLOT } from '../../ballot.js';
import { MAX_LOG_TIME_SKEW_MS, uptimeOf } from '../../log-clock.js';
import type { LogTimeSourceVote } from '../messages/leader.js';
import { type AcceptorState, timeOffsetRecord, updatePersistsOffset } from './acceptor-log.js';

/** Min change in ms before an acceptor persists the offset between log time and its wall clock again. */
const MIN_OFFSET_CHANGE_MS = 250;
/** Min and max time in ms between two outdated entries that show that their leader is running, and that its log time is really behind. */
const MIN_DOUBT_MS = 500;
const MAX_DOUBT_MS = 3000;

/**
 * An acceptor's estimate of log time, from which the next leader continues. It runs on this node's uptime. Every vote for a new entry sets
 * it, so the acceptor does not vote for one that may have been delayed. (`RULES.md` §4.6)
 */
export class LogTimeEstimator {
  /** Log time minus this node's uptime; undefined before this incarnation's first vote. */
  #offset: number | undefined;
  #last = 0;
  /** The timestamp of an outdated entry that was ignored since the last vote, and the uptime at its arrival. */
  #doubt: { readonly time: number; readonly at: number } | undefined;
  #source: LogTimeSourceVote | undefined;

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'wallClock' | 'suspendedTime'>,
    private readonly effects: Effects,
    private readonly state: AcceptorState,
  ) {
    this.#source = recoveredSource(state);
  }

  /**
   * The ballot and log position of the vote from which the log time estimate (`now`) is derived; undefined if a restart has lost that
   * information.
   */
  get source(): LogTimeSourceVote | undefined {
    return this.#source;
  }

  /**
   * The estimated current log time: the time of the last vote plus the time elapsed since. Before this incarnation's first vote, it is the
   * wall clock plus the persisted offset.
   */
  get now(): number {
    // Until the first vote after a restart, estimate log time from the wall clock and the persisted offset.
    // Spec rule "start: by its time of day, and how far log time was ahead of that"
    // Spec rule "suspend: estimates include the time of a suspend"
    return Math.floor(
      this.#offset === undefined ? this.context.wallClock() + (this.state.ahead ?? 0) : this.#offset + uptimeOf(this.context),
    );
  }

  /** The time of the last entry that this incarnation voted for; 0 if there was none. */
  get last(): number {
    return this.#last;
  }

  /** Returns true if a timestamp is too old by both the estimate and the wall clock. Log time runs slowly while it is ahead of the clocks. */
  isOutdated(time: number): boolean {
    const limit = time + MAX_LOG_TIME_SKEW_MS;
    return limit < this.now && limit < this.context.wallClock() && this.#source !== NO_SOURCE;
  }

  /** Returns true if a leader's entries must be ignored like lost ones, because they may have been delayed. The leader resends them. */
  doubts(ballot: Ballot, first: number, entries: readonly Entry[]): boolean {
    const entry = entries[entries.length - 1];
    // Spec rule "vote: not for a delayed entry that is outdated by both of their clocks"
    if (entry === undefined || !this.isOutdated(entry.time)) return false;
    if (entry.firstBallot !== ballotName(ballot) || first + entries.length <= this.state.log.endAt(ballot)) return false;
    const arrival = { time: entry.time, at: uptimeOf(this.context) };
    const doubt = (this.#doubt ??= arrival);
    const [advancedMs, waitedMs] = [arrival.time - doubt.time, arrival.at - doubt.at];
    // The timestamps of a backlog advance faster than time. A newer entry after a long gap may have had a delay of its own.
    if (advancedMs > waitedMs + MIN_DOUBT_MS / 2 || (advancedMs > 0 && waitedMs > MAX_DOUBT_MS)) this.#doubt = arrival;
    return arrival.at - this.#doubt.at < MIN_DOUBT_MS;
  }

  /** Updates this acceptor's estimate of the current log time from the timestamps of the entries that it is about to vote for. */
  observe(ballot: Ballot, first: number, entries: readonly Entry[]): void {
    // Look for a leader's opening entry (barrier) among all entries, even old ones, because it can arrive after entries that were proposed
    // later.
    const persistsOffset = updatePersistsOffset(this.state, entries);
    // Take the time only from new entries. Those first proposed at an earlier ballot, resent or reordered carry stale timestamps.
    // Spec rule "vote: old entries tell no log time"
    const end = this.state.log.endAt(ballot);
    const at = entries.findLastIndex(({ firstBallot }, i) => firstBallot === ballotName(ballot) && first + i >= end);
    const entry = entries[at];
    if (entry === undefined) return;
    // Adopt the new entry's timestamp, even if it is earlier than the current estimate.
    // Spec rule "vote: new entries tell the log time, even an earlier one than they had reckoned"
    this.#last = entry.time;
    this.#source = { ballot, end: first + at + 1 };
    this.#offset = entry.time - uptimeOf(this.context);
    this.#doubt = undefined;
    if (!persistsOffset) return;
    const ahead = Math.round(entry.time - this.context.wallClock());
    if (Math.abs(ahead - (this.state.ahead ?? 0)) < MIN_OFFSET_CHANGE_MS) return;
    // Persist how far log time is now ahead of the wall clock before the vote is acknowledged, so that the estimate survives a restart.
    // Spec rule "vote: how far log time is ahead is durable before they answer, if that has changed"
    this.state.ahead = ahead;
    this.effects.persist(timeOffsetRecord(ahead));
  }
}

const NO_SOURCE: LogTimeSourceVote = { ballot: NO_BALLOT, end: 0 };

/** Only the newest vote on disk counts, if it carried a log time. Earlier ones may have been replaced or truncated. */
const recoveredSource = ({ log, promised }: AcceptorState): LogTimeSourceVote | undefined => {
  if (log.size === 0 && log.truncatedBelow === 0) return NO_SOURCE;
  const end = log.endAt(promised);
  const entry = log.get(end - 1)?.entry;
  if (entry === undefined) return undefined;
  // In the oldest log format (1), entries do not name the ballot that first proposed them, so no estimate of log time is based on them.
  if (entry.firstBallot === undefined && entry.type === EntryType.Batch) return NO_SOURCE;
  return entry.firstBallot === ballotName(promised) ? { ballot: promised, end } : undefined;
};
