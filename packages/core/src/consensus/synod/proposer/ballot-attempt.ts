import { type Ballot, compareBallots, NO_BALLOT } from '../../ballot.js';
import type { ConfigPhase } from '../../membership/inherited-membership.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type { QuorumSystem } from '../../quorum.js';
import type { Promise1b } from '../messages.js';

/**
 * A proposer's state for one ballot, through both phases. (Paxos Made Simple §2.2; `RULES.md` §2, rules 3 to 5) Replies are tracked per
 * acceptor, so duplicates count once.
 */
export class BallotAttempt {
  readonly #promised = new Set<string>();
  readonly #voted = new Set<string>();
  #highest = NO_BALLOT;
  #found: Uint8Array | undefined;
  #complete = false;
  #value: Uint8Array | undefined;
  /** True if an acceptor has promised a higher ballot. The value may still be chosen at this ballot, if a quorum voted before that. */
  preempted = false;

  constructor(
    readonly ballot: Ballot,
    readonly nonce: number,
    private readonly quorum: QuorumSystem,
    /**
     * The term (reconfiguration phase) that the ballot belongs to, if the membership can change. Phase 1 may then also need promises from
     * the previous acceptors.
     */
    readonly term?: Pick<ConfigPhase, 'number' | 'electorate'>,
  ) {}

  /** The acceptors to send this ballot's current request to. During a membership change, phase 1 also includes the previous acceptors. */
  get nodes(): readonly string[] {
    return this.#value === undefined && this.term !== undefined ? this.term.electorate.nodes : this.quorum.members;
  }

  /**
   * The acceptors that have promised, each identified by its name and, unless it is a founding member, its data directory id (`voterKey`).
   */
  get promisers(): readonly string[] {
    return [...this.#promised];
  }

  /**
   * The value of the highest-ballot vote reported in phase 1, if any. An earlier ballot may have chosen it, so the proposer must propose
   * it.
   */
  get found(): Uint8Array | undefined {
    return this.#found;
  }

  /** The proposed value; undefined in phase 1. */
  get value(): Uint8Array | undefined {
    return this.#value;
  }

  /** True if the acceptor `node` has replied in the current phase. */
  has(node: string): boolean {
    if (this.#value !== undefined) return this.#voted.has(node);
    return this.term?.electorate.hasAnswered(node, this.#promised) ?? this.#promised.has(node);
  }

  /** Counts a promise. Returns true if it completes the phase-1 quorum; later promises are ignored. */
  promise(node: string, { voted, value, by }: Promise1b): boolean {
    if (this.#complete) return false;
    this.#promised.add(voterKey(node, by));
    if (compareBallots(voted, this.#highest) > 0) {
      this.#highest = voted;
      this.#found = value;
    }
    this.#complete = (this.term?.electorate ?? this.quorum).isPhase1(this.#promised);
    return this.#complete;
  }

  /** Sets the single value of this ballot, which starts phase 2. */
  propose(value: Uint8Array): void {
    this.#value = value;
  }

  /** Counts a vote at this ballot. Returns true once a phase-2 quorum has voted. */
  accepted(node: string): boolean {
    this.#voted.add(node);
    return this.quorum.isPhase2(this.#voted);
  }
}
