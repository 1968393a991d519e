import { StorageError } from '@synod/core';
import { Cipher } from './cipher.js';
import type { KeySource } from './keys.js';

/** Max number of plaintext bytes in one encrypted chunk. */
const MAX_PLAINTEXT_CHUNK_BYTES = 64 * 1024;
const LENGTH_PREFIX_BYTES = 4;
/** Max size in bytes of one chunk after encryption. */
const MAX_ENCRYPTED_CHUNK_BYTES = MAX_PLAINTEXT_CHUNK_BYTES + 1024;

/** Returns the associated data for a chunk. The end marker is a chunk too, so that truncation is detected. */
const placeOf = (index: number, isLast: boolean): string => `${isLast ? 'the end, ' : ''}part ${index} of the stream`;

type Bytes = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/**
 * Encrypts a stream, such as a backup. Throws `ConfigurationError` (`BAD_KEYS`).
 *
 *     await writeFile('shop.backup', encryptedStream(node.backup(), keys));
 */
export const encryptedStream = (bytes: Bytes, keys: KeySource): AsyncIterable<Uint8Array> => encrypting(bytes, new Cipher(keys));

/**
 * Decrypts the output of `encryptedStream`. Fails with `StorageError`: `UNKNOWN_KEY`, `WRONG_KEY`, `NOT_ENCRYPTED` or `STREAM_TRUNCATED`.
 */
export const decryptedStream = (bytes: Bytes, keys: KeySource): AsyncIterable<Uint8Array> => decrypting(bytes, new Cipher(keys));

async function* encrypting(bytes: Bytes, cipher: Cipher): AsyncGenerator<Uint8Array> {
  let index = 0;
  for await (const chunk of bytes)
    for (let at = 0; at < chunk.length; at += MAX_PLAINTEXT_CHUNK_BYTES)
      yield framed(cipher.encrypt(chunk.subarray(at, at + MAX_PLAINTEXT_CHUNK_BYTES), placeOf(index++, false)));
  yield framed(cipher.encrypt(new Uint8Array(0), placeOf(index, true)));
}

async function* decrypting(bytes: Bytes, cipher: Cipher): AsyncGenerator<Uint8Array> {
  let index = 0;
  let rest: Uint8Array = new Uint8Array(0);
  let isWhole = false;
  for await (const chunk of bytes) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    for (let length = lengthIn(rest); rest.length >= LENGTH_PREFIX_BYTES + length; length = lengthIn(rest)) {
      if (isWhole) throw new StorageError('STREAM_TRUNCATED', 'unexpected data after the end of the encrypted stream');
      const part = rest.subarray(LENGTH_PREFIX_BYTES, LENGTH_PREFIX_BYTES + length);
      rest = rest.subarray(LENGTH_PREFIX_BYTES + length);
      // The end marker is the only empty chunk.
      isWhole = cipher.isEmpty(part);
      const plain = cipher.decrypt(part, placeOf(index++, isWhole));
      if (!isWhole) yield plain;
    }
  }
  if (!isWhole || rest.length > 0) throw new StorageError('STREAM_TRUNCATED', 'the encrypted stream is truncated');
}

const framed = (part: Uint8Array): Uint8Array => {
  const whole = new Uint8Array(LENGTH_PREFIX_BYTES + part.length);
  new DataView(whole.buffer).setUint32(0, part.length);
  whole.set(part, LENGTH_PREFIX_BYTES);
  return whole;
};

/** Reads the length prefix of the next chunk. Returns Infinity if the prefix has not fully arrived. */
const lengthIn = (bytes: Uint8Array): number => {
  if (bytes.length < LENGTH_PREFIX_BYTES) return Number.POSITIVE_INFINITY;
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  if (length > MAX_ENCRYPTED_CHUNK_BYTES) throw new StorageError('NOT_ENCRYPTED', 'cannot decrypt the stream: it is not encrypted');
  return length;
};
