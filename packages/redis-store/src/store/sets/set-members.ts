import type { Collection } from '../collections/collection.js';
import { HashFields } from '../hash-fields.js';
import { parseInteger } from '../integers.js';
import { type Page, smallCollectionPage } from '../trie.js';

/** Max size of a set of integers that Redis encodes as an `intset`. */
const MAX_INTSET_ENTRIES = 512;
const MAX_LISTPACK_ENTRIES = 128;

/** The value of a Redis set, stored as hash fields without values. */
export class SetMembers implements Collection {
  readonly type = 'set';
  readonly staysEmpty = false;

  constructor(
    readonly owner: object,
    private readonly fields = new HashFields(owner),
  ) {}

  get size(): number {
    return this.fields.size;
  }

  get a(): number {
    return this.fields.a;
  }

  get b(): number {
    return this.fields.b;
  }

  get bytes(): number {
    return this.fields.bytes;
  }

  get logicalBytes(): number {
    return this.fields.logicalBytes;
  }

  get encoding(): string {
    if (this.size <= MAX_INTSET_ENTRIES && this.all().every((member) => parseInteger(member) !== undefined)) return 'intset';
    return this.size <= MAX_LISTPACK_ENTRIES ? 'listpack' : 'hashtable';
  }

  has(member: string): boolean {
    return this.fields.get(member) !== undefined;
  }

  /** Adds a member. Returns true if it is new. */
  add(member: string): boolean {
    return !this.has(member) && this.fields.set(member, '');
  }

  /** Deletes a member. Returns true if it existed. */
  delete(member: string): boolean {
    return this.fields.delete(member);
  }

  /** Returns all members of the set, in an order that is the same at every replica. */
  all(): readonly string[] {
    return this.fields.all().map(({ key }) => key);
  }

  /** Returns the member at index `rank` in the order that `all` returns. */
  at(rank: number): string | undefined {
    return this.fields.at(rank)?.key;
  }

  /** Yields the set's members one at a time, in the same order as `all`, for callers that may stop early. */
  *items(): Generator<string> {
    for (const { key } of this.fields.items()) yield key;
  }

  *[Symbol.iterator](): Iterator<string> {
    for (const { key } of this.fields) yield key;
  }

  /**
   * Returns one page of members for SSCAN, from cursor `from` on. A set that Redis would encode compactly is normally returned whole
   * (`smallCollectionPage`), and a larger one is paged in a deterministic order (`ordered`).
   */
  page(from: number, count: number): Page<{ readonly key: string }> {
    return this.size <= MAX_LISTPACK_ENTRIES
      ? smallCollectionPage([...this.fields.all()], this.bytes, from)
      : this.fields.page(from, count);
  }

  mutableCopy(owner: object): SetMembers {
    return new SetMembers(owner, this.fields.mutableCopy(owner));
  }
}
