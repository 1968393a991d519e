import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { type Ballot, beginOf, eraOf, higherBallot, isPlausible, NO_BALLOT } from '../../../ballot.js';
import { RoundAllocator } from '../../../round-allocator.js';
import type { Roster } from '../../members/roster.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { MultiPaxosOptions } from '../../options.js';

/** Tracks the highest ballot that this node has seen, and allocates its own ballots above it. */
export class Ballots {
  readonly rounds: RoundAllocator;
  /** The acceptors that have reported their promises to this incarnation. */
  readonly told = new Set<string>();
  #highest: Ballot = NO_BALLOT;
  #hasTaken = false;

  constructor(
    private readonly context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    { retry }: Pick<MultiPaxosOptions, 'retry'>,
  ) {
    this.rounds = new RoundAllocator(context, effects, roster.acceptors, retry);
  }

  /** The highest ballot seen. */
  get highest(): Ballot {
    return this.#highest;
  }

  /** The era for elections: that of the highest ballot, so that a reconfiguration that no leader has started does not block an election. */
  get era(): number {
    return Math.max(eraOf(this.#highest), this.roster.membership.settled.era);
  }

  /** True if this incarnation has taken a ballot. */
  get hasTaken(): boolean {
    return this.#hasTaken;
  }

  /** Records a ballot. Returns false if no correct node can have sent it. */
  seen(ballot: Ballot): boolean {
    if (!isPlausible(ballot, this.#highest, this.roster.membership.newest.era)) return false;
    this.#highest = higherBallot(this.#highest, ballot);
    return true;
  }

  /** Allocates this node's next ballot, in `era` or a later one. Returns undefined if that era's voters are unknown. */
  take(era = 0): Ballot | undefined {
    const seen = Math.max(this.#highest.round, beginOf(Math.max(era, this.era)));
    // Since its restart, this node may not have relearned an era in which it used ballots.
    if (!this.roster.knows(eraOf({ round: Math.max(seen, this.rounds.last) }))) return undefined;
    this.#highest = { round: this.rounds.take(seen), node: this.context.self.node };
    this.#hasTaken = true;
    return this.#highest;
  }
}
