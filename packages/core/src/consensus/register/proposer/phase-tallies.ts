import { type Ballot, compareBallots, NO_BALLOT } from '../../ballot.js';
import type { ConfigPhase } from '../../membership/inherited-membership.js';
import { voterKey } from '../../membership/joint-quorum.js';
import type { QuorumSystem } from '../../quorum.js';
import type { Accepted, Promised } from '../messages.js';

const NO_BYTES = new Uint8Array();

/**
 * Tallies phase 1 of one ballot: the acceptors that promised it, and the state with the highest vote among them. (`RULES.md` §3.1 and §3.6)
 */
export class Phase1Tally {
  readonly #promised = new Set<string>();
  #highest: Ballot = NO_BALLOT;
  #state: Uint8Array = NO_BYTES;

  /**
   * Reported votes at rounds below `minRound` are ignored: they predate a change of acceptors, and could bring back a key deleted since.
   */
  constructor(
    private readonly electorate: Pick<ConfigPhase['electorate'], 'isPhase1' | 'hasAnswered'>,
    private readonly minRound = 0,
  ) {}

  /**
   * The acceptors that have promised, each identified by its name and, unless it is a founding member, its data directory id (`voterKey`).
   */
  get promisers(): ReadonlySet<string> {
    return this.#promised;
  }

  has(node: string): boolean {
    return this.electorate.hasAnswered(node, this.#promised);
  }

  /** Records an acceptor's promise. Once a quorum has promised, returns the register state with the highest vote among them. */
  promise(node: string, { accepted, state, by }: Pick<Promised, 'accepted' | 'state' | 'by'>): Uint8Array | undefined {
    const voter = voterKey(node, by);
    if (!this.#promised.has(voter) && accepted.round >= this.minRound && compareBallots(accepted, this.#highest) > 0) {
      this.#highest = accepted;
      this.#state = state;
    }
    this.#promised.add(voter);
    return this.electorate.isPhase1(this.#promised) ? this.#state : undefined;
  }
}

/** Tallies phase 2 of one ballot: the acceptors that voted, and which of them also promised the next ballot. (`RULES.md` §3.3 and §3.4) */
export class Phase2Tally {
  readonly #accepted = new Set<string>();
  /** The names of the acceptors that promised the next ballot. */
  readonly promisedNext = new Set<string>();

  constructor(
    private readonly quorum: QuorumSystem,
    private readonly next: Ballot,
  ) {}

  has(node: string): boolean {
    return this.#accepted.has(node);
  }

  accepted(node: string, { next }: Pick<Accepted, 'next'>): void {
    this.#accepted.add(node);
    if (next.round !== 0 && compareBallots(next, this.next) === 0) this.promisedNext.add(node);
  }

  get chosen(): boolean {
    return this.quorum.isPhase2(this.#accepted);
  }

  get unanimous(): boolean {
    return this.#accepted.size === this.quorum.members.length;
  }

  /** True if the state is chosen and a phase-1 quorum of the voters has promised the next ballot, which then needs no phase 1. */
  get prepared(): boolean {
    return this.chosen && this.quorum.isPhase1(this.promisedNext);
  }
}
