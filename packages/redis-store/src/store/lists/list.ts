import type { Collection } from '../collections/collection.js';
import { Sequence } from '../collections/sequence.js';
import { Fingerprint, mixed } from '../fingerprint.js';
import { chargeWrite } from '../work.js';

/** Chars at each end by which the fingerprint knows what stands beside a text: a long neighbour must not be read at each change. */
const GLANCE = 32;

/** Up to so many items, and bytes, Redis keeps in one piece. */
const COMPACT = { items: 128, bytes: 8 << 10 } as const;

const fingerprint = new Fingerprint();

/** What a list holds, in its order. */
export class List implements Collection {
  readonly type = 'list';
  readonly staysEmpty = false;
  readonly #items: Sequence<string>;
  /** Sums over the texts, and over what stands side by side: so they tell the order too. */
  a = 0;
  b = 0;
  bytes = 0;

  constructor(
    readonly owner: object,
    items?: Sequence<string>,
  ) {
    this.#items = new Sequence(items);
  }

  get size(): number {
    return this.#items.size;
  }

  get encoding(): string {
    return this.size <= COMPACT.items && this.bytes <= COMPACT.bytes ? 'listpack' : 'quicklist';
  }

  /** Undefined if there is no such place. */
  at(index: number): string | undefined {
    return this.#items.at(index);
  }

  insert(index: number, text: string): void {
    const [before, behind] = [this.at(index - 1), this.at(index)];
    this.#items.insert(index, text);
    this.#count(text, 1);
    this.#link(before, behind, -1);
    this.#link(before, text, 1);
    this.#link(text, behind, 1);
  }

  /** Returns what was there; there must be something. */
  remove(index: number): string {
    const text = this.#items.remove(index);
    const [before, behind] = [this.at(index - 1), this.at(index)];
    this.#count(text, -1);
    this.#link(before, text, -1);
    this.#link(text, behind, -1);
    this.#link(before, behind, 1);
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

  successor(owner: object): List {
    const list = new List(owner, this.#items);
    list.a = this.a;
    list.b = this.b;
    list.bytes = this.bytes;
    return list;
  }

  #count(text: string, sign: 1 | -1): void {
    const { a, b } = fingerprint.start(text);
    chargeWrite(text.length);
    this.bytes += sign * text.length;
    this.#add(a, b, sign);
  }

  /** Nothing stands beside an end. */
  #link(one: string | undefined, other: string | undefined, sign: 1 | -1): void {
    if (one === undefined || other === undefined) return;
    const { a, b } = fingerprint.start(glance(one)).feed(glance(other));
    this.#add(a, b, sign);
  }

  #add(a: number, b: number, sign: 1 | -1): void {
    this.a = (this.a + sign * mixed(a)) | 0;
    this.b = (this.b + sign * mixed(b)) | 0;
  }
}

const glance = (text: string): string =>
  text.length <= 2 * GLANCE ? text : `${text.slice(0, GLANCE)}${text.length}${text.slice(-GLANCE)}`;
