import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { type Entry, EntryType } from '../../../replication/entry.js';
import { type Ballot, ballotName, NO_BALLOT } from '../../ballot.js';
import { type AcceptorState, aheadRecord, keepsAhead } from '../acceptor/acceptor-log.js';
import type { TimeSource } from '../messages/leader.js';

/** ms by which log time and the time of day must change against each other to be recorded. */
const NOTABLE = 250;

/** Log time as an acceptor reckons it, by what it has voted for: the next leader goes on from there. (`RULES.md` §4.6) */
export class VotedTime {
  /** Log time less this node's monotonic clock; undefined before the first vote of this life. */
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

  /** The vote from which `now` counts; undefined if a restart has lost that. */
  get source(): TimeSource | undefined {
    return this.#source;
  }

  /** What log time should be now: it has gone on since the last vote; before the first of this life, as the time of day has. */
  get now(): number {
    // start: by its time of day, and how far log time was ahead of that
    return Math.floor(
      this.#counted === undefined ? this.context.wallClock() + (this.state.ahead ?? 0) : this.#counted + this.context.now(),
    );
  }

  /** The time of the last entry that it voted for in this life; 0 if there was none. */
  get last(): number {
    return this.#last;
  }

  /** It is about to vote for these. */
  saw(ballot: Ballot, first: number, entries: readonly Entry[]): void {
    // Of old entries too: a barrier can come after what was proposed later.
    const keeps = keepsAhead(this.state, entries);
    // vote: old entries tell no log time
    // What was proposed before is old, and so is what comes again, or late.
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
    if (Math.abs(ahead - (this.state.ahead ?? 0)) < NOTABLE) return;
    // vote: how far log time is ahead is durable before they answer, if that has changed
    this.state.ahead = ahead;
    this.effects.persist(aheadRecord(ahead));
  }
}

const NO_SOURCE: TimeSource = { ballot: NO_BALLOT, end: 0 };

/** The newest vote on disk is the source if it carried a log time. Earlier votes may have been replaced or truncated, so they prove nothing. */
const recoveredSource = ({ log, promised }: AcceptorState): TimeSource | undefined => {
  if (log.size === 0 && log.truncatedBelow === 0) return NO_SOURCE;
  const end = log.endAt(promised);
  const entry = log.get(end - 1)?.entry;
  if (entry === undefined) return undefined;
  // A log of format 1 has no entries from which acceptors count.
  if (entry.firstBallot === undefined && entry.type === EntryType.Batch) return NO_SOURCE;
  return entry.firstBallot === ballotName(promised) ? { ballot: promised, end } : undefined;
};
