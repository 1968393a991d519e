import { sameBytes } from '../../../encoding/bytes.js';
import { compareSteps, type Step, sameStep } from '../../ballot.js';
import type { QuorumSystem } from '../../quorum.js';

/** Max number of steps for which votes are counted. Without a bound, dueling proposers could exhaust memory. */
const MAX_STEPS = 64;

interface ValueVotes {
  readonly value: Uint8Array;
  readonly voters: Set<string>;
}

interface StepVotes {
  readonly at: Step;
  /** The voters for each value. There are several values only if acceptors may vote before the ballot's owner proposes. */
  readonly supports: ValueVotes[];
}

/**
 * Tallies the votes that a learner has received, by step. A value is chosen once a phase-2 quorum has voted for it at a single step, at any
 * time. Votes at different steps must not be combined. (Paxos Made Simple §2.3; `RULES.md` §2, rules 7 and 8, S2.3; §6, rule 4)
 */
export class VoteTally {
  /** One tally per step, highest step first. */
  #counts: StepVotes[] = [];

  /** `quorumAt` returns the quorum system of a step, or undefined if it is unknown. */
  constructor(private readonly quorumAt: (at: Step) => QuorumSystem | undefined) {}

  /** True if no vote has been received. */
  get areNone(): boolean {
    return this.#counts.length === 0;
  }

  /** True if the acceptor `node` is known to have voted at step `at`. */
  has(node: string, at: Step): boolean {
    return this.#countAt(at)?.supports.some(({ voters }) => voters.has(node)) === true;
  }

  #countAt(at: Step): StepVotes | undefined {
    return this.#counts.find((one) => sameStep(one.at, at));
  }

  /** Counts a vote. Returns the value if it now has a phase-2 quorum. */
  add(node: string, at: Step, value: Uint8Array): Uint8Array | undefined {
    let count = this.#countAt(at);
    if (count === undefined) {
      count = { at, supports: [] };
      this.#counts = [...this.#counts, count].sort((a, b) => compareSteps(b.at, a.at)).slice(0, MAX_STEPS);
    }
    let support = count.supports.find((one) => sameBytes(one.value, value));
    // Copy the value, because the received bytes are a view into a frame.
    if (support === undefined) count.supports.push((support = { value: value.slice(), voters: new Set() }));
    support.voters.add(node);
    return this.quorumAt(at)?.isPhase2(support.voters, at.step) ? support.value : undefined;
  }
}
