import type { Range } from './layout.js';

/** Compacts deleted key ranges to reclaim their disk space, which LevelDB by itself may do late or never. */
export class Compaction {
  /** Deleted ranges that await compaction, as a map from start key to end key. A role's later range of records replaces its earlier one. */
  readonly #freed = new Map<string, string>();
  #running = false;

  /** `compact` rejects if the storage has failed or is closed. The storage reports that on its next call. */
  constructor(private readonly compact: (range: Range) => Promise<void>) {}

  async free(ranges: readonly Range[]): Promise<void> {
    for (const { gte, lt } of ranges) this.#freed.set(gte, lt);
    if (this.#running) return;
    this.#running = true;
    try {
      // Compact sequentially: each compaction occupies a pool thread that appends also need, and LevelDB runs only one at a time anyway.
      for (const [gte, lt] of this.#freed) {
        this.#freed.delete(gte);
        await this.compact({ gte, lt });
      }
    } catch {
      // The storage reports the error on its next call.
    } finally {
      this.#running = false;
    }
  }
}
