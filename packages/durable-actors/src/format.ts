import { Buffer } from 'node:buffer';
import { type Codec, StorageError } from '@synod/core';

/** The version of the encoding of commands, queries, snapshots and packets. Each is this character, followed by JSON. */
const FORMAT = '1';

/** Encodes a value that is already JSON. */
export const withFormat = (json: string): Uint8Array => Buffer.from(FORMAT + json);

/** Returns the codec of the current format. It omits undefined fields, and reads undefined items of arrays as null. */
export const formatCodec = <T>(): Codec<T> => ({
  encode: (value) => withFormat(JSON.stringify(value)),
  decode(bytes) {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
    if (text[0] === FORMAT) return JSON.parse(text.slice(1));
    throw new StorageError('NEWER_FORMAT', `the durable actors have format ${text[0]}; this version reads ${FORMAT}. Upgrade Synod`);
  },
});

/** Returns the max number of bytes that a string needs in this format. */
export const encodedSize = (text: string): number => Buffer.byteLength(JSON.stringify(text));
