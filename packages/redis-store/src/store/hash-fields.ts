import type { Collection } from './collections/collection.js';
import { avalanche, Fingerprint } from './fingerprint.js';
import { OVERHEAD_BYTES } from './memory/logical-size.js';
import { type Item, ordered, type Page, smallCollectionPage, Trie } from './trie.js';
import { chargeBytes, chargeReads, chargeWrite } from './work-counter.js';

/** A field of a hash. It is immutable: a write creates a new one. */
export interface Field extends Item {
  readonly value: string;
  /** The first 32-bit half of the 64-bit hash of the field's name and value; `b` is the second. */
  readonly a: number;
  readonly b: number;
}

/**
 * Max number of fields for which a Redis hash is kept as a list, so that clients display them in insertion order. Larger hashes use a trie,
 * ordered by the hashes of the field names.
 */
const MAX_LIST_FIELDS = 64;

const fingerprint = new Fingerprint();

const fieldOf = (key: string, value: string): Field => {
  const hash = avalanche(fingerprint.start(key).a);
  const { a, b } = fingerprint.feed(value);
  return { key, hash, value, a, b };
};

const indexOfField = (name: string, list: readonly Field[]): number => list.findIndex(({ key }) => key === name);

/** The value of a Redis hash: a map from field names to strings. */
export class HashFields implements Collection {
  readonly type = 'hash';
  readonly staysEmpty = false;
  #list: Field[] | undefined = [];
  #trie: Trie<Field> | undefined;
  /**
   * `a` and `b` are the two 32-bit halves of the content hash. Each is a sum over the fields, so equal sets of fields have equal hashes, in
   * any order.
   */
  a = 0;
  b = 0;
  bytes = 0;

  constructor(readonly owner: object) {}

  get size(): number {
    return this.#list?.length ?? this.#trie!.size;
  }

  get logicalBytes(): number {
    return this.bytes + OVERHEAD_BYTES.member * this.size;
  }

  get encoding(): string {
    return this.#list === undefined ? 'hashtable' : 'listpack';
  }

  get(name: string): string | undefined {
    chargeReads(1);
    chargeBytes(name.length);
    const list = this.#list;
    if (list === undefined) return this.#trie!.get(name, avalanche(fingerprint.start(name).a))?.value;
    const index = indexOfField(name, list);
    return index < 0 ? undefined : list[index]!.value;
  }

  /** Sets a field. Returns true if it is new. */
  set(name: string, value: string): boolean {
    const field = fieldOf(name, value);
    const previous = this.#put(field);
    this.#updateDigestAndSize(field, 1);
    if (previous !== undefined) this.#updateDigestAndSize(previous, -1);
    return previous === undefined;
  }

  /** Deletes a field. Returns true if it existed. */
  delete(name: string): boolean {
    const previous = this.#remove(name);
    if (previous !== undefined) this.#updateDigestAndSize(previous, -1);
    return previous !== undefined;
  }

  /** Returns all fields of the hash, in an order that is the same at every replica. */
  all(): readonly Field[] {
    chargeReads(this.size);
    return this.#list ?? [...this.#trie!.sorted()];
  }

  /** Returns the field at index `rank` in the order that `all` returns. */
  at(rank: number): Field | undefined {
    return this.#list === undefined ? this.#trie!.at(rank) : this.#list[rank];
  }

  /** Yields the hash's fields one at a time, in the same order as `all`, for callers that may stop early. */
  *items(): Generator<Field> {
    for (const field of this.#list ?? this.#trie!.sorted()) {
      chargeReads(1);
      yield field;
    }
  }

  /** Iterates over all fields, in any order. */
  [Symbol.iterator](): Iterator<Field> {
    return (this.#list ?? this.#trie!.freeze())[Symbol.iterator]();
  }

  /**
   * Returns one page of fields for HSCAN, from cursor `from` on. A large hash is paged in a deterministic order (`ordered`), and a small
   * one is normally returned whole (`smallCollectionPage`).
   */
  page(from: number, count: number): Page<Field> {
    const trie = this.#trie;
    const options = { bytesOf: ({ key, value }: Field) => key.length + value.length };
    return trie === undefined
      ? smallCollectionPage([...this.all()], this.bytes, from, options)
      : ordered((...page) => trie.page(...page), from, count, options);
  }

  mutableCopy(owner: object): HashFields {
    const fields = new HashFields(owner);
    fields.#list = this.#list?.slice();
    fields.#trie = this.#trie && new Trie(this.#trie);
    fields.a = this.a;
    fields.b = this.b;
    fields.bytes = this.bytes;
    return fields;
  }

  #put(field: Field): Field | undefined {
    if (this.#trie !== undefined) return this.#trie.set(field);
    const list = this.#list!;
    const index = indexOfField(field.key, list);
    if (index >= 0) {
      const previous = list[index];
      list[index] = field;
      return previous;
    }
    list.push(field);
    if (list.length > MAX_LIST_FIELDS) {
      this.#trie = new Trie();
      for (const each of list) this.#trie.set(each);
      this.#list = undefined;
    }
    return undefined;
  }

  #remove(name: string): Field | undefined {
    if (this.#list !== undefined) {
      const index = indexOfField(name, this.#list);
      return index < 0 ? undefined : this.#list.splice(index, 1)[0];
    }
    const trie = this.#trie!;
    const removed = trie.delete(name, avalanche(fingerprint.start(name).a));
    // Convert the hash from a trie back to a list once it is small. The choice must depend only on its size, so that a replica that
    // restored it from a snapshot uses the same representation.
    if (trie.size <= MAX_LIST_FIELDS) {
      this.#list = [...trie.sorted()];
      this.#trie = undefined;
    }
    return removed;
  }

  #updateDigestAndSize({ key, value, a, b }: Field, sign: 1 | -1): void {
    chargeWrite(key.length + value.length);
    this.bytes += sign * (key.length + value.length);
    this.a = (this.a + sign * avalanche(a)) | 0;
    this.b = (this.b + sign * avalanche(b)) | 0;
  }
}
