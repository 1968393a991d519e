import { type EncodedData, encodeData } from '../values/data-chunks.js';
import { deepCopy, isSimple, NotPlainError, simpleCopy } from '../values/deep-copy.js';
import { Entries } from '../values/entries.js';
import { pagesOf } from '../values/entry-pages.js';

/** Max number of values that one iteration marks for copying. Copying more would take several times as long as the iteration itself. */
const MAX_COPIES_PER_ITERATION = 1000;

interface AccessedEntry<Value> {
  readonly key: string;
  readonly value: Value;
  readonly isNew: boolean;
}

/**
 * The implementation of `entries()` in formats up to 7. It tracks which values commands have accessed, and writes copy-on-write snapshots
 * while commands continue.
 */
export class NormalizedEntries<Value> extends Entries<Value> {
  readonly #map: Map<string, Value>;
  /** The snapshots being read. Held weakly, because a snapshot that is not read to the end is never closed. */
  #views: readonly WeakRef<EntriesSnapshot>[] = [];
  /** The values that commands accessed since the last `settle`, in order. Undefined until `track` is called. */
  #accessedEntry: AccessedEntry<Value>[] | undefined;

  constructor() {
    const map = new Map<string, Value>();
    super(map);
    this.#map = map;
  }

  override get(key: string): Value | undefined {
    this.#keep(key);
    const value = this.#map.get(key);
    if (typeof value === 'object') this.#accessedEntry?.push({ key, value, isNew: false });
    return value;
  }

  /** Stores a value and returns it, so that a command can use it as its result. */
  override set(key: string, value: Value): Value {
    this.#keep(key);
    this.#map.set(key, value);
    if (!isPrimitive(value)) this.#accessedEntry?.push({ key, value, isNew: true });
    return value;
  }

  /** Deletes a key. Returns true if it existed. */
  override delete(key: string): boolean {
    this.#keep(key);
    return this.#map.delete(key);
  }

  override *[Symbol.iterator](): Generator<readonly [key: string, value: Value], void, undefined> {
    let deepCopy = 0;
    for (const [key, value] of this.#map) {
      this.#keep(key);
      if (deepCopy++ < MAX_COPIES_PER_ITERATION && typeof value === 'object') this.#accessedEntry?.push({ key, value, isNew: false });
      yield [key, value];
    }
  }

  /** Returns a point-in-time snapshot of the entries, however late it is read. The returned iterable can be read only once. */
  override pieces(): Iterable<Uint8Array> {
    const entriesSnapshot = new EntriesSnapshot([...this.#map.keys()]);
    this.#views = [...this.#views.filter((each) => each.deref() !== undefined), new WeakRef(entriesSnapshot)];
    return this.#read(entriesSnapshot);
  }

  /** Starts tracking accesses. `settle` must then be called after every slot. */
  override track(): void {
    this.#accessedEntry ??= [];
  }

  /** The first value that commands stored since the last `settle` and that snapshots cannot preserve. */
  override get lost(): NotPlainError | undefined {
    for (const { key } of this.#accessedEntry ?? []) {
      const { lost } = deepCopy(this.#map.get(key));
      if (lost !== undefined) return new NotPlainError(`.get(${JSON.stringify(key)})${lost.found}`);
    }
    return undefined;
  }

  /** Gives each accessed key its own copy of its value, as a snapshot round trip would. Returns the same error as `lost`. */
  override settle(): NotPlainError | undefined {
    if (this.#accessedEntry === undefined || this.#accessedEntry.length === 0) return undefined;
    let lost: NotPlainError | undefined;
    for (const { key, value: touched, isNew } of this.#accessedEntry) {
      // The value is still the copy that was made here, and contains no other object.
      if (!isNew && isSimple(touched)) continue;
      const value = this.#map.get(key) as Value;
      const simple = simpleCopy(value);
      const own = simple === undefined && value !== undefined ? deepCopy(value) : { copy: simple, lost: undefined };
      if (own.lost !== undefined) lost ??= this.lost;
      if (own.copy !== undefined || own.lost !== undefined) this.#map.set(key, own.copy as Value);
    }
    this.#accessedEntry = [];
    return lost;
  }

  *#read(entriesSnapshot: EntriesSnapshot): Generator<Uint8Array, void, undefined> {
    try {
      yield* pagesOf(this.#encoded(entriesSnapshot));
    } finally {
      this.#views = this.#views.filter((each) => each.deref() !== entriesSnapshot);
    }
  }

  *#encoded({ keys, kept }: EntriesSnapshot): Generator<readonly [string, EncodedData], void, undefined> {
    for (const key of keys) yield [key, kept.get(key) ?? encodeData(this.#map.get(key))];
  }

  /** Saves the value of `key` for all open snapshots, because it may be about to change. */
  #keep(key: string): void {
    if (this.#views.length === 0 || !this.#map.has(key)) return;
    for (const each of this.#views) {
      const kept = each.deref()?.kept;
      if (kept !== undefined && !kept.has(key)) kept.set(key, ownOf(encodeData(this.#map.get(key))));
    }
  }
}

const isPrimitive = (value: unknown): boolean =>
  typeof value === 'object' ? value === null : typeof value !== 'function' && typeof value !== 'symbol';

/** Copies encoded bytes. The encoder returns views of large buffers, which would otherwise all stay in memory. */
const ownOf = (encodedData: EncodedData): EncodedData => encodedData.map((bytes) => bytes.slice()) as unknown as EncodedData;

/** A point-in-time snapshot of the entries: the keys, and the original values of keys that were accessed since. */
class EntriesSnapshot {
  readonly kept = new Map<string, EncodedData>();

  constructor(readonly keys: readonly string[]) {}
}
