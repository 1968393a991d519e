import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { type Ballot, beginOf, eraOf, higherBallot, isPlausible, NO_BALLOT } from '../../../ballot.js';
import { RoundAllocator } from '../../../round-allocator.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';
import type { MultiPaxosOptions } from '../../shared/options.js';

/** Tracks the highest ballot that this node has seen, and allocates its own ballots above it. */
export class BallotAllocator {
  readonly rounds: RoundAllocator;
  /**
   * The acceptors that have reported their promised ballot since this node started. Enough must have done so before its first ballot, so
   * that it cannot reuse a round.
   */
  readonly reportedVoters = new Set<string>();
  #highest: Ballot = NO_BALLOT;
  #hasAllocated = false;

  constructor(
    private readonly context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
    { retry }: Pick<MultiPaxosOptions, 'retry'>,
    /** Returns false if the membership no longer needs this node, which then stops enrolling. */
    private readonly isNeeded = () => membershipView.needs(context.self.node),
  ) {
    this.rounds = new RoundAllocator(context, effects, membershipView.acceptors, retry);
  }

  onRecordDataDirectoryRetryTimer(): void {
    if (this.isNeeded()) this.rounds.onRetryTimer();
  }

  /** The highest ballot seen. */
  get highest(): Ballot {
    return this.#highest;
  }

  /**
   * The era (configuration number) in which this node campaigns: that of the highest ballot seen, or of the last completed reconfiguration
   * if that is later. A reconfiguration that no leader has started thus does not block an election.
   */
  get era(): number {
    return Math.max(eraOf(this.#highest), this.membershipView.membership.settled.era);
  }

  /** True if this node has allocated a ballot since it started. */
  get hasTaken(): boolean {
    return this.#hasAllocated;
  }

  /**
   * Records a ballot seen in a message, so that this node's next ballot is higher. Ignores it and returns false if it is implausibly high.
   */
  observe(ballot: Ballot): boolean {
    if (!isPlausible(ballot, this.#highest, this.membershipView.membership.newest.era)) return false;
    this.#highest = higherBallot(this.#highest, ballot);
    return true;
  }

  /**
   * Allocates this node's next ballot, in configuration number `era` or a later one. Returns undefined if that configuration's voters are
   * unknown here.
   */
  allocate(era = 0): Ballot | undefined {
    const seen = Math.max(this.#highest.round, beginOf(Math.max(era, this.era)));
    // Take no ballot in an unknown configuration (era). After a restart, this node may not yet have relearned one in which it used ballots.
    if (!this.membershipView.knows(eraOf({ round: Math.max(seen, this.rounds.last) }))) return undefined;
    this.#highest = { round: this.rounds.allocate(seen), node: this.context.self.node };
    this.#hasAllocated = true;
    return this.#highest;
  }
}
