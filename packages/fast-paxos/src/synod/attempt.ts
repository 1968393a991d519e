import { type Ballot, NO_BALLOT, type Step, sameBallot, sameBytes } from '@synod/core/consensus';
import { type LastVote, type PickResult, pick } from '../pick.js';
import type { FastQuorumSystem } from '../quorums.js';
import { FastTallies } from '../tally.js';
import type { Promise1b } from './messages.js';

/**
 * One ballot of a coordinator: phase 1, the fast steps if the ballot is opened to proposers, and the classic step. Replies are stored by
 * acceptor, so a duplicate counts once. (Lamport, Fast Paxos §2.2; `RULES.md`)
 */
export class Attempt {
  readonly #told = new Map<string, LastVote<Uint8Array> | undefined>();
  readonly #fast: FastTallies<Uint8Array>;
  readonly #voted = new Set<string>();
  #phase: 'preparing' | 'open' | 'proposing' = 'preparing';
  #complete = false;
  #value: Uint8Array | undefined;
  /** True once an acceptor has promised a higher ballot. A value may still be chosen at this ballot, if a quorum voted before that. */
  preempted = false;

  constructor(
    readonly ballot: Ballot,
    readonly nonce: number,
    private readonly quorum: FastQuorumSystem,
  ) {
    this.#fast = new FastTallies(quorum, sameBytes);
  }

  get phase(): 'preparing' | 'open' | 'proposing' {
    return this.#phase;
  }

  /** The value that the coordinator proposes at the classic step, if any. */
  get value(): Uint8Array | undefined {
    return this.#value;
  }

  /** Returns true if the acceptor has replied in the current phase. */
  has(node: string): boolean {
    return this.#phase === 'preparing' ? this.#told.has(node) : this.#phase === 'proposing' && this.#voted.has(node);
  }

  /** Records a promise. Returns the pick if this promise completes the phase-1 quorum. Later promises are ignored. */
  promise(node: string, { voted, value }: Promise1b): PickResult<Uint8Array> | undefined {
    if (this.#complete) return undefined;
    this.#told.set(node, sameBallot(voted, NO_BALLOT) ? undefined : { at: voted, value: value.slice() });
    this.#complete = this.quorum.isPhase1(new Set(this.#told.keys()));
    return this.#complete ? pick(this.#told, this.quorum, sameBytes) : undefined;
  }

  /** The acceptors that have promised this ballot. */
  get promisers(): readonly string[] {
    return [...this.#told.keys()];
  }

  /** Opens the first fast step. */
  open(): void {
    this.#phase = 'open';
  }

  /** Sets the single value of the ballot's classic step. */
  propose(value: Uint8Array): void {
    this.#phase = 'proposing';
    this.#value = value;
  }

  /** Records a vote at a step of this ballot. Returns the chosen value, if there is one. */
  accepted(node: string, at: Step, value: Uint8Array): Uint8Array | undefined {
    if ((at.step ?? 0) === 0) {
      this.#voted.add(node);
      return this.quorum.isPhase2(this.#voted) ? this.#value : undefined;
    }
    const tally = this.#fast.at(at);
    tally.add(node, value.slice());
    return tally.chosen?.value;
  }

  /** True if no value can be chosen at the last fast step any more. */
  get collided(): boolean {
    return this.#fast.last.collided;
  }

  /**
   * The pick for coordinated recovery, in which votes at the last fast step serve as promises for the classic step. Undefined if there are
   * too few votes.
   */
  get recovered(): PickResult<Uint8Array> | undefined {
    return this.#fast.last.picked;
  }
}
