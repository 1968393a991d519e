import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';
import { type Ballot, ballotName, NO_BALLOT } from '../../ballot.js';
import { type AcceptorState, timeOffsetRecord, updatePersistsOffset } from '../acceptor/acceptor-log.js';
import type { TimeSource } from '../messages/leader.js';

/** Min change in ms of the offset between log time and the wall clock for it to be persisted. */
const MIN_OFFSET_CHANGE_MS = 250;

/**
 * An acceptor's estimate of log time, based on the entries that it voted for. The next leader continues from these estimates. (`RULES.md`
 * §4.6)
 */
export class LogTimeEstimator {
  /** Log time minus this node's monotonic clock; undefined before this incarnation's first vote. */
  #counted: number | undefined;
  #last = 0;
  #source: TimeSource | undefined;

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'wallClock'>,
    private readonly effects: Effects,
    private readonly state: AcceptorState,
  ) {
    this.#source = recoveredSource(state);
  }

  /** The vote that `now` is based on; undefined if it was lost in a restart. */
  get source(): TimeSource | undefined {
    return this.#source;
  }

  /**
   * The estimated current log time: the time of the last vote plus the time elapsed since. Before this incarnation's first vote, it is the
   * wall clock plus the persisted offset.
   */
  get now(): number {
    // start: by its time of day, and how far log time was ahead of that
    return Math.floor(
      this.#counted === undefined ? this.context.wallClock() + (this.state.ahead ?? 0) : this.#counted + this.context.now(),
    );
  }

  /** The time of the last entry that this incarnation voted for; 0 if there was none. */
  get last(): number {
    return this.#last;
  }

  /** Updates the estimate from entries that the acceptor is about to vote for. */
  saw(ballot: Ballot, first: number, entries: readonly Entry[]): void {
    // Check old entries too, since a barrier can come after entries that were proposed later.
    const keeps = updatePersistsOffset(this.state, entries);
    // vote: old entries tell no log time
    // Entries first proposed at an earlier ballot are old, and so are resent or reordered ones.
    const end = this.state.log.endAt(ballot);
    const at = entries.findLastIndex(({ firstBallot }, i) => firstBallot === ballotName(ballot) && first + i >= end);
    const entry = entries[at];
    if (entry === undefined) return;
    // vote: new entries tell the log time, even an earlier one than they had reckoned
    this.#last = entry.time;
    this.#source = { ballot, end: first + at + 1 };
    this.#counted = entry.time - this.context.now();
    if (!keeps) return;
    const ahead = Math.round(entry.time - this.context.wallClock());
    if (Math.abs(ahead - (this.state.ahead ?? 0)) < MIN_OFFSET_CHANGE_MS) return;
    // vote: how far log time is ahead is durable before they answer, if that has changed
    this.state.ahead = ahead;
    this.effects.persist(timeOffsetRecord(ahead));
  }
}

const NO_SOURCE: TimeSource = { ballot: NO_BALLOT, end: 0 };

/**
 * Returns the source of the estimate after a restart: the newest vote on disk, if it carried a log time. Earlier votes may have been
 * replaced or truncated, so they prove nothing.
 */
const recoveredSource = ({ log, promised }: AcceptorState): TimeSource | undefined => {
  if (log.size === 0 && log.truncatedBelow === 0) return NO_SOURCE;
  const end = log.endAt(promised);
  const entry = log.get(end - 1)?.entry;
  if (entry === undefined) return undefined;
  // A format 1 log has no entries that acceptors base their estimate on.
  if (entry.firstBallot === undefined && entry.type === EntryType.Batch) return NO_SOURCE;
  return entry.firstBallot === ballotName(promised) ? { ballot: promised, end } : undefined;
};
