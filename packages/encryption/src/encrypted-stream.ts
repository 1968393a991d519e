import { StorageError } from '@synod/core';
import { BACKUP_HEADER_BYTES, decodeBackup, decryptStates, encodeBackup, isEncryptedBackup } from '@synod/core/internal';
import { Cipher, FORMAT_MARKER, isEmpty, keyNameOf } from './cipher.js';
import type { KeySource } from './keys.js';

/** Max number of plaintext bytes in one encrypted chunk. */
const MAX_PLAINTEXT_CHUNK_BYTES = 64 * 1024;
const LENGTH_PREFIX_BYTES = 4;
/** Max size in bytes of one chunk after encryption. */
const MAX_ENCRYPTED_CHUNK_BYTES = MAX_PLAINTEXT_CHUNK_BYTES + 1024;

/**
 * Returns the AES-GCM associated data for a chunk of a stream, which authenticates its index and whether it is the last. The end marker is
 * a chunk too, so that truncation is detected.
 */
const associatedData = (index: number, isLast: boolean): string => `${isLast ? 'the end, ' : ''}part ${index} of the stream`;

type Bytes = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
type Decrypter = Pick<Cipher, 'decrypt'>;

/**
 * Encrypts a stream, such as the backup of an unencrypted cluster. Throws `ConfigurationError` (`BAD_KEYS`).
 *
 *     await writeFile('shop.backup', encryptedStream(node.backup(), keys), { mode: 0o600 });
 */
export const encryptedStream = (bytes: Bytes, keys: KeySource): AsyncIterable<Uint8Array> => encryptChunks(bytes, new Cipher(keys));

/**
 * Decrypts the output of `encryptedStream`, or the backup of an encrypted cluster. Fails with `StorageError`: `UNKNOWN_KEY`, `WRONG_KEY`,
 * `NOT_ENCRYPTED` or `STREAM_TRUNCATED`, or with the errors of `backupCopy`.
 */
export const decryptedStream = (bytes: Bytes, keys: KeySource): AsyncIterable<Uint8Array> =>
  decryptLayers('the backup', bytes, new Cipher(keys), (start) => !isEncryptedBackup(start));

/** Like `decryptedStream`, but accepts unencrypted bytes too, and asks for each key by its name once that is needed. */
export const decryptedIfEncrypted = (label: string, bytes: Bytes, keyNamed: (name: string) => Uint8Array): AsyncIterable<Uint8Array> => {
  const ciphers = new Map<string, Cipher>();
  const cipherNamed = (name: string): Cipher => new Cipher({ current: name, keys: { [name]: keyNamed(name) } });
  const decrypt: Cipher['decrypt'] = (ciphertext, location) =>
    ciphers.getOrInsertComputed(keyNameOf(ciphertext), cipherNamed).decrypt(ciphertext, location);
  return decryptLayers(label, bytes, { decrypt }, (start) => start[0] === 0 && start[LENGTH_PREFIX_BYTES] === FORMAT_MARKER);
};

/** Removes the encryption of `encryptedStream` if `isEncryptedStream` says so, and then that of a backup's states. */
const decryptLayers = (label: string, bytes: Bytes, cipher: Decrypter, isEncryptedStream: (start: Uint8Array) => boolean) =>
  transformIf(
    transformIf(bytes, isEncryptedStream, (stream) => decryptChunks(stream, cipher)),
    isEncryptedBackup,
    (backup) => encodeBackup(decryptStates(label, decodeBackup(label, backup), () => cipher)),
  );

/** Transforms a stream if its first bytes match. It reads the stream only once, so that may be a pipe. */
async function* transformIf(
  bytes: Bytes,
  matches: (start: Uint8Array) => boolean,
  transform: (bytes: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  await using rest = concatenated(bytes);
  const start: Uint8Array[] = [];
  for (let length = 0; length < BACKUP_HEADER_BYTES;) {
    const { done, value } = await rest.next();
    if (done) break;
    start.push(value);
    length += value.length;
  }
  const all = concatenated(start, rest);
  yield* matches(Buffer.concat(start)) ? transform(all) : all;
}

async function* concatenated(...streams: readonly Bytes[]): AsyncGenerator<Uint8Array, void> {
  for (const stream of streams) yield* stream;
}

async function* encryptChunks(bytes: Bytes, cipher: Cipher): AsyncGenerator<Uint8Array> {
  let index = 0;
  for await (const chunk of bytes)
    for (let at = 0; at < chunk.length; at += MAX_PLAINTEXT_CHUNK_BYTES)
      yield encryptPart(cipher, chunk.subarray(at, at + MAX_PLAINTEXT_CHUNK_BYTES), index++);
  yield encryptPart(cipher, new Uint8Array(0), index);
}

/** Encrypts part `index` of a stream. The empty part ends the stream. */
export const encryptPart = (cipher: Cipher, part: Uint8Array, index: number): Uint8Array =>
  withLengthPrefix(cipher.encrypt(part, associatedData(index, part.length === 0)));

async function* decryptChunks(bytes: Bytes, cipher: Decrypter): AsyncGenerator<Uint8Array> {
  let index = 0;
  let buffered: Uint8Array = new Uint8Array(0);
  let isComplete = false;
  for await (const chunk of bytes) {
    buffered = buffered.length === 0 ? chunk : Buffer.concat([buffered, chunk]);
    for (let length = readLengthPrefix(buffered); buffered.length >= LENGTH_PREFIX_BYTES + length; length = readLengthPrefix(buffered)) {
      if (isComplete) throw new StorageError('STREAM_TRUNCATED', 'unexpected data after the end of the encrypted stream');
      const ciphertext = buffered.subarray(LENGTH_PREFIX_BYTES, LENGTH_PREFIX_BYTES + length);
      buffered = buffered.subarray(LENGTH_PREFIX_BYTES + length);
      // The end marker is the only empty chunk.
      isComplete = isEmpty(ciphertext);
      const plain = cipher.decrypt(ciphertext, associatedData(index++, isComplete));
      if (!isComplete) yield plain;
    }
  }
  if (!isComplete || buffered.length > 0) throw new StorageError('STREAM_TRUNCATED', 'the encrypted stream is truncated');
}

const withLengthPrefix = (ciphertext: Uint8Array): Uint8Array => {
  const frame = new Uint8Array(LENGTH_PREFIX_BYTES + ciphertext.length);
  new DataView(frame.buffer).setUint32(0, ciphertext.length);
  frame.set(ciphertext, LENGTH_PREFIX_BYTES);
  return frame;
};

/** Reads the length prefix of the next chunk. Returns Infinity if the prefix has not fully arrived. */
const readLengthPrefix = (bytes: Uint8Array): number => {
  if (bytes.length < LENGTH_PREFIX_BYTES) return Number.POSITIVE_INFINITY;
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  if (length > MAX_ENCRYPTED_CHUNK_BYTES) throw new StorageError('NOT_ENCRYPTED', 'cannot decrypt the stream: it is not encrypted');
  return length;
};
