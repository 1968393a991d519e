import { brandClass } from '../../duplicate-package-support.js';
import { readPage, writePages } from './entry-pages.js';

/** All that `{ ...entries }` copies. A value refuses symbol keys, so a migration cannot lose its entries in that way. */
const NOT_SPREADABLE = Symbol('of entries(), which { ...spread } does not copy. Modify and return the entries');

/**
 * Values by string keys, in insertion order: a `Map` whose `set` returns the value. Use it as the `initial` of `replicated` or `state`. A command
 * may change a value in place.
 */
export class Entries<Value> {
  static {
    brandClass(Entries, 'Entries');
  }

  readonly #map: Map<string, Value>;

  constructor(map = new Map<string, Value>()) {
    Reflect.set(this, NOT_SPREADABLE, true);
    this.#map = map;
  }

  get size(): number {
    return this.#map.size;
  }

  has(key: string): boolean {
    return this.#map.has(key);
  }

  get(key: string): Value | undefined {
    return this.#map.get(key);
  }

  /** Stores a value and returns it, so that a command can use it as its result. */
  set(key: string, value: Value): Value {
    this.#map.set(key, value);
    return value;
  }

  /** Deletes a key. Returns true if it existed. */
  delete(key: string): boolean {
    return this.#map.delete(key);
  }

  keys(): IterableIterator<string> {
    return this.#map.keys();
  }

  *[Symbol.iterator](): Generator<readonly [key: string, value: Value], void, undefined> {
    yield* this.#map;
  }

  /** Encodes the current entries as chunks, for the snapshot of a custom state machine. */
  pieces(): Iterable<Uint8Array> {
    return writePages(this);
  }

  /** Restores into this map the entries of one snapshot chunk that `pieces` produced. */
  add(chunk: Uint8Array): void {
    for (const [key, value] of readPage(chunk)) this.#map.set(key, value as Value);
  }
}

/** Creates a map of values by string keys, for use as the initial value of a replicated state. */
export const entries = <Value>(initial: Readonly<Record<string, Value>> = {}): Entries<Value> =>
  new Entries(new Map(Object.entries(initial)));
