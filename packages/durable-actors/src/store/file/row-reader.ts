import type { KeyValue, KeyValueReader } from './key-value-file.js';
import { decodeRow, isIntact, type Row } from './row-encoding.js';

const FIRST_READ_ROWS = 2;
const MAX_READ_ROWS = 64;

/** Reads the rows of a file, and verifies their checksums. The file has a row before and a row after those of its tables. */
export class RowReader {
  /** `fail` is called when the file is damaged, and throws. */
  constructor(
    private readonly source: () => KeyValueReader,
    readonly fail: (cause: unknown) => never,
  ) {}

  get(key: string): Row | undefined {
    const value = this.#attempt((source) => source.get(key));
    if (value !== undefined) return isIntact(key, value) ? decodeRow(value) : this.#failAt(key);
    // A damaged key hides a row. The search then ends at that key, or at the wrong place.
    const [next] = this.#verifiedFrom(key);
    return next?.[0] === key ? this.#failAt(key) : undefined;
  }

  /** Yields the rows from `start` to before `end`. It holds no resource between two of them. */
  *range(start: string, end: string): Generator<readonly [key: string, row: Row]> {
    for (const [key, value] of this.#verifiedFrom(start)) {
      if (key >= end) return;
      yield [key, decodeRow(value)];
    }
  }

  /** Yields the entries from `start` on. It begins one entry earlier, which proves that it has skipped none. */
  *#verifiedFrom(start: string): Generator<KeyValue> {
    let last = this.#attempt((source) => source.floorKey(start));
    if (typeof last !== 'string' || last > start) return this.#failAt(start);
    for (let limit = FIRST_READ_ROWS; ; limit = Math.min(2 * limit, MAX_READ_ROWS)) {
      const from: string = last;
      const entries = this.#attempt((source) => source.read(from, limit));
      if (entries.length < FIRST_READ_ROWS || entries[0]?.[0] !== from) return this.#failAt(from);
      for (const [index, entry] of entries.entries()) {
        const [key, value] = entry;
        if (typeof key !== 'string' || (index > 0 && key <= last) || !isIntact(key, value)) return this.#failAt(last);
        last = key;
        if (key >= start && (index > 0 || limit === FIRST_READ_ROWS)) yield entry;
      }
    }
  }

  #attempt<Result>(read: (source: KeyValueReader) => Result): Result {
    const source = this.source();
    try {
      return read(source);
    } catch (error) {
      return this.fail(error);
    }
  }

  #failAt(key: string): never {
    return this.fail(new Error(`a record near the key ${JSON.stringify(key.slice(0, 100))} is corrupt`));
  }
}
