import { getHeapStatistics } from 'node:v8';
import type { StoreCommand } from './command-definition.js';
import type { Databases } from './databases.js';
import { MAX_UNHASHED_BYTES } from './deferred-hashing.js';
import type { Keyspace } from './keyspace.js';
import { MAX_VALUE_BYTES } from './limits.js';
import { OK, type Reply, VALUE_TOO_LARGE } from './reply.js';
import type { Call } from './request-types.js';

/**
 * Size in bytes from which a SET value is kept as a buffer, because V8 would allocate separate memory pages for such a string. It affects
 * only speed: replies, digests and snapshots are the same either way.
 */
export const MIN_LARGE_VALUE_BYTES = 128 << 10;

/**
 * Min fraction of its source buffer that a large SET value must fill to be stored without copying. A smaller value is copied, because a
 * view of it would keep the whole buffer in memory.
 */
const MIN_VIEW_FRACTION = 0.9;

/**
 * Max total bytes of the large string values that are kept as raw buffers outside V8's heap. A read or a snapshot restore moves them into
 * the heap, so without a limit a store whose heap is smaller than its budget could accept more data than it can read or load.
 */
export const MAX_UNDECODED_BYTES = getHeapStatistics().heap_size_limit / 32;

const undecodedBytesIn = (databases: Databases): number => {
  let bytes = 0;
  for (const [, keys] of databases.used()) bytes += keys.totals.undecodedBytes;
  return bytes;
};

/** A decoded `SET key value` whose large value is still a view of the log entry. It can be executed without creating the string. */
export class LargeValueWrite implements Call {
  constructor(
    readonly command: StoreCommand,
    readonly database: number,
    private readonly key: string,
    private readonly value: Buffer,
  ) {}

  get args(): readonly string[] {
    return [this.key, this.value.toString('latin1')];
  }

  /**
   * Returns an equivalent SET that stores the large value as raw bytes, which avoids decoding it. Once such values would total more than
   * `MAX_UNDECODED_BYTES`, it stores a string after all.
   */
  undecoded(): Call {
    const { command, database, key, value } = this;
    const run = (keys: Keyspace, _args: readonly string[], databases: Databases): Reply => {
      if (value.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
      const mayDeferHash = databases.unhashedBytes + value.length <= MAX_UNHASHED_BYTES;
      if (undecodedBytesIn(databases) + value.length > MAX_UNDECODED_BYTES) keys.set(key, value.toString('latin1'));
      else keys.setBytes(key, value.length >= MIN_VIEW_FRACTION * value.buffer.byteLength ? value : Buffer.from(value), mayDeferHash);
      return OK;
    };
    return { command: { ...command, run }, database, args: [] };
  }
}
