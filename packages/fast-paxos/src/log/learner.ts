import {
  type ActorContext,
  type Address,
  type Ballot,
  ballotOf,
  compareBallots,
  type Effects,
  type Entry,
  isPlausible,
  NO_BALLOT,
  type Role,
} from '@synod/core/consensus';
import type { CatchUpTimer, Chosen, Learner, Replica, Roster } from '@synod/core/multi-paxos';
import type { FastQuorumSystem } from '../quorums.js';
import { FastTallies } from '../tally.js';
import { type BallotVoters, votersAt } from './ballot-voters.js';
import type { FastAccepted, FastLearnerMessage, FastPaxosMessage } from './messages.js';
import { MAX_COUNTED_SLOTS } from './sizes.js';
import { sameValue } from './value.js';

/**
 * The Fast Paxos extension of the Multi-Paxos learner. It counts fast-step votes itself, so it learns a chosen value two message delays
 * after the proposal. A fast quorum must vote for one value at one step: votes from different steps must not be combined. (Lamport, Fast
 * Paxos §2.2)
 */
export class FastLearner implements Role<FastLearnerMessage | CatchUpTimer | Chosen> {
  /** The highest ballot of any vote received. Votes at lower ballots are not counted. */
  #ballot: Ballot = NO_BALLOT;
  /** The acceptors and quorum system of `#ballot`. */
  #voting: BallotVoters | undefined;
  /** Vote tallies, by slot. */
  readonly #tallies = new Map<number, FastTallies<Entry>>();
  /** The tallies of all slots below this one have been dropped. */
  #forgotten = 0;
  /** The slot after the last one with a vote at `#ballot`. */
  #next = 0;
  /** The next slot to execute as of the previous catch-up timer, for detecting a stall. */
  #stuckAt = -1;
  /** The slot from which this node's acceptor feeds decided entries to the learner. */
  #handed = 0;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastPaxosMessage>,
    private readonly roster: Roster,
    private readonly replica: Replica,
    private readonly learner: Learner,
  ) {}

  fastAccepted({ at, first, entries }: FastAccepted, { node }: Address): void {
    if (!isPlausible(at, this.#ballot, this.roster.membership.newest.era)) return;
    const order = compareBallots(at, this.#ballot);
    const voting = order > 0 ? votersAt(this.roster, at) : this.#voting;
    if (order < 0 || voting === undefined || !voting.acceptors.includes(node)) return;
    if (order > 0) this.#begin(ballotOf(at), voting);
    const most = this.replica.next + MAX_COUNTED_SLOTS;
    for (const [i, entry] of entries.entries()) {
      const slot = first + i;
      if (slot < this.replica.next || slot >= most) continue;
      const tally = this.#talliesOf(slot, voting.quorum).at(at);
      const known = tally.chosen;
      tally.add(node, entry);
      if (known === undefined && tally.chosen !== undefined)
        this.learner.chosen({ kind: 'chosen', first: slot, entries: [tally.chosen.value], commit: 0 });
    }
    this.#tellProposer(first + entries.length);
    this.#proceeded();
  }

  /** Handles chosen entries from this node's acceptor. */
  chosen(message: Chosen): void {
    this.#handed = Math.max(this.#handed, message.first + message.entries.length);
    this.learner.chosen(message);
    this.#proceeded();
  }

  /**
   * Retries catching up. If no other learner has the entries, asks all acceptors, including this node's, because it needs the votes of a
   * quorum.
   */
  catchUpTimer(): void {
    const { next } = this.replica;
    this.learner.catchUpTimer();
    if (this.learner.behind > 0 && next === this.#stuckAt)
      for (const node of this.roster.holders.acceptors)
        this.effects.send(this.context.address('acceptor', node), { kind: 'catchUp', next });
    this.#stuckAt = next;
  }

  #begin(ballot: Ballot, voting: BallotVoters): void {
    this.#ballot = ballot;
    this.#voting = voting;
    this.#tallies.clear();
    this.#next = 0;
  }

  #talliesOf(slot: number, quorum: FastQuorumSystem): FastTallies<Entry> {
    let steps = this.#tallies.get(slot);
    if (steps === undefined) this.#tallies.set(slot, (steps = new FastTallies(quorum, sameValue)));
    return steps;
  }

  /** Notifies this node's proposer of the first slot without votes, where it should propose next. */
  #tellProposer(next: number): void {
    if (next <= this.#next) return;
    this.#next = next;
    if (this.roster.runs(this.context.self.node, 'proposer'))
      this.effects.send(this.context.address('proposer'), { kind: 'taken', ballot: this.#ballot, next });
  }

  /** Drops the votes of executed slots, regardless of how their entries arrived. */
  #proceeded(): void {
    const { next } = this.replica;
    this.#forgetBelow(next);
    this.context.gauges.counting = this.#tallies.size;
    // This node's acceptor cannot infer the chosen value from its own fast-step vote, so it must resume feeding the learner after these
    // slots.
    if (next <= this.#handed || !this.roster.runs(this.context.self.node, 'acceptor')) return;
    this.#handed = next;
    this.effects.send(this.context.address('acceptor'), { kind: 'resume', next });
  }

  #forgetBelow(slot: number): void {
    // After a snapshot there may be fewer tallies than slots, so iterate over the smaller set.
    if (slot - this.#forgotten > this.#tallies.size) {
      for (const old of this.#tallies.keys()) if (old < slot) this.#tallies.delete(old);
    } else for (let old = this.#forgotten; old < slot; old++) this.#tallies.delete(old);
    this.#forgotten = slot;
  }
}
