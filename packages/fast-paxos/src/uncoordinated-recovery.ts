import { NO_BALLOT, type Step } from '@synod/core/consensus';
import { compareSteps } from '@synod/core/internal';
import { FastTally } from './fast-tally.js';
import type { FastQuorumSystem } from './quorums.js';
import type { ValueEquality, VotesFor } from './safe-value-selection.js';

/**
 * An acceptor's options for voting again after a collision (a split vote), without the coordinator: the ballot's next voting round, and the
 * values that collided, any of which it may vote for.
 */
export interface NextStep<Value> {
  readonly at: Step;
  /** The value with the most votes. */
  readonly value: Value;
  readonly votes: readonly VotesFor<Value>[];
}

/**
 * Uncoordinated recovery: lets an acceptor recover from collisions without a coordinator. It holds the votes at the highest fast step seen
 * so far. Other acceptors may have received different votes and pick a different value. That is safe: after a collision, every value is
 * safe at the next step, and the rule for picking relies on that. (Lamport, Fast Paxos §3.2, "uncoordinated recovery")
 */
export class UncoordinatedRecovery<Value> {
  #at: Step = NO_BALLOT;
  #tally: FastTally<Value> | undefined;

  constructor(private readonly valueEquality: ValueEquality<Value>) {}

  /**
   * Records an acceptor's vote, unless a later step (voting round) has been seen. Call it only for steps that are followed by another fast
   * step. `quorum` is the quorum system of the vote's ballot.
   */
  add(node: string, at: Step, value: Value, quorum: FastQuorumSystem): void {
    const order = compareSteps(at, this.#at);
    if (order > 0) {
      this.#at = at;
      this.#tally = new FastTally(quorum, this.valueEquality);
    }
    if (order >= 0) this.#tally?.add(node, value);
  }

  /** True if every acceptor's vote in the latest voting round has arrived, so that recovery from a collision need not wait any longer. */
  get hasAllVotes(): boolean {
    return this.#tally?.hasAllVotes === true;
  }

  /**
   * The vote to cast after a collision: the next step (voting round) and its value. Undefined while a value may still be chosen at the
   * latest step seen, or too few votes have arrived.
   */
  get next(): NextStep<Value> | undefined {
    const tally = this.#tally;
    const value = tally?.collided ? tally.picked?.value : undefined;
    return tally && value && { at: { ...this.#at, step: (this.#at.step ?? 0) + 1 }, value, votes: tally.byValue };
  }
}
