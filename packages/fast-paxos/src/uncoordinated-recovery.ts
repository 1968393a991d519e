import { compareSteps, NO_BALLOT, type Step } from '@synod/core/consensus';
import type { ValueEquality, VotesFor } from './pick.js';
import type { FastQuorumSystem } from './quorums.js';
import { FastTally } from './tally.js';

/** A step at which an acceptor may vote without the coordinator, for any of the values that collided at the previous step. */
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

  /** Records a vote at a step that is followed by another fast step. `quorum` is the quorum system of the vote's ballot. */
  add(node: string, at: Step, value: Value, quorum: FastQuorumSystem): void {
    const order = compareSteps(at, this.#at);
    if (order > 0) {
      this.#at = at;
      this.#tally = new FastTally(quorum, this.valueEquality);
    }
    if (order >= 0) this.#tally?.add(node, value);
  }

  /** True if all acceptors have voted at the highest step seen. */
  get heardAll(): boolean {
    return this.#tally?.heardAll === true;
  }

  /**
   * The step and value to vote for next. Undefined while a value may still be chosen at the highest step seen, or too few votes have
   * arrived.
   */
  get next(): NextStep<Value> | undefined {
    const tally = this.#tally;
    const value = tally?.collided ? tally.picked?.value : undefined;
    return tally && value && { at: { ...this.#at, step: (this.#at.step ?? 0) + 1 }, value, votes: tally.byValue };
  }
}
