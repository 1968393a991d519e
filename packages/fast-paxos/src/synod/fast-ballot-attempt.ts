import { type Ballot, NO_BALLOT, type Step, sameBallot } from '@synod/core/consensus';
import { sameBytes } from '@synod/core/internal';
import { FastTallies } from '../fast-tally.js';
import type { FastQuorumSystem } from '../quorums.js';
import { type LastVote, type PickResult, pick } from '../safe-value-selection.js';
import type { Promise1b } from './messages.js';

/**
 * One ballot of a coordinator: phase 1, the fast steps if the ballot is opened to proposers, and the classic step. Replies are stored by
 * acceptor, so a duplicate counts once. (Lamport, Fast Paxos §2.2; `RULES.md`)
 */
export class FastBallotAttempt {
  readonly #promises = new Map<string, LastVote<Uint8Array> | undefined>();
  readonly #fastTallies: FastTallies<Uint8Array>;
  readonly #voted = new Set<string>();
  #phase: 'preparing' | 'open' | 'proposing' = 'preparing';
  #hasPhase1Quorum = false;
  #value: Uint8Array | undefined;
  /** True once an acceptor has promised a higher ballot. A value may still be chosen at this ballot, if a quorum voted before that. */
  preempted = false;

  constructor(
    readonly ballot: Ballot,
    readonly nonce: number,
    private readonly quorum: FastQuorumSystem,
  ) {
    this.#fastTallies = new FastTallies(quorum, sameBytes);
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
    return this.#phase === 'preparing' ? this.#promises.has(node) : this.#phase === 'proposing' && this.#voted.has(node);
  }

  /** Records a promise. If it completes the phase-1 quorum, returns which value must or may be proposed. Later promises are ignored. */
  promise(node: string, { voted, value }: Promise1b): PickResult<Uint8Array> | undefined {
    if (this.#hasPhase1Quorum) return undefined;
    this.#promises.set(node, sameBallot(voted, NO_BALLOT) ? undefined : { at: voted, value: value.slice() });
    this.#hasPhase1Quorum = this.quorum.isPhase1(new Set(this.#promises.keys()));
    return this.#hasPhase1Quorum ? pick(this.#promises, this.quorum, sameBytes) : undefined;
  }

  /** The acceptors that have promised this ballot. */
  get promisers(): readonly string[] {
    return [...this.#promises.keys()];
  }

  /** Starts the ballot's first fast round, in which acceptors may vote for any proposer's value. */
  open(): void {
    this.#phase = 'open';
  }

  /** Moves the ballot to its classic round, in which acceptors may vote only for the coordinator's `value`. */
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
    const tally = this.#fastTallies.at(at);
    tally.add(node, value.slice());
    return tally.chosen?.value;
  }

  /** True if the votes in the ballot's last fast round are split so that no value can reach a fast quorum any more. */
  get collided(): boolean {
    return this.#fastTallies.last.collided;
  }

  /**
   * The value to propose in coordinated recovery, which treats the votes of the last fast round as promises for the classic round.
   * Undefined if there are too few votes.
   */
  get recoveryPick(): PickResult<Uint8Array> | undefined {
    return this.#fastTallies.last.picked;
  }
}
