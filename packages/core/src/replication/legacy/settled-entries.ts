import { copied, isSimple, NotPlainError, simpleCopy } from '../copied-data.js';
import { type Written, writtenData } from '../data-pieces.js';
import { Entries } from '../entries.js';
import { pagesOf } from '../entry-pages.js';

/** The most values that one iteration has copied. More of them would take several times as long as the iteration itself. */
const MOST_COPIED = 1000;

interface Touched<Value> {
  readonly key: string;
  readonly value: Value;
  readonly isNew: boolean;
}

/** `entries()` in formats up to 7. It notes which values commands have accessed, and its snapshot is written while commands continue. */
export class SettledEntries<Value> extends Entries<Value> {
  readonly #map: Map<string, Value>;
  /** Those that are being read. Weak, since one that nobody reads to its end is never told to be over. */
  #views: readonly WeakRef<View>[] = [];
  /** What commands have had in hand since `settle`, in order; undefined until somebody is to call that. */
  #touched: Touched<Value>[] | undefined;

  constructor() {
    const map = new Map<string, Value>();
    super(map);
    this.#map = map;
  }

  override get(key: string): Value | undefined {
    this.#keep(key);
    const value = this.#map.get(key);
    if (typeof value === 'object') this.#touched?.push({ key, value, isNew: false });
    return value;
  }

  /** Returns the value, so that a command can answer with it. */
  override set(key: string, value: Value): Value {
    this.#keep(key);
    this.#map.set(key, value);
    if (!isPrimitive(value)) this.#touched?.push({ key, value, isNew: true });
    return value;
  }

  /** Whether it was there. */
  override delete(key: string): boolean {
    this.#keep(key);
    return this.#map.delete(key);
  }

  override *[Symbol.iterator](): Generator<readonly [key: string, value: Value], void, undefined> {
    let copied = 0;
    for (const [key, value] of this.#map) {
      this.#keep(key);
      if (copied++ < MOST_COPIED && typeof value === 'object') this.#touched?.push({ key, value, isNew: false });
      yield [key, value];
    }
  }

  /** All of it as it is now, however late it is read. Each call of it can be read once. */
  override pieces(): Iterable<Uint8Array> {
    const view = new View([...this.#map.keys()]);
    this.#views = [...this.#views.filter((each) => each.deref() !== undefined), new WeakRef(view)];
    return this.#read(view);
  }

  /** From now on `settle` is called after each slot. */
  override track(): void {
    this.#touched ??= [];
  }

  /** The first thing that commands have put there since `settle`, and that no snapshot keeps. */
  override get lost(): NotPlainError | undefined {
    for (const { key } of this.#touched ?? []) {
      const { lost } = copied(this.#map.get(key));
      if (lost !== undefined) return new NotPlainError(`.get(${JSON.stringify(key)})${lost.found}`);
    }
    return undefined;
  }

  /** Gives each key that was touched a value of its own, as a snapshot would. Returns what `lost` would. */
  override settle(): NotPlainError | undefined {
    if (this.#touched === undefined || this.#touched.length === 0) return undefined;
    let lost: NotPlainError | undefined;
    for (const { key, value: touched, isNew } of this.#touched) {
      // It is still the object that was made here, and contains no other.
      if (!isNew && isSimple(touched)) continue;
      const value = this.#map.get(key) as Value;
      const simple = simpleCopy(value);
      const own = simple === undefined && value !== undefined ? copied(value) : { copy: simple, lost: undefined };
      if (own.lost !== undefined) lost ??= this.lost;
      if (own.copy !== undefined || own.lost !== undefined) this.#map.set(key, own.copy as Value);
    }
    this.#touched = [];
    return lost;
  }

  *#read(view: View): Generator<Uint8Array, void, undefined> {
    try {
      yield* pagesOf(this.#encoded(view));
    } finally {
      this.#views = this.#views.filter((each) => each.deref() !== view);
    }
  }

  *#encoded({ keys, kept }: View): Generator<readonly [string, Written], void, undefined> {
    for (const key of keys) yield [key, kept.get(key) ?? writtenData(this.#map.get(key))];
  }

  /** Somebody may change the value of this key. */
  #keep(key: string): void {
    if (this.#views.length === 0 || !this.#map.has(key)) return;
    for (const each of this.#views) {
      const kept = each.deref()?.kept;
      if (kept !== undefined && !kept.has(key)) kept.set(key, ownOf(writtenData(this.#map.get(key))));
    }
  }
}

const isPrimitive = (value: unknown): boolean =>
  typeof value === 'object' ? value === null : typeof value !== 'function' && typeof value !== 'symbol';

/** An encoder gives views of large buffers, of which each would be held. */
const ownOf = (written: Written): Written => written.map((bytes) => bytes.slice()) as unknown as Written;

/** The entries as they were at one moment: the keys, and the values of those that were touched since. */
class View {
  readonly kept = new Map<string, Written>();

  constructor(readonly keys: readonly string[]) {}
}
