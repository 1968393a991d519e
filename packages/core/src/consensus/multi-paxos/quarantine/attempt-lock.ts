import type { Address } from '../../../actor/address.js';

/**
 * A mutex that serializes the crash guard's recorded attempts across the groups of one thread. While the disk records an attempt at a
 * batch, no other group executes anything, so a crash in another group cannot be blamed on that batch.
 */
export class AttemptLock {
  #holder: Address | undefined;
  readonly #waiting = new Set<Address>();
  #attempts = 0;

  /** Number of attempts that the thread's groups have made since startup. */
  get attempts(): number {
    return this.#attempts;
  }

  /** True if another learner holds the lock. In that case `learner` is queued, and `release` returns it. */
  blocks(learner: Address): boolean {
    if (this.#holder === undefined || this.#holder === learner) return false;
    this.#waiting.add(learner);
    return true;
  }

  acquire(learner: Address): void {
    this.#holder = learner;
    this.#attempts++;
  }

  /** Releases the lock. Returns the learners to wake, in the order in which they were blocked. */
  release(learner: Address): readonly Address[] {
    if (this.#holder !== learner) return [];
    const waiting = [...this.#waiting];
    this.#holder = undefined;
    this.#waiting.clear();
    return waiting;
  }
}
