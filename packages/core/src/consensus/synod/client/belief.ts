import { type Random, randomBelow } from '../../../actor/random.js';
import type { Request } from '../messages.js';

/** Builds a request that asks a proposer only to complete a value that already has a vote, and to notify the learner of `origin`. */
export const finishing = (origin: string): Request => ({ kind: 'request', origin, proposes: false, value: new Uint8Array(0) });

/**
 * Picks the proposer to ask: the one that another proposer named, the local one, or the others in round-robin order. This is only a hint.
 * Any proposer would do, but two at once preempt each other. (`RULES.md` §2, S2.1)
 */
export class ProposerBelief {
  #named: string | undefined;
  #turn: number;
  readonly #inTurn: readonly string[];

  constructor(
    own: string,
    private readonly proposers: readonly string[],
    random: Random,
  ) {
    const others = proposers.filter((node) => node !== own);
    this.#inTurn = proposers.includes(own) ? [own, ...others] : others;
    this.#turn = proposers.includes(own) ? 0 : randomBelow(random, others.length);
  }

  /** Records a hint to ask `node`. Returns false if that hint is already recorded, or `node` is not a proposer. */
  told(node: string): boolean {
    if (node === this.#named || !this.proposers.includes(node)) return false;
    this.#named = node;
    return true;
  }

  /** Returns the proposer to ask now. Each further call moves on to another one, assuming that the last did not answer. */
  next(): string {
    const named = this.#named;
    this.#named = undefined;
    return named ?? (this.#inTurn[this.#turn++ % this.#inTurn.length] as string);
  }
}
