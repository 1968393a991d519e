/** As TYPE names them. */
export type CollectionType = 'string' | 'hash' | 'list' | 'set' | 'zset' | 'stream';

/**
 * What a key holds that is more than a string. Whoever owns it may change it; a frozen view of the keys, or another key, that has it too must go on
 * seeing it as it is, so everybody else takes a successor first.
 */
export interface Collection {
  readonly type: CollectionType;
  readonly owner: object;
  /** Things in it. */
  readonly size: number;
  /** Of all texts in it. */
  readonly bytes: number;
  /** Whether a key holds it though nothing is in it. */
  readonly staysEmpty: boolean;
  /** The lanes of its fingerprint: the same wherever the same is in it. */
  readonly a: number;
  readonly b: number;
  /** How Redis would hold it, as OBJECT ENCODING has it. */
  readonly encoding: string;
  successor(owner: object): Collection;
}

/** The class of a collection: what a command expects a key to hold. */
export type Kind<C extends Collection> = new (owner: object) => C;
