import type { Collection } from '../collections/collection.js';
import { Fields } from '../fields.js';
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
    private readonly fields = new Fields(owner),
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

  /** Returns all members, in an order that depends only on the state. */
  all(): readonly string[] {
    return this.fields.all().map(({ key }) => key);
  }

  /** The member with this rank in the order of `all`. */
  at(rank: number): string | undefined {
    return this.fields.at(rank)?.key;
  }

  /** Like `all`, but lazy, for callers that may stop early. */
  *items(): Generator<string> {
    for (const { key } of this.fields.items()) yield key;
  }

  *[Symbol.iterator](): Iterator<string> {
    for (const { key } of this.fields) yield key;
  }

  /** Returns a page for SSCAN, using `smallCollectionPage` for a set that Redis would encode compactly, and `ordered` otherwise. */
  page(from: number, count: number): Page<{ readonly key: string }> {
    return this.size <= MAX_LISTPACK_ENTRIES
      ? smallCollectionPage([...this.fields.all()], this.bytes, from)
      : this.fields.page(from, count);
  }

  successor(owner: object): SetMembers {
    return new SetMembers(owner, this.fields.successor(owner));
  }
}
