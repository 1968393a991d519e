import type { Step } from '@synod/core/consensus';
import type { FastQuorumSystem } from './quorums.js';
import { type PickResult, pickAt, type ValueEquality, type VotesFor, votesByValue } from './safe-value-selection.js';

/**
 * Identifies the last fast step of a ballot: its last round of votes on values that come directly from proposers. After it the coordinator
 * takes over.
 */
const LAST_FAST_STEP = { step: -1 };

/**
 * Counts the votes that one node has received for one slot at one fast step, a voting round of a ballot that bypasses the coordinator. It
 * detects a chosen value or a collision. (Lamport, Fast Paxos §2.2; `RULES.md`, rule 4)
 */
export class FastTally<Value> {
  /** The value that each acceptor voted for. */
  readonly #votes = new Map<string, Value>();
  #chosen: { readonly value: Value } | undefined;
  #collided = false;

  constructor(
    private readonly quorum: FastQuorumSystem,
    private readonly valueEquality: ValueEquality<Value>,
  ) {}

  /** The votes grouped by value: each value with the acceptors that voted for it, sorted as by `votesByValue`. */
  get byValue(): readonly VotesFor<Value>[] {
    return votesByValue(this.#votes, this.valueEquality);
  }

  get hasAllVotes(): boolean {
    return this.#votes.size === this.quorum.members.length;
  }

  /** The value that a fast quorum has voted for, if any. */
  get chosen(): { readonly value: Value } | undefined {
    return this.#chosen;
  }

  /**
   * True after a collision: the votes are so split that no value can reach a fast quorum in this tally, even with all outstanding votes.
   */
  get collided(): boolean {
    return this.#collided;
  }

  /**
   * The result of the Fast Paxos rule for picking a safe value for the next step (voting round), or undefined until a phase-1 quorum has
   * voted at this one.
   *
   * Steps are consecutive, so a vote also serves as a promise for the next step. Acceptors that have not voted do not count.
   */
  get picked(): PickResult<Value> | undefined {
    const voters = new Set(this.#votes.keys());
    return this.quorum.isPhase1(voters) ? pickAt(LAST_FAST_STEP, this.#votes, voters, this.quorum, this.valueEquality) : undefined;
  }

  /**
   * Records a vote. Returns false if the acceptor has already voted for a different value, which a correct acceptor never does. The first
   * vote is kept.
   */
  add(node: string, value: Value): boolean {
    const before = this.#votes.get(node);
    if (this.#votes.has(node)) return this.valueEquality(before as Value, value);
    if (!this.quorum.members.includes(node)) return true;
    this.#votes.set(node, value);
    this.#updateOutcome();
    return true;
  }

  #updateOutcome(): void {
    const values = this.byValue;
    const chosen = values.find(({ voters }) => this.quorum.isFast(voters));
    if (chosen !== undefined) this.#chosen ??= { value: chosen.value };
    const notVoted = this.quorum.members.filter((node) => !this.#votes.has(node));
    this.#collided = !values.some(({ voters }) => this.quorum.isFast(new Set([...voters, ...notVoted])));
  }
}

/**
 * Counts the votes of a ballot separately for each fast step (voting round without the coordinator), because votes from different steps
 * must not be combined.
 */
export class FastTallies<Value> {
  readonly #steps = new Map<number, FastTally<Value>>();

  constructor(
    private readonly quorum: FastQuorumSystem,
    private readonly valueEquality: ValueEquality<Value>,
  ) {}

  at({ step = 0 }: Pick<Step, 'step'>): FastTally<Value> {
    return this.#steps.getOrInsertComputed(step, () => new FastTally(this.quorum, this.valueEquality));
  }

  get last(): FastTally<Value> {
    return this.at(LAST_FAST_STEP);
  }
}
