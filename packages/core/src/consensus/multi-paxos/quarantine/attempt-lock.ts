import type { Address } from '../../../actor/address.js';

/**
 * Lets the groups of one thread take turns with their recorded attempts. While the disk names a batch as attempted, no other group
 * executes anything, so a crash in another group cannot be blamed on that batch.
 */
export class AttemptLock {
  #holder: Address | undefined;
  readonly #waiting = new Set<Address>();
  #attempts = 0;

  /** How many attempts the groups have made since the start. */
  get attempts(): number {
    return this.#attempts;
  }

  /** Whether another learner holds the lock. If so, `release` returns this one. */
  blocks(learner: Address): boolean {
    if (this.#holder === undefined || this.#holder === learner) return false;
    this.#waiting.add(learner);
    return true;
  }

  acquire(learner: Address): void {
    this.#holder = learner;
    this.#attempts++;
  }

  /** Returns the learners to wake, in the order in which they were blocked. */
  release(learner: Address): readonly Address[] {
    if (this.#holder !== learner) return [];
    const waiting = [...this.#waiting];
    this.#holder = undefined;
    this.#waiting.clear();
    return waiting;
  }
}
