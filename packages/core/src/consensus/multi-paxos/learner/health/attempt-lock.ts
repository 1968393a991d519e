import type { Address } from '../../../../actor/address.js';

/**
 * A mutex for the groups of one thread, held by a learner while its on-disk record says that it is executing a certain batch (see
 * `CrashGuard`). No other group executes anything meanwhile, so a crash in another group cannot be blamed on that batch.
 */
export class AttemptLock {
  #holder: Address | undefined;
  readonly #waiting = new Set<Address>();
  /** Number of times that the lock was acquired since startup: once for each batch whose execution the crash guard recorded on disk. */
  attempts = 0;

  /** True if another learner holds the lock. In that case `learner` is queued, and `release` returns it. */
  blocks(learner: Address): boolean {
    if (this.#holder === undefined || this.#holder === learner) return false;
    this.#waiting.add(learner);
    return true;
  }

  acquire(learner: Address): void {
    this.#holder = learner;
    this.attempts++;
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
