import { isNativeAccelerationEnabled, Packr } from 'msgpackr';
import { native } from '../encoding/native-bytes.js';
import { decodeCommands, encodeCommands } from './batch.js';
import { withMarksTwice } from './byte-order-marks.js';
import { registerTypedArrays } from './typed-arrays.js';

/** Turns values into bytes and back. `decode` throws on bytes that `encode` did not make, and may return views of them. */
export interface Codec<T> {
  /** Whoever calls it refuses more than `most` bytes. So a value that has more may be refused here, before all of it is encoded. */
  encode(value: T, most?: number): Uint8Array;
  decode(bytes: Uint8Array): T;
  /** A command as text, for logs and `synod why`. By default they show its fields. */
  describe?(value: T): string;
  /** Encodes many values as one, if the codec can do that faster than one by one. */
  readonly batch?: BatchCodec<T>;
  /** Present if some encodings may only be used from log format 8 on. */
  readonly olderLogs?: OlderLogs;
}

/** How a codec of commands or queries behaves while the log has a format below 8. */
export interface OlderLogs {
  /** The codec of earlier releases, for protocols whose logs have no formats. */
  readonly codec: Codec<unknown>;
  /** Whether replicas must refuse this value or batch as undecodable, as earlier releases do. */
  cannotHold(bytes: Uint8Array): boolean;
  /** Encodes such a value again, as earlier releases did. Throws `RefusedError` (`NOT_PLAIN_DATA`) if they refused it. */
  downgrade(bytes: Uint8Array): Uint8Array;
}

/** Encodes many values as one: in a batch of small values, a view and a call for each would be most of the cost. */
export interface BatchCodec<T> {
  /** Makes one of values that `encode` has already encoded. */
  join(encoded: readonly Uint8Array[]): Uint8Array;
  encodeAll(values: readonly T[]): Uint8Array;
  /** Whether a copy of an object, made of its own keys, is encoded as the object is. */
  readonly takesCopies?: boolean;
  /** Throws on bytes that neither `join` nor `encodeAll` made. */
  decodeAll(bytes: Uint8Array): readonly T[];
  /** The values, each encoded, if they can be told apart without decoding them: so one that cannot be decoded costs no other its own. */
  split?(bytes: Uint8Array): readonly Uint8Array[];
}

/** Batches for any codec: each value after its length. */
export const lengthPrefixed = <T>(codec: Codec<T>): BatchCodec<T> => ({
  join: encodeCommands,
  encodeAll: (values) => encodeCommands(values.map((value) => codec.encode(value))),
  decodeAll: (bytes) => decodeCommands(bytes).map((part) => codec.decode(part)),
  split: decodeCommands,
});

export const batchOf = <T>(codec: Codec<T>): BatchCodec<T> => codec.batch ?? lengthPrefixed(codec);

registerTypedArrays();

// A command may become a part of the state, and be changed there: the log must not change with it.
const packr = new Packr({ useRecords: false, structuredClone: false, copyBuffers: true });
/** It counts the keys of an object first, so it is slower. The other one writes no object of more than 65,535. */
const slowPackr = new Packr({ useRecords: false, structuredClone: false, variableMapSize: true });

const pack = (value: unknown): Uint8Array => {
  try {
    return packr.pack(value);
  } catch {
    return slowPackr.pack(value);
  }
};

/** The same on every machine, whether msgpackr has its native part there or not. */
const unpack = (bytes: Uint8Array): unknown => packr.unpack(native(isNativeAccelerationEnabled ? bytes : withMarksTwice(bytes)));

/** Of an array in MessagePack. */
const headOf = (length: number): readonly number[] => {
  if (length < 0x10) return [0x90 | length];
  if (length < 0x1_0000) return [0xdc, length >> 8, length & 0xff];
  return [0xdd, length >>> 24, (length >> 16) & 0xff, (length >> 8) & 0xff, length & 0xff];
};

/** Up to this size, a loop copies faster than a call of `set`. */
const MAX_LOOP_COPY_BYTES = 16;

/** A batch is an array of the values. */
const arrays: BatchCodec<unknown> = {
  takesCopies: true,
  // Byte for byte as `encodeAll`: replicas compare what comes of both.
  join(encoded) {
    const head = headOf(encoded.length);
    let size = head.length;
    for (const { length } of encoded) size += length;
    const bytes = new Uint8Array(size);
    bytes.set(head);
    let at = head.length;
    for (const one of encoded) {
      const { length } = one;
      if (length > MAX_LOOP_COPY_BYTES) bytes.set(one, at);
      else for (let i = 0; i < length; i++) bytes[at + i] = one[i] as number;
      at += length;
    }
    return bytes;
  },
  encodeAll: pack,
  decodeAll(bytes) {
    const values = unpack(bytes);
    if (!Array.isArray(values)) throw new TypeError('a batch is an array');
    return values;
  },
};

/** The default: plain data, Uint8Array, Date and bigint, without a schema. A Map comes back as a plain object. */
export const msgpack = <T>(): Codec<T> => ({
  encode: pack,
  decode: (bytes) => unpack(bytes) as T,
  batch: arrays as BatchCodec<T>,
});

/** Whether it is the default, or a codec that encodes like it. */
export const isMsgpack = ({ encode }: Codec<unknown>): boolean => encode === pack;
