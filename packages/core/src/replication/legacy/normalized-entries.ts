import { type EncodedData, encodeData } from '../values/compatible-data-encoding.js';
import { Entries } from '../values/entries.js';
import { pagesOf } from '../values/entry-pages.js';
import { withLegacyTypes } from '../values/legacy-types.js';
import { isSimple, NotPlainError, simpleCopy } from '../values/plain-data.js';
import { deepCopy } from './deep-copy.js';

/**
 * Max number of values that one iteration over the entries marks as accessed, so that they are copied after the slot. Copying more would
 * take several times as long as the iteration itself.
 */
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
  #snapshots: readonly WeakRef<EntriesSnapshot>[] = [];
  /**
   * The values that commands accessed in the current slot, in order, which `settle` copies afterwards. Undefined until `track` is called.
   */
  #accessed: AccessedEntry<Value>[] | undefined;

  constructor() {
    const map = new Map<string, Value>();
    super(map);
    this.#map = map;
  }

  override get(key: string): Value | undefined {
    this.#preserveForSnapshots(key);
    const value = this.#map.get(key);
    if (typeof value === 'object') this.#accessed?.push({ key, value, isNew: false });
    return value;
  }

  /** Returns a value that the caller will not change. */
  peek(key: string): Value | undefined {
    return this.#map.get(key);
  }

  override set(key: string, value: Value): Value {
    this.#preserveForSnapshots(key);
    this.#map.set(key, value);
    if (!isPrimitive(value)) this.#accessed?.push({ key, value, isNew: true });
    return value;
  }

  /** Deletes a key. Returns true if it existed. */
  override delete(key: string): boolean {
    this.#preserveForSnapshots(key);
    return this.#map.delete(key);
  }

  override *[Symbol.iterator](): Generator<readonly [key: string, value: Value], void, undefined> {
    let deepCopy = 0;
    for (const [key, value] of this.#map) {
      this.#preserveForSnapshots(key);
      if (deepCopy++ < MAX_COPIES_PER_ITERATION && typeof value === 'object') this.#accessed?.push({ key, value, isNew: false });
      yield [key, value];
    }
  }

  /** Returns a point-in-time snapshot of the entries, however late it is read. The returned iterable can be read only once. */
  #encode(key: string): EncodedData {
    return withLegacyTypes(() => encodeData(this.#map.get(key)));
  }

  override pieces(): Iterable<Uint8Array> {
    const entriesSnapshot = new EntriesSnapshot([...this.#map.keys()]);
    this.#snapshots = [...this.#snapshots.filter((each) => each.deref() !== undefined), new WeakRef(entriesSnapshot)];
    return this.#read(entriesSnapshot);
  }

  /**
   * Starts recording which values commands access. `settle` must then be called after every slot, to copy those values and clear the
   * record.
   */
  track(): void {
    this.#accessed ??= [];
  }

  /** An error for the first value accessed in the current slot that contains data which snapshots cannot preserve, if there is one. */
  get lost(): NotPlainError | undefined {
    for (const { key } of this.#accessed ?? []) {
      const { lost } = deepCopy(this.#map.get(key));
      if (lost !== undefined) return new NotPlainError(`.get(${JSON.stringify(key)})${lost.found}`);
    }
    return undefined;
  }

  /**
   * Replaces each value accessed in this slot with a copy, as restoring a snapshot would, so that no two keys share an object. Returns an
   * error if one contains data that snapshots cannot preserve.
   */
  settle(): NotPlainError | undefined {
    if (this.#accessed === undefined || this.#accessed.length === 0) return undefined;
    let lost: NotPlainError | undefined;
    for (const { key, value: touched, isNew } of this.#accessed) {
      // Skip copying a value that has no nested objects and that no command stored in this slot. It is still this map's private copy, and
      // cannot share an object with another key.
      if (!isNew && isSimple(touched)) continue;
      const value = this.#map.get(key) as Value;
      const simple = simpleCopy(value);
      const copied = simple === undefined && value !== undefined ? deepCopy(value) : { copy: simple, lost: undefined };
      if (copied.lost !== undefined) lost ??= this.lost;
      if (copied.copy !== undefined || copied.lost !== undefined) this.#map.set(key, copied.copy as Value);
    }
    this.#accessed = [];
    return lost;
  }

  *#read(entriesSnapshot: EntriesSnapshot): Generator<Uint8Array, void, undefined> {
    try {
      yield* pagesOf(this.#encoded(entriesSnapshot));
    } finally {
      this.#snapshots = this.#snapshots.filter((each) => each.deref() !== entriesSnapshot);
    }
  }

  *#encoded({ keys, originals }: EntriesSnapshot): Generator<readonly [string, EncodedData], void, undefined> {
    for (const key of keys) yield [key, originals.get(key) ?? this.#encode(key)];
  }

  /** Saves the value of `key` for all open snapshots, because it may be about to change. */
  #preserveForSnapshots(key: string): void {
    if (this.#snapshots.length === 0 || !this.#map.has(key)) return;
    for (const each of this.#snapshots) {
      const originals = each.deref()?.originals;
      if (originals !== undefined && !originals.has(key)) originals.set(key, copyOf(this.#encode(key)));
    }
  }
}

const isPrimitive = (value: unknown): boolean =>
  typeof value === 'object' ? value === null : typeof value !== 'function' && typeof value !== 'symbol';

/** Copies encoded bytes. The encoder returns views of large buffers, which would otherwise all stay in memory. */
const copyOf = (encodedData: EncodedData): EncodedData => encodedData.map((bytes) => bytes.slice()) as unknown as EncodedData;

/** A point-in-time snapshot of the entries: the keys, and the original values of keys that were accessed since. */
class EntriesSnapshot {
  readonly originals = new Map<string, EncodedData>();

  constructor(readonly keys: readonly string[]) {}
}
