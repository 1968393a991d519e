import { Entries } from '../values/entries.js';
import type { NormalizedEntries } from './normalized-entries.js';

/** A read-only `Entries` for queries, which passes each value through `wrap`. */
export class EntriesView<Value> extends Entries<Value> {
  /** The values already handed to the query, so that it gets the same object on every access. */
  readonly #wrapped = new Map<string, Value>();

  constructor(
    private readonly source: NormalizedEntries<Value>,
    private readonly wrap: (value: Value) => Value,
  ) {
    super();
  }

  override get size(): number {
    return this.source.size;
  }

  override has(key: string): boolean {
    return this.source.has(key);
  }

  override get(key: string): Value | undefined {
    const value = this.source.peek(key);
    if (typeof value !== 'object' || value === null) return value;
    let wrapped = this.#wrapped.get(key);
    if (wrapped === undefined) {
      wrapped = this.wrap(value);
      this.#wrapped.set(key, wrapped);
    }
    return wrapped;
  }

  override set(): never {
    throw new TypeError('a query cannot set an entry: only this replica would have it');
  }

  override delete(): never {
    throw new TypeError('a query cannot delete an entry: only this replica would lack it');
  }

  override keys(): IterableIterator<string> {
    return this.source.keys();
  }

  override *[Symbol.iterator](): Generator<readonly [key: string, value: Value], void, undefined> {
    for (const key of this.source.keys()) yield [key, this.get(key) as Value];
  }

  override pieces(): Iterable<Uint8Array> {
    return this.source.pieces();
  }
}
