import type { Collection } from './collections/collection.js';
import type { PagedString } from './paged-string.js';
import type { Item } from './trie.js';

/** A key and its value, which is a string or a collection. */
export interface Entry extends Item {
  readonly value: string | Collection;
  /** The first of the two lanes of the fingerprint over key and value. */
  readonly a: number;
  readonly b: number;
  /** The expiry time in log time (ms); undefined if the key does not expire. */
  readonly deadline: number | undefined;
}

export interface StringEntry extends Entry {
  /** A plain or paged string. For both, `slice()` returns the whole string. */
  readonly value: string | PagedString;
}

/** Thrown when a command finds a key of the wrong type. The command must not have changed anything yet. */
export class WrongType extends Error {}
