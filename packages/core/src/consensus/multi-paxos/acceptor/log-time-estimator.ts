import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';
import { type Ballot, ballotName, NO_BALLOT } from '../../ballot.js';
import type { LogTimeSourceVote } from '../messages/leader.js';
import { type AcceptorState, timeOffsetRecord, updatePersistsOffset } from './acceptor-log.js';

/** Min change in ms before an acceptor persists the offset between log time and its wall clock again. */
const MIN_OFFSET_CHANGE_MS = 250;

/**
 * An acceptor's estimate of log time, based on the entries that it voted for. The next leader continues from these estimates. (`RULES.md`
 * §4.6)
 */
export class LogTimeEstimator {
  /** Log time minus this node's monotonic clock; undefined before this incarnation's first vote. */
  #offset: number | undefined;
  #last = 0;
  #source: LogTimeSourceVote | undefined;

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'wallClock'>,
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
    return Math.floor(this.#offset === undefined ? this.context.wallClock() + (this.state.ahead ?? 0) : this.#offset + this.context.now());
  }

  /** The time of the last entry that this incarnation voted for; 0 if there was none. */
  get last(): number {
    return this.#last;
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
    this.#offset = entry.time - this.context.now();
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

/**
 * Returns the vote on which the log time estimate is based after a restart: the newest vote on disk, if it carried a log time. Earlier
 * votes are not used, because they may have been replaced or truncated.
 */
const recoveredSource = ({ log, promised }: AcceptorState): LogTimeSourceVote | undefined => {
  if (log.size === 0 && log.truncatedBelow === 0) return NO_SOURCE;
  const end = log.endAt(promised);
  const entry = log.get(end - 1)?.entry;
  if (entry === undefined) return undefined;
  // In the oldest log format (1), entries do not name the ballot that first proposed them, so no estimate of log time is based on them.
  if (entry.firstBallot === undefined && entry.type === EntryType.Batch) return NO_SOURCE;
  return entry.firstBallot === ballotName(promised) ? { ballot: promised, end } : undefined;
};
