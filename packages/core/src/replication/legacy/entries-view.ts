import { Entries } from '../values/entries.js';

/** A read-only `Entries` for queries, which passes each value through `show`. */
export class EntriesView<Value> extends Entries<Value> {
  /** The values already handed to the query, so that it gets the same object on every access. */
  readonly #given = new Map<string, Value>();

  constructor(
    private readonly all: Entries<Value>,
    private readonly show: (value: Value) => Value,
  ) {
    super();
  }

  override get size(): number {
    return this.all.size;
  }

  override has(key: string): boolean {
    return this.all.has(key);
  }

  override get(key: string): Value | undefined {
    const value = this.all.peek(key);
    if (typeof value !== 'object' || value === null) return value;
    let given = this.#given.get(key);
    if (given === undefined) {
      given = this.show(value);
      this.#given.set(key, given);
    }
    return given;
  }

  override set(): never {
    throw new TypeError('a query cannot set an entry: only this replica would have it');
  }

  override delete(): never {
    throw new TypeError('a query cannot delete an entry: only this replica would lack it');
  }

  override keys(): IterableIterator<string> {
    return this.all.keys();
  }

  override *[Symbol.iterator](): Generator<readonly [key: string, value: Value], void, undefined> {
    for (const key of this.all.keys()) yield [key, this.get(key) as Value];
  }

  override pieces(): Iterable<Uint8Array> {
    return this.all.pieces();
  }
}
