import { getHeapStatistics } from 'node:v8';
import type { StoreCommand } from './command.js';
import type { Databases } from './databases.js';
import type { Keyspace } from './keyspace.js';
import { MAX_VALUE_BYTES } from './limits.js';
import { OK, type Reply, VALUE_TOO_LARGE } from './reply.js';
import type { Call } from './request-types.js';

/** Size from which V8 gives a string pages of its own. It affects only speed: replies, digests and snapshots are the same on both sides. */
export const MIN_LARGE_VALUE_BYTES = 128 << 10;

/** A view keeps its whole buffer in memory, so a value that fills less than this fraction of it is copied. */
const MIN_VIEW_FRACTION = 0.9;

/**
 * Max total size of the values that a store keeps as bytes. They are outside the heap, where the node's memory check does not see them, yet
 * a read or a restore moves them into it. Without a limit, a store would accept more data than it can read or load.
 */
export const MAX_UNDECODED_BYTES = getHeapStatistics().heap_size_limit / 32;

const undecodedBytesIn = (databases: Databases): number => {
  let bytes = 0;
  for (const [, keys] of databases.used()) bytes += keys.undecodedBytes;
  return bytes;
};

/** A decoded `SET key value` whose large value is still a view of the log entry. It can be executed without creating the string. */
export class LargeSet implements Call {
  constructor(
    readonly command: StoreCommand,
    readonly database: number,
    private readonly key: string,
    private readonly value: Buffer,
  ) {}

  get args(): readonly string[] {
    return [this.key, this.value.toString('latin1')];
  }

  /** Returns a call with the same effect and reply, which stores the bytes if they fit in `MAX_UNDECODED_BYTES`. */
  undecoded(): Call {
    const { command, database, key, value } = this;
    const run = (keys: Keyspace, _args: readonly string[], databases: Databases): Reply => {
      if (value.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
      if (undecodedBytesIn(databases) + value.length > MAX_UNDECODED_BYTES) keys.set(key, value.toString('latin1'));
      else keys.setBytes(key, value.length >= MIN_VIEW_FRACTION * value.buffer.byteLength ? value : Buffer.from(value));
      return OK;
    };
    return { command: { ...command, run }, database, args: [] };
  }
}
