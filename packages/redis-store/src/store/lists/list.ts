import type { Collection } from '../collections/collection.js';
import { CountedBTree } from '../collections/counted-b-tree.js';
import { avalanche, Fingerprint } from '../fingerprint.js';
import { OVERHEAD_BYTES } from '../memory/logical-size.js';
import { chargeWrite } from '../work-counter.js';

/**
 * Number of chars from each end of an element that are hashed with its neighbour, to make the list's content hash depend on order. The
 * limit spares a change from reading a long neighbour in full.
 */
const FINGERPRINT_EDGE_CHARS = 32;

/** Max number of items and bytes for which Redis keeps a list in a single listpack. */
const LISTPACK_LIMITS = { items: 128, bytes: 8 << 10 } as const;

const fingerprint = new Fingerprint();

/** The value of a Redis list: a sequence of strings. */
export class List implements Collection {
  readonly type = 'list';
  readonly staysEmpty = false;
  readonly #items: CountedBTree<string>;
  /**
   * `a` and `b` are the two 32-bit halves of the list's content hash. They sum the hashes of the elements and of adjacent pairs, so they
   * also reflect the order.
   */
  a = 0;
  b = 0;
  bytes = 0;

  constructor(
    readonly owner: object,
    items?: CountedBTree<string>,
  ) {
    this.#items = new CountedBTree(items);
  }

  get size(): number {
    return this.#items.size;
  }

  get logicalBytes(): number {
    return this.bytes + OVERHEAD_BYTES.element * this.size;
  }

  get encoding(): string {
    return this.size <= LISTPACK_LIMITS.items && this.bytes <= LISTPACK_LIMITS.bytes ? 'listpack' : 'quicklist';
  }

  at(index: number): string | undefined {
    return this.#items.at(index);
  }

  insert(index: number, text: string): void {
    const [before, after] = [this.at(index - 1), this.at(index)];
    this.#items.insert(index, text);
    this.#updateDigestAndSize(text, 1);
    this.#hashAdjacentPair(before, after, -1);
    this.#hashAdjacentPair(before, text, 1);
    this.#hashAdjacentPair(text, after, 1);
  }

  /** Removes and returns the element at `index`, which must exist. */
  remove(index: number): string {
    const text = this.#items.remove(index);
    const [before, after] = [this.at(index - 1), this.at(index)];
    this.#updateDigestAndSize(text, -1);
    this.#hashAdjacentPair(before, text, -1);
    this.#hashAdjacentPair(text, after, -1);
    this.#hashAdjacentPair(before, after, 1);
    return text;
  }

  replace(index: number, text: string): void {
    this.remove(index);
    this.insert(index, text);
  }

  items(from?: number, to?: number): Iterable<string> {
    return this.#items.items(from, to);
  }

  backwards(): Iterable<string> {
    return this.#items.backwards();
  }

  mutableCopy(owner: object): List {
    const list = new List(owner, this.#items);
    list.a = this.a;
    list.b = this.b;
    list.bytes = this.bytes;
    return list;
  }

  #updateDigestAndSize(text: string, sign: 1 | -1): void {
    const { a, b } = fingerprint.start(text);
    chargeWrite(text.length);
    this.bytes += sign * text.length;
    this.#add(a, b, sign);
  }

  /**
   * Adds the hash of two adjacent elements to the list's content hash, or subtracts it if `sign` is -1. Does nothing at an end of the list,
   * where one of the two is missing.
   */
  #hashAdjacentPair(one: string | undefined, other: string | undefined, sign: 1 | -1): void {
    if (one === undefined || other === undefined) return;
    const { a, b } = fingerprint.start(edgesOf(one)).feed(edgesOf(other));
    this.#add(a, b, sign);
  }

  #add(a: number, b: number, sign: 1 | -1): void {
    this.a = (this.a + sign * avalanche(a)) | 0;
    this.b = (this.b + sign * avalanche(b)) | 0;
  }
}

const edgesOf = (text: string): string =>
  text.length <= 2 * FINGERPRINT_EDGE_CHARS
    ? text
    : `${text.slice(0, FINGERPRINT_EDGE_CHARS)}${text.length}${text.slice(-FINGERPRINT_EDGE_CHARS)}`;
