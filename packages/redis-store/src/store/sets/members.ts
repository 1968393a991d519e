import type { Collection } from '../collections/collection.js';
import { Fields } from '../fields.js';
import { parseInteger } from '../integers.js';
import { type Page, pageOfFew } from '../trie.js';

/** Max size of a set of integers that Redis encodes as an `intset`. */
const MAX_INTEGERS = 512;
const MAX_COMPACT = 128;

/** The value of a Redis set, stored as hash fields without values. */
export class Members implements Collection {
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
    if (this.size <= MAX_INTEGERS && this.all().every((member) => parseInteger(member) !== undefined)) return 'intset';
    return this.size <= MAX_COMPACT ? 'listpack' : 'hashtable';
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

  /** Returns a page for SSCAN, using `pageOfFew` for a set that Redis would encode compactly, and `ordered` otherwise. */
  page(from: number, count: number): Page<{ readonly key: string }> {
    return this.size <= MAX_COMPACT ? pageOfFew([...this.fields.all()], this.bytes, from) : this.fields.page(from, count);
  }

  successor(owner: object): Members {
    return new Members(owner, this.fields.successor(owner));
  }
}
