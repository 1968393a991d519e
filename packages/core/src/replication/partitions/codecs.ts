import { MalformedError } from '../../encoding/byte-reader-writer.js';
import { batchOf, type Codec, TRIMMING_JOINS } from '../codec.js';
import { MAX_ON_HEAP_BYTES } from '../log/batch-encoding.js';

/** A command or query in a log that several partitions share. */
export interface PartitionCall<Call = unknown> {
  readonly partition: number;
  readonly call: Call;
}

/*
 * Size in bytes of a partition number in the trailer of a call or batch. The state machine's own encoding is followed by the partition of
 * each call (u16), and then the number of calls (u32), all little-endian. This format is persisted in logs on disk.
 */
const PARTITION_BYTES = 2;
const COUNT_BYTES = 4;
const SINGLE_TRAILER_BYTES = PARTITION_BYTES + COUNT_BYTES;

const u16 = (bytes: Uint8Array, at: number): number => (bytes[at] as number) | ((bytes[at + 1] as number) << 8);

/**
 * Copies `payload` into a buffer that ends with room for the partition numbers of `count` calls, and then `count` itself. The caller fills
 * in the partition numbers.
 */
const withTrailer = (payload: Uint8Array, count: number): Uint8Array => {
  const end = payload.length + count * PARTITION_BYTES;
  const bytes = new Uint8Array(end + COUNT_BYTES);
  copy(payload, bytes, payload.length);
  for (let i = 0; i < COUNT_BYTES; i++) bytes[end + i] = count >>> (8 * i);
  return bytes;
};

const copy = (source: Uint8Array, target: Uint8Array, length: number): void => {
  if (length > MAX_ON_HEAP_BYTES) target.set(source.subarray(0, length));
  else for (let i = 0; i < length; i++) target[i] = source[i] as number;
};

const writePartition = (bytes: Uint8Array, at: number, partition: number): void => {
  bytes[at] = partition;
  bytes[at + 1] = partition >>> 8;
};

/** Returns the offset of the partition numbers that trail an encoded call or batch. Negative if there are none, as in internal queries. */
const findTrailer = (bytes: Uint8Array): number => {
  const end = bytes.length - COUNT_BYTES;
  return end < 0 ? end : end - (u16(bytes, end) + u16(bytes, end + 2) * 0x1_0000) * PARTITION_BYTES;
};

/** Returns the offset of the partition numbers that trail an encoded call or batch. Throws `MalformedError` if there are none. */
const trailerOffset = (bytes: Uint8Array): number => {
  const offset = findTrailer(bytes);
  if (offset < 0) throw new MalformedError('a call to a shared log does not name its partition');
  return offset;
};

const payloadOf = (bytes: Uint8Array): Uint8Array => {
  const length = trailerOffset(bytes);
  if (length > MAX_ON_HEAP_BYTES) return bytes.subarray(0, length);
  const payload = new Uint8Array(length);
  copy(bytes, payload, length);
  return payload;
};

const partitionOf = (single: Uint8Array): number => u16(single, single.length - SINGLE_TRAILER_BYTES);

const encodeSingle = (payload: Uint8Array, partition: number): Uint8Array => {
  const bytes = withTrailer(payload, 1);
  writePartition(bytes, payload.length, partition);
  return bytes;
};

/** Extends a command or query codec with the partition of each call. */
export const partitionCodec = (inner: Codec<unknown>): Codec<PartitionCall> => {
  const innerBatch = batchOf(inner);
  const joinTrimmed = TRIMMING_JOINS.get(innerBatch.join);
  const { olderLogs, keyed } = inner;
  const encode: Codec<PartitionCall>['encode'] = ({ partition, call }, maxBytes) => encodeSingle(inner.encode(call, maxBytes), partition);
  const join = (encoded: readonly Uint8Array[]): Uint8Array => {
    const payload = joinTrimmed?.(encoded, SINGLE_TRAILER_BYTES) ?? innerBatch.join(encoded.map(payloadOf));
    const bytes = withTrailer(payload, encoded.length);
    for (let i = 0; i < encoded.length; i++)
      writePartition(bytes, payload.length + i * PARTITION_BYTES, partitionOf(encoded[i] as Uint8Array));
    return bytes;
  };
  return {
    encode,
    decode: (bytes) => ({ call: inner.decode(payloadOf(bytes)), partition: partitionOf(bytes) }),
    ...(inner.describe && { describe: ({ partition, call }) => `partition ${partition}: ${inner.describe?.(call)}` }),
    batch: {
      join,
      encodeAll: (calls) => join(calls.map((call) => encode(call))),
      decodeAll(bytes) {
        const offset = trailerOffset(bytes);
        const calls = innerBatch.decodeAll(bytes.subarray(0, offset));
        if (offset + calls.length * PARTITION_BYTES + COUNT_BYTES !== bytes.length)
          throw new MalformedError('a batch of a shared log does not name one partition for each call');
        return calls.map((call, i) => ({ partition: u16(bytes, offset + i * PARTITION_BYTES), call }));
      },
    },
    ...(keyed && {
      keyed: {
        encode(command, key, maxBytes) {
          const { partition, call } = command as PartitionCall;
          return encodeSingle(keyed.encode(call, key, maxBytes, partition), partition);
        },
        keysIn: (bytes) => keyed.keysIn(bytes.subarray(0, Math.max(0, findTrailer(bytes)))),
      },
    }),
    ...(olderLogs && {
      olderLogs: {
        codec: partitionCodec(olderLogs.codec) as Codec<unknown>,
        cannotHold: (bytes) => findTrailer(bytes) >= 0 && olderLogs.cannotHold(payloadOf(bytes)),
      },
    }),
  };
};
