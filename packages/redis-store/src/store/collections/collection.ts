/** The type of a collection, as the TYPE command reports it. */
export type CollectionType = 'string' | 'hash' | 'list' | 'set' | 'zset' | 'stream';

/**
 * A value other than a plain string. Collections are copy-on-write: only the owner may modify one in place. Any other writer takes a
 * `mutableCopy` first, because a frozen view or another key may share the collection and must not see the change.
 */
export interface Collection {
  readonly type: CollectionType;
  readonly owner: object;
  readonly size: number;
  /** Total bytes of all strings in the collection. */
  readonly bytes: number;
  /** The estimated memory of the collection's contents in bytes (`logical-size.ts`). */
  readonly logicalBytes: number;
  /** True if the key continues to exist when the collection is empty, as a stream does. Other keys are deleted with their last element. */
  readonly staysEmpty: boolean;
  /**
   * The first 32-bit half of the collection's 64-bit content hash; `b` is the second. Equal contents have equal hashes, which lets replicas
   * compare their states.
   */
  readonly a: number;
  readonly b: number;
  /** The encoding that Redis would use, as OBJECT ENCODING reports it. */
  readonly encoding: string;
  mutableCopy(owner: object): Collection;
}

/** The constructor of a collection type, such as `List`. A command passes it to the keyspace to say which type it expects a key to hold. */
export type CollectionClass<C extends Collection> = new (owner: object) => C;
