import { allChunks, type CheckpointHead, chunkKey, type Database, type Range } from './key-layout.js';

/** Approximate max bytes of a checkpoint that are compacted at a time. A compaction cannot be interrupted, so `close` must wait for it. */
const SLICE_BYTES = 32 << 20;

/** Splits the keys of a checkpoint into ranges that each compact quickly. */
export const slicesOf = async (db: Database, { number, pieces }: CheckpointHead): Promise<Range[]> => {
  const { gte, lt } = allChunks(number);
  const count = Math.max(1, Math.min(pieces, Math.ceil((await db.approximateSize(gte, lt)) / SLICE_BYTES)));
  const starts = Array.from({ length: count }, (_, i) => (i === 0 ? gte : chunkKey(number, Math.floor((i * pieces) / count))));
  return starts.map((start, i) => ({ gte: start, lt: starts[i + 1] ?? lt }));
};

/** Compacts deleted key ranges to reclaim their disk space, which LevelDB by itself may do late or never. */
export class RangeCompactor {
  /**
   * Deleted key ranges that await compaction, as a map from start key to end key. A later range with the same start replaces the earlier
   * one.
   */
  readonly #pendingRanges = new Map<string, string>();
  #running = false;

  /**
   * `compact` compacts one key range in LevelDB. It rejects if the storage has failed or is closed, which the storage's next call reports.
   */
  constructor(private readonly compact: (range: Range) => Promise<void>) {}

  async queueRanges(ranges: readonly Range[]): Promise<void> {
    for (const { gte, lt } of ranges) this.#pendingRanges.set(gte, lt);
    if (this.#running) return;
    this.#running = true;
    try {
      // Compact sequentially: each compaction occupies a pool thread that appends also need, and LevelDB runs only one at a time anyway.
      for (const [gte, lt] of this.#pendingRanges) {
        this.#pendingRanges.delete(gte);
        await this.compact({ gte, lt });
      }
    } catch {
      // Ignore a failed compaction here, because the storage reports the error on its next call.
    } finally {
      this.#running = false;
    }
  }
}
