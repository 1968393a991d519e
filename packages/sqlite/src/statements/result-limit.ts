import { getHeapStatistics } from 'node:v8';
import { systemMemoryBytes } from '@synod/core/internal';
import { sqliteError } from '../result-codes.js';

/** A limit on the size of a result. A value counts as its length plus `valueBytes`, and a row as its values plus `rowBytes`. */
export interface ResultLimit {
  readonly maxBytes: number;
  readonly rowBytes: number;
  readonly valueBytes: number;
}

/** The limit that keeps one result from exhausting the process's memory. The rest is for the copies that this package and an ORM make. */
export const RESULT_LIMIT: ResultLimit = {
  maxBytes: Math.floor(Math.min(getHeapStatistics().heap_size_limit, systemMemoryBytes()) / 4),
  rowBytes: 128,
  valueBytes: 32,
};

/** Returns all rows, or undefined as soon as they exceed `RESULT_LIMIT`. */
export const collectRows = (iterator: Iterable<unknown[]>): unknown[][] | undefined => {
  const { maxBytes, rowBytes, valueBytes } = RESULT_LIMIT;
  const rows: unknown[][] = [];
  let bytes = 0;
  for (const row of iterator) {
    bytes += rowBytes;
    for (const value of row) bytes += valueBytes + ((value as { readonly length?: number } | null)?.length ?? 0);
    if (bytes > maxBytes) return undefined;
    rows.push(row);
  }
  return rows;
};

export const resultTooLargeError = (): Error =>
  sqliteError(
    'NOMEM',
    `the result needs more than ${Math.floor(RESULT_LIMIT.maxBytes / 2 ** 20)} MiB, a quarter of the memory of this process. Read it in parts, with LIMIT`,
  );
