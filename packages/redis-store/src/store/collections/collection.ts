/** The type of a collection, as the TYPE command reports it. */
export type CollectionType = 'string' | 'hash' | 'list' | 'set' | 'zset' | 'stream';

/**
 * A value other than a plain string. Collections are copy-on-write: only the owner may modify one in place. Any other writer takes a
 * `successor` first, because a frozen view or another key may share the collection and must not see the change.
 */
export interface Collection {
  readonly type: CollectionType;
  readonly owner: object;
  /** Number of elements. */
  readonly size: number;
  /** Total bytes of all strings in the collection. */
  readonly bytes: number;
  /** True if the key continues to exist when the collection is empty. */
  readonly staysEmpty: boolean;
  /** The first of the two 32-bit lanes of the fingerprint. Equal contents have equal lanes. */
  readonly a: number;
  readonly b: number;
  /** The encoding that Redis would use, as OBJECT ENCODING reports it. */
  readonly encoding: string;
  successor(owner: object): Collection;
}

/** The class of a collection, with which a command states the type that it expects a key to hold. */
export type CollectionClass<C extends Collection> = new (owner: object) => C;
