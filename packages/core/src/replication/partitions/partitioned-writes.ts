/*
 * The writes of a draft in a log that partitions share. For each partition with writes, they have the index of its machine as a u32, and its
 * writes as a blob. This encoding is part of log format 12.
 */

import { ByteReader, ByteWriter, MalformedError, sizeOfBlob } from '../../encoding/byte-reader-writer.js';
import type { Recording } from '../values/managed-state.js';

/** Returns undefined if the writes exceed `maxBytes`. */
export const encodeByPartition = (recordings: ReadonlyMap<number, Recording>, maxBytes: number): Uint8Array | undefined => {
  const written = new Map<number, Uint8Array>();
  let size = 0;
  for (const [index, recording] of recordings) {
    const writes = recording.encode(maxBytes - size);
    if (writes?.length === 0) continue;
    if (writes === undefined || (size += 4 + sizeOfBlob(writes)) > maxBytes) return undefined;
    written.set(index, writes);
  }
  const writer = new ByteWriter(size, true);
  for (const [index, writes] of written) {
    writer.u32(index);
    writer.blob(writes);
  }
  return writer.bytes;
};

/** Calls `apply` with the writes of each partition. Throws `MalformedError`. */
export const applyByPartition = (bytes: Uint8Array, partitions: number, apply: (index: number, writes: Uint8Array) => void): void => {
  for (const reader = new ByteReader(bytes); reader.remaining > 0;) {
    const index = reader.u32();
    if (index >= partitions) throw new MalformedError('the writes of a draft belong to no partition of this log');
    apply(index, reader.blob());
  }
};
