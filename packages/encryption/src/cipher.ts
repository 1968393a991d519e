import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { errorFrom, StorageError } from '@synod/core';
import { type KeySource, type Keys, keysOf } from './keys.js';

/** Format marker: the first byte of every ciphertext. */
export const FORMAT_MARKER = 0xe1;
const SALT_BYTES = 16;
const COUNTER_BYTES = 8;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** Max number of encryptions with one derived key, before a new salt yields another. It is far below the AES-GCM limit for one key. */
const MAX_ENCRYPTIONS_PER_SALT = 2 ** 32;
const MAX_CACHED_KEYS = 1000;

/** The origin of a ciphertext. The numbers are stored. Release 0.13 takes the byte for a part of the counter. */
export const Origin = {
  Unknown: 0,
  /** A record of `Storage.keepUnsynced`, which only a node in log format 11 or later writes. */
  Unsynced: 1,
  /** A node that cannot go back to release 0.13. */
  Upgraded: 2,
} as const;
export type Origin = (typeof Origin)[keyof typeof Origin];

const utf8 = new TextEncoder();
const ascii = new TextDecoder('latin1');

/**
 * Encrypts and decrypts chunks with AES-256-GCM. Each instance derives its own key from the named key and a random salt, and uses a
 * counter as the nonce. No nonce is therefore reused, however much is written. (NIST SP 800-38D §8; RFC 5869)
 *
 *     mark (1) | length of the name (1) | name of the key | salt (16) | origin (1) | counter (7) | encrypted | tag (16)
 */
export class Cipher {
  readonly #derivedKeys = new Map<string, Uint8Array>();
  #salt = randomBytes(SALT_BYTES);
  #uses = 0;
  /** The AES key derived from the current key and salt, with the key that it came from. Cached because every record needs it. */
  #activeKey: { readonly key: Uint8Array; readonly derived: Uint8Array } | undefined;

  /** The last valid key ring that the source returned. It stays in use if the source later returns invalid keys. */
  #keys: Keys;
  /** The error from the last attempt to load the keys, if that failed. Prevents reporting the same error repeatedly. */
  #lastKeyError: string | undefined;

  /**
   * Throws `ConfigurationError` (`BAD_KEYS`). If the source later returns invalid keys, `onKeyError` is called with the reason, and the last
   * valid keys stay in use.
   */
  constructor(
    private readonly source: KeySource,
    private readonly onKeyError: (reason: string) => void = () => {},
  ) {
    this.#keys = keysOf(source);
    this.#reloadKeys();
  }

  #reloadKeys(): Keys {
    try {
      const { current, keys } = keysOf(this.source);
      // Copy the keys, because the source may return the same object again with different contents.
      this.#keys = { current, keys: { ...keys } };
      this.#lastKeyError = undefined;
    } catch (error) {
      const { message } = errorFrom(error);
      if (message !== this.#lastKeyError) this.onKeyError(message);
      this.#lastKeyError = message;
    }
    return this.#keys;
  }

  /**
   * Encrypts `plain`. `location` names the location of the data and is authenticated as associated data: decryption requires the same string,
   * so a ciphertext cannot be moved elsewhere.
   */
  encrypt(plain: Uint8Array, location: string, origin: Origin = Origin.Unknown): Uint8Array {
    const { current, keys } = this.#reloadKeys();
    if (++this.#uses > MAX_ENCRYPTIONS_PER_SALT) {
      this.#salt = randomBytes(SALT_BYTES);
      this.#uses = 1;
      this.#activeKey = undefined;
    }
    const name = utf8.encode(current);
    const header = new Uint8Array(2 + name.length + SALT_BYTES + COUNTER_BYTES);
    header[0] = FORMAT_MARKER;
    header[1] = name.length;
    header.set(name, 2);
    header.set(this.#salt, 2 + name.length);
    new DataView(header.buffer).setBigUint64(header.length - COUNTER_BYTES, BigInt(this.#uses));
    header[header.length - COUNTER_BYTES] = origin;
    const key = keys[current] as Uint8Array;
    // Compare the bytes, because the key source may overwrite the previous key in place.
    if (this.#activeKey === undefined || Buffer.compare(this.#activeKey.key, key) !== 0)
      this.#activeKey = { key: Uint8Array.from(key), derived: this.#deriveKey(current, key, this.#salt) };
    const cipher = createCipheriv('aes-256-gcm', this.#activeKey.derived, nonceIn(header));
    cipher.setAAD(utf8.encode(location));
    const encrypted = cipher.update(plain);
    cipher.final();
    const output = new Uint8Array(header.length + encrypted.length + TAG_BYTES);
    output.set(header);
    output.set(encrypted, header.length);
    output.set(cipher.getAuthTag(), header.length + encrypted.length);
    return output;
  }

  get currentKeyName(): string {
    return this.#reloadKeys().current;
  }

  /** Decrypts and authenticates `bytes`. Throws `StorageError`: `NOT_ENCRYPTED`, `UNKNOWN_KEY` or `WRONG_KEY`. */
  decrypt(bytes: Uint8Array, location: string): Uint8Array {
    const length = headerLength(bytes);
    if (bytes[0] !== FORMAT_MARKER || bytes.length < length + TAG_BYTES)
      throw new StorageError(
        'NOT_ENCRYPTED',
        `cannot decrypt ${location}: it is not encrypted. Nothing was changed. ${ENABLE_ENCRYPTION_ADVICE}`,
      );
    const header = bytes.subarray(0, length);
    const name = keyNameOf(bytes);
    const { keys } = this.#reloadKeys();
    const key = Object.hasOwn(keys, name) ? keys[name] : undefined;
    if (key === undefined)
      throw new StorageError(
        'UNKNOWN_KEY',
        `${location} was encrypted with key ${name}, but this program has only ${Object.keys(keys).join(', ')}. Add key ${name} to its keys. Nothing was changed`,
      );
    const salt = header.subarray(length - SALT_BYTES - COUNTER_BYTES, length - COUNTER_BYTES);
    const decipher = createDecipheriv('aes-256-gcm', this.#deriveKey(name, key, salt), nonceIn(header));
    decipher.setAAD(utf8.encode(location));
    decipher.setAuthTag(bytes.subarray(bytes.length - TAG_BYTES));
    const plain = decipher.update(bytes.subarray(length, bytes.length - TAG_BYTES));
    try {
      decipher.final();
    } catch (cause) {
      throw new StorageError(
        'WRONG_KEY',
        `${location} cannot be decrypted with key ${name}: a different key had that name, or the data was modified, or it belongs to another node. Nothing was changed`,
        { cause },
      );
    }
    return new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
  }

  #deriveKey(name: string, key: Uint8Array, salt: Uint8Array): Uint8Array {
    // The cache id includes the key itself, because a different key may be supplied under the same name.
    const id = `${name} ${key.toBase64()} ${salt.toBase64()}`;
    let derived = this.#derivedKeys.get(id);
    if (derived !== undefined) return derived;
    if (this.#derivedKeys.size >= MAX_CACHED_KEYS) this.#derivedKeys.clear();
    derived = new Uint8Array(hkdfSync('sha256', key, salt, 'synod', 32));
    this.#derivedKeys.set(id, derived);
    return derived;
  }
}

const ENABLE_ENCRYPTION_ADVICE =
  'To encrypt the data of a running cluster, replace its nodes one by one (docs/membership.md). With fewer than three voters, back up and restore instead';

const headerLength = (bytes: Uint8Array): number => 2 + (bytes[1] ?? 0) + SALT_BYTES + COUNTER_BYTES;

/** Returns true if the ciphertext holds an empty plaintext. */
export const isEmpty = (bytes: Uint8Array): boolean => bytes.length === headerLength(bytes) + TAG_BYTES;

export const keyNameOf = (bytes: Uint8Array): string => ascii.decode(bytes.subarray(2, 2 + (bytes[1] ?? 0)));

export const originOf = (bytes: Uint8Array): number => bytes[headerLength(bytes) - COUNTER_BYTES] ?? Origin.Unknown;

/** Returns the chunk that delimits records within a checkpoint (`key-rotation.ts`). It is no ciphertext, but begins like one, so that a node without encryption recognizes the data. */
export const separatorFor = (keyName: string): Uint8Array => Uint8Array.of(FORMAT_MARKER, keyName.length, ...utf8.encode(keyName));

export const isSeparator = (bytes: Uint8Array): boolean => bytes[0] === FORMAT_MARKER && bytes.length === 2 + (bytes[1] ?? 0);

/** Builds the AES-GCM nonce from the counter at the end of a ciphertext's header. */
const nonceIn = (header: Uint8Array): Uint8Array => {
  const nonce = new Uint8Array(NONCE_BYTES);
  nonce.set(header.subarray(header.length - COUNTER_BYTES), NONCE_BYTES - COUNTER_BYTES);
  return nonce;
};
