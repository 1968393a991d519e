import { sameBytes } from '../../../encoding/byte-reader-writer.js';
import { compareSteps, type Step, sameStep } from '../../ballot.js';
import type { QuorumSystem } from '../../quorum.js';

/** Max number of voting rounds (steps of ballots) for which votes are counted. Without a bound, dueling proposers could exhaust memory. */
const MAX_STEPS = 64;

interface ValueVotes {
  readonly value: Uint8Array;
  readonly voters: Set<string>;
}

interface StepVotes {
  readonly at: Step;
  /**
   * The voters for each value in this voting round. There are several values only in fast rounds, where acceptors vote before the ballot's
   * owner proposes.
   */
  readonly byValue: ValueVotes[];
}

/**
 * Tallies the votes that a learner has received, by step (a voting round within a ballot). A value is chosen once a phase-2 quorum has
 * voted for it at a single step, at any time. Votes at different steps must not be combined. (Paxos Made Simple §2.3; `RULES.md` §2, rules
 * 7 and 8, S2.3; §6, rule 4)
 */
export class VoteTally {
  /** One tally for each step (a voting round within a ballot), highest first. */
  #steps: StepVotes[] = [];

  /** `quorumAt` returns the quorum system that applies to votes at a given ballot and step, or undefined if it is unknown. */
  constructor(private readonly quorumAt: (at: Step) => QuorumSystem | undefined) {}

  get isEmpty(): boolean {
    return this.#steps.length === 0;
  }

  has(node: string, at: Step): boolean {
    return this.#votesAt(at)?.byValue.some(({ voters }) => voters.has(node)) === true;
  }

  #votesAt(at: Step): StepVotes | undefined {
    return this.#steps.find((one) => sameStep(one.at, at));
  }

  /** Counts a vote. Returns the value if it now has a phase-2 quorum. */
  add(node: string, at: Step, value: Uint8Array): Uint8Array | undefined {
    let stepVotes = this.#votesAt(at);
    if (stepVotes === undefined) {
      stepVotes = { at, byValue: [] };
      this.#steps = [...this.#steps, stepVotes].sort((a, b) => compareSteps(b.at, a.at)).slice(0, MAX_STEPS);
    }
    let valueVotes = stepVotes.byValue.find((one) => sameBytes(one.value, value));
    // Copy the value, because the received bytes are a view into a frame.
    if (valueVotes === undefined) stepVotes.byValue.push((valueVotes = { value: value.slice(), voters: new Set() }));
    valueVotes.voters.add(node);
    return this.quorumAt(at)?.isPhase2(valueVotes.voters, at.step) ? valueVotes.value : undefined;
  }
}
