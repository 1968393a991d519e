import type { Step } from '@synod/core/consensus';
import { type PickResult, pickAt, type ValueEquality, type VotesFor, votesByValue } from './pick.js';
import type { FastQuorumSystem } from './quorums.js';

/** The last fast step of a ballot, after which the coordinator takes over. */
const LAST_FAST_STEP = { step: -1 };

/** Counts the votes that one node has received for one slot at one fast step. (Lamport, Fast Paxos §2.2; `RULES.md`, rule 4) */
export class FastTally<Value> {
  readonly #votes = new Map<string, Value>();
  #chosen: { readonly value: Value } | undefined;
  #collided = false;

  constructor(
    private readonly quorum: FastQuorumSystem,
    private readonly valueEquality: ValueEquality<Value>,
  ) {}

  /** The value that each acceptor voted for. */
  get votes(): ReadonlyMap<string, Value> {
    return this.#votes;
  }

  /** The votes grouped by value, in the order of `votesByValue`. */
  get byValue(): readonly VotesFor<Value>[] {
    return votesByValue(this.#votes, this.valueEquality);
  }

  get heardAll(): boolean {
    return this.#votes.size === this.quorum.members.length;
  }

  /** The value that a fast quorum has voted for, if any. */
  get chosen(): { readonly value: Value } | undefined {
    return this.#chosen;
  }

  /** True if no value can be chosen at this step any more, regardless of the outstanding votes. */
  get collided(): boolean {
    return this.#collided;
  }

  /**
   * The pick for the next step, once a phase-1 quorum has voted at this one. Steps are consecutive, so a vote is equivalent to a promise
   * for the next step. Acceptors that have not voted do not count.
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
    this.#count();
    return true;
  }

  #count(): void {
    const values = this.byValue;
    const chosen = values.find(({ voters }) => this.quorum.isFast(voters));
    if (chosen !== undefined) this.#chosen ??= { value: chosen.value };
    const unheard = this.quorum.members.filter((node) => !this.#votes.has(node));
    this.#collided = !values.some(({ voters }) => this.quorum.isFast(new Set([...voters, ...unheard])));
  }
}

/** One `FastTally` for each fast step of a ballot, because votes from different steps must not be combined. */
export class FastTallies<Value> {
  readonly #steps = new Map<number, FastTally<Value>>();

  constructor(
    private readonly quorum: FastQuorumSystem,
    private readonly valueEquality: ValueEquality<Value>,
  ) {}

  at({ step = 0 }: Pick<Step, 'step'>): FastTally<Value> {
    let tally = this.#steps.get(step);
    if (tally === undefined) this.#steps.set(step, (tally = new FastTally(this.quorum, this.valueEquality)));
    return tally;
  }

  get last(): FastTally<Value> {
    return this.at(LAST_FAST_STEP);
  }
}
