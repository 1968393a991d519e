import type { Collection } from './collections/collection.js';
import type { PagedString } from './paged-string.js';
import type { Item } from './trie.js';

/** A key and what it holds: a string, or a collection. */
export interface Entry extends Item {
  readonly value: string | Collection;
  /** The lanes of the fingerprint over key and value. */
  readonly a: number;
  readonly b: number;
  /** Log time, ms. */
  readonly deadline: number | undefined;
}

export interface StringEntry extends Entry {
  /** `slice()` is the whole text of either. */
  readonly value: string | PagedString;
}

/** A command met a key that holds something else than it is for. It must have changed nothing yet. */
export class WrongType extends Error {}
