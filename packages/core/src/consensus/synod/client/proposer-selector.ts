import { type Random, randomBelow } from '../../../actor/random.js';
import type { Request } from '../messages.js';

/**
 * Builds a request that carries no value of its own. It asks a proposer to get a value chosen only if one already has a vote, and to notify
 * the learner on node `origin`.
 */
export const finishing = (origin: string): Request => ({ kind: 'request', origin, proposes: false, value: new Uint8Array(0) });

/**
 * Picks the proposer to ask: the one that another proposer named, the local one, or the others in round-robin order. This is only a hint.
 * Any proposer would do, but two at once preempt each other. (`RULES.md` §2, S2.1)
 */
export class ProposerSelector {
  #hint: string | undefined;
  #nextIndex: number;
  readonly #candidates: readonly string[];

  constructor(
    self: string,
    private readonly proposers: readonly string[],
    random: Random,
  ) {
    const others = proposers.filter((node) => node !== self);
    this.#candidates = proposers.includes(self) ? [self, ...others] : others;
    this.#nextIndex = proposers.includes(self) ? 0 : randomBelow(random, others.length);
  }

  /** Makes `node` the next proposer to ask for a decision. Returns false if it already is, or if `node` is not a proposer. */
  setHint(node: string): boolean {
    if (node === this.#hint || !this.proposers.includes(node)) return false;
    this.#hint = node;
    return true;
  }

  /** Returns the proposer to send the next request to: the hinted one if there is a hint, and otherwise the next in round-robin order. */
  next(): string {
    const hint = this.#hint;
    this.#hint = undefined;
    return hint ?? (this.#candidates[this.#nextIndex++ % this.#candidates.length] as string);
  }
}
