import type { Collection } from './collections/collection.js';
import { Fingerprint } from './fingerprint.js';
import { sizeOfString } from './memory/logical-size.js';
import type { PagedString } from './paged-string.js';
import type { Item } from './trie.js';

/** A key and its value, which is a string or a collection. */
export interface Entry extends Item {
  readonly value: string | Collection;
  /**
   * The first 32-bit half of the 64-bit hash of key and value; `b` is the second. These hashes add up to the digest by which replicas are
   * compared.
   */
  readonly a: number;
  readonly b: number;
  /** The expiry time in log time (ms); undefined if the key does not expire. */
  readonly deadline: number | undefined;
}

/**
 * An entry whose large string value has not been read yet, and is still kept as the bytes of the command that wrote it. Decoding is
 * deferred because V8 maps new pages for every large string, which costs more than the rest of a write, and most replicas never read the
 * value. The content hash is computed on first use, too.
 */
export class UndecodedEntry implements Entry {
  readonly deadline = undefined;
  heapIndex = -1;
  readonly length: number;
  #value: Buffer | string;
  #fingerprint: Fingerprint | undefined;

  /** `position` is the total size in bytes of the large values that were written to the database before this one. */
  constructor(
    readonly key: string,
    readonly hash: number,
    bytes: Buffer,
    readonly position: number,
  ) {
    this.#value = bytes;
    this.length = bytes.length;
  }

  get logicalBytes(): number {
    return sizeOfString(this.key.length, this.length);
  }

  get a(): number {
    return this.#hashed().a;
  }

  get b(): number {
    return this.#hashed().b;
  }

  #hashed(): Fingerprint {
    if (this.#fingerprint !== undefined) return this.#fingerprint;
    const value = this.#value;
    this.#fingerprint = new Fingerprint().start(this.key);
    return typeof value === 'string' ? this.#fingerprint.feed(value) : this.#fingerprint.feedBytes(value, 0, value.length);
  }

  /** Decodes the value on first use, and releases the bytes. */
  get value(): string {
    if (typeof this.#value !== 'string') this.#value = this.#value.toString('latin1');
    return this.#value;
  }

  /** The key's large string value in its current form, without decoding it: raw bytes, or a string if it has been read before. */
  get stored(): Buffer | string {
    return this.#value;
  }
}

/** Returns true if the entry holds a plain string, without decoding it. */
export const holdsPlainString = (entry: Entry): boolean => entry instanceof UndecodedEntry || typeof entry.value === 'string';

export interface StringEntry extends Entry {
  /**
   * The string, either as a JavaScript string or split into copy-on-write pages (`PagedString`). For both, `slice()` returns the whole
   * string.
   */
  readonly value: string | PagedString;
}

/** Thrown when a command finds a key of the wrong type. The command must not have changed anything yet. */
export class WrongType extends Error {}
