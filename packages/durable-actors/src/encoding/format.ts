import { Buffer } from 'node:buffer';
import { type Codec, StorageError } from '@synod/core';

/**
 * The versions of the store. A group switches to a new one once all its members support it.
 *
 * | Version | Commit | Adds |
 * |---|---|---|
 * | 1 | e02d7f3e | |
 * | 2 | 9eaca14b | claims, histories, callbacks, tasks, waiting for room, the order of timers, expiry while idle, commands as bytes, the file |
 * | 3 | ddd512bd | fired timers in bytes, callbacks and deletion of self-messages, probation of tasks, the time of a turn, the lease of a lone host |
 * | 4 | 45a7a29c | callbacks that follow the self-messages of their turn, the time of a claimed turn, idempotency keys |
 *
 * Log format 12 adds the records of classes, complete states, further types of data, and keyed commits without a claim, in any version.
 * See `ActorStore.usesLogFormat12`.
 */
export const STORE_VERSIONS = [1, 2, 3, 4] as const;
export type StoreVersion = (typeof STORE_VERSIONS)[number];
export const NEWEST_STORE_VERSION: StoreVersion = 4;

/**
 * Returns a codec that writes the digit `version`, followed by JSON. It omits undefined fields, and reads undefined items of arrays as null.
 * Queries and answers keep version 1 and only gain optional fields, because a client node may be upgraded after the members.
 */
export const versionedJsonCodec = <T>(version: StoreVersion = 1): Codec<T> => ({
  encode: (value) => Buffer.from(version + JSON.stringify(value)),
  decode(bytes) {
    versionOf(bytes);
    return JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('utf8', 1));
  },
});

/** Returns the version in which data is encoded. Throws `StorageError` (`NEWER_FORMAT`). */
export const versionOf = (bytes: Uint8Array): StoreVersion => {
  const version = (bytes[0] ?? 0) - '0'.charCodeAt(0);
  if (version >= 1 && version <= NEWEST_STORE_VERSION) return version as StoreVersion;
  const problem = `the durable actors have format ${version}; this version reads formats 1 to ${NEWEST_STORE_VERSION}`;
  throw new StorageError('NEWER_FORMAT', `${problem}. Upgrade Synod`);
};

/** Returns the number of bytes that a string needs in this format. */
export const encodedSize = (text: string): number => Buffer.byteLength(JSON.stringify(text));

/** The max size of a commit, message or packet item, apart from its keys and values. */
const RECORD_OVERHEAD_BYTES = 300;

/** Returns an upper bound on the size of a record whose strings have this many characters. In JSON, each needs at most six bytes. */
export const maxJsonBytes = (characters: number): number => RECORD_OVERHEAD_BYTES + 6 * characters;
