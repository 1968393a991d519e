import { Buffer } from 'node:buffer';
import { type Codec, StorageError } from '@synod/core';

/** The version of the encoding of commands, queries, snapshots and packets. Each is this character, followed by JSON. */
const FORMAT_VERSION = '1';

/** Returns the codec of the current format. It omits undefined fields, and reads undefined items of arrays as null. */
export const versionedJsonCodec = <T>(): Codec<T> => ({
  encode: (value) => Buffer.from(FORMAT_VERSION + JSON.stringify(value)),
  decode(bytes) {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
    if (text[0] === FORMAT_VERSION) return JSON.parse(text.slice(1));
    throw new StorageError(
      'NEWER_FORMAT',
      `the durable actors have format ${text[0]}; this version reads ${FORMAT_VERSION}. Upgrade Synod`,
    );
  },
});

/** Returns the number of bytes that a string needs in this format. */
export const encodedSize = (text: string): number => Buffer.byteLength(JSON.stringify(text));

/** The max size of a commit, message or packet item, apart from its keys and values. */
const RECORD_OVERHEAD_BYTES = 300;

/** Returns an upper bound on the size of a record whose strings have this many characters. In JSON, each needs at most six bytes. */
export const maxJsonBytes = (characters: number): number => RECORD_OVERHEAD_BYTES + 6 * characters;
