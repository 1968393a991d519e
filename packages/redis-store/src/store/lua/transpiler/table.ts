import { bailOut, bailOutIf } from './bailout.js';
import type { Budget } from './budget.js';
import { inIterationOrder } from './iteration-order.js';

/** A function that scripts can call. It returns a single value as it is, and any other number of values as an array. */
export type Callable = (...args: Value[]) => Value | readonly Value[];

/** The value of Lua's `cjson.null` in a transpiled script: JSON's null, as distinct from nil. */
export const NULL = Symbol('null');

/** A Lua value in a transpiled script. `nil` is undefined. */
export type Value = undefined | boolean | number | string | Table | Callable | typeof NULL;

/**
 * A Lua table in a transpiled script. Its length and key order are available only where they do not depend on the table's history in Lua's
 * memory; otherwise the script falls back to the interpreter.
 */
export class Table {
  #fields: Map<Value, Value> | undefined;
  /**
   * Number of entries that have a positive integer key but are stored outside `items`. Lua might treat them as part of the table's array.
   */
  #integerKeyFields = 0;
  /**
   * True if any array item has ever been nil. Lua's results then depend on the table's layout in memory, so iterating over it falls back to
   * the interpreter.
   */
  #hasGaps = false;
  /**
   * True if nil was ever assigned to a key. Lua allocates or keeps a hash slot for such a key, which can change the iteration order of the
   * others.
   */
  #hasNilSlot = false;

  /**
   * Creates a Lua table. `items` holds the values at keys 1, 2 and so on, and is not copied. `preallocated` is the number of hash fields
   * that Lua would reserve, which affects iteration order.
   */
  constructor(
    readonly items: Value[] = [],
    private readonly preallocated = 0,
  ) {}

  static of(items: Value[]): Table {
    const table = new Table(items);
    table.#hasGaps = items.includes(undefined);
    return table;
  }

  get(key: Value): Value {
    if (typeof key === 'number') {
      const item = this.items[key - 1];
      if (item !== undefined) return item;
    }
    return this.#fields?.get(key);
  }

  set(key: Value, value: Value): void {
    if (typeof key === 'number' && key > 0 && key <= this.items.length + 1 && Number.isInteger(key)) this.#setItem(key, value);
    else this.#setField(key, value);
  }

  /** Appends a value to the table's array part, even after a nil, as a Lua table constructor such as `{1, nil, 3}` does. */
  push(value: Value): void {
    this.items.push(value);
    this.#hasGaps ||= value === undefined;
  }

  /** The result of Lua's `#` operator. */
  get length(): number {
    if (this.#hasGaps || this.#integerKeyFields > 0) bailOut();
    return this.items.length;
  }

  /** The entries that are not array items, in insertion order. */
  get fields(): Iterable<readonly [key: Value, value: Value]> {
    return this.#fields ?? [];
  }

  /** Returns all keys, in the order of Lua's `next`. */
  keys(budget: Budget): readonly Value[] {
    const { items } = this;
    // Charge the script for simulating Lua's key order. Every call repeats that work, and its cost grows with the table's items, fields and
    // preallocated hash slots.
    budget.spendSteps(items.length + this.preallocated + 50 * (this.#fields?.size ?? 0));
    const names = this.#fields === undefined ? [] : [...this.#fields.keys()];
    if (this.#hasGaps || (names.length > 0 && items.length > 0) || (this.#hasNilSlot && names.length + items.length > 1)) bailOut();
    // Fall back if Lua may have put array items in hash slots preallocated for fields, where their order depends on their hashes.
    bailOutIf(items.length > 1 && this.preallocated > 0);
    if (names.length < 2) return names.length > 0 ? names : items.map((_, i) => i + 1);
    return names.every((name) => typeof name === 'string') ? inIterationOrder(names, this.preallocated) : bailOut();
  }

  #setItem(key: number, value: Value): void {
    const { items } = this;
    if (key > items.length) {
      if (this.#integerKeyFields > 0) bailOut();
      if (value === undefined) this.#hasNilSlot = true;
      else items.push(value);
    } else if (value !== undefined || key < items.length) {
      items[key - 1] = value;
      this.#hasGaps ||= value === undefined;
    } else items.pop();
  }

  #setField(key: Value, value: Value): void {
    if (key === undefined || Number.isNaN(key)) bailOut();
    if (value === undefined) {
      this.#hasNilSlot = true;
      if (this.#fields?.delete(key) && this.#isArrayKey(key)) this.#integerKeyFields--;
      return;
    }
    this.#fields ??= new Map();
    if (this.#isArrayKey(key) && !this.#fields.has(key)) this.#integerKeyFields++;
    this.#fields.set(key, value);
  }

  #isArrayKey(key: Value): boolean {
    return typeof key === 'number' && key > 0 && Number.isInteger(key);
  }
}
