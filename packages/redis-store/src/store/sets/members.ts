import type { Collection } from '../collections/collection.js';
import { Fields } from '../fields.js';
import { parseInteger } from '../integers.js';
import { type Page, pageOfFew } from '../trie.js';

/** Up to so many integers Redis keeps as numbers. */
const MAX_INTEGERS = 512;
const MAX_COMPACT = 128;

/** What a set holds: names without values. */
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

  /** Whether it is new. */
  add(member: string): boolean {
    return !this.has(member) && this.fields.set(member, '');
  }

  /** Whether it was there. */
  delete(member: string): boolean {
    return this.fields.delete(member);
  }

  /** In an order that depends on the state alone. */
  all(): readonly string[] {
    return this.fields.all().map(({ key }) => key);
  }

  /** The member with this rank in the order of `all`. */
  at(rank: number): string | undefined {
    return this.fields.at(rank)?.key;
  }

  /** The same as `all`, for callers that may stop early. */
  *items(): Generator<string> {
    for (const { key } of this.fields.items()) yield key;
  }

  *[Symbol.iterator](): Iterator<string> {
    for (const { key } of this.fields) yield key;
  }

  /** As `ordered`; what Redis keeps in one piece comes as `pageOfFew`. */
  page(from: number, count: number): Page<{ readonly key: string }> {
    return this.size <= MAX_COMPACT ? pageOfFew([...this.fields.all()], this.bytes, from) : this.fields.page(from, count);
  }

  successor(owner: object): Members {
    return new Members(owner, this.fields.successor(owner));
  }
}
