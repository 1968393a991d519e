import { bailOut, declineIf } from './bailout.js';
import type { Budget } from './budget.js';
import { inIterationOrder } from './iteration-order.js';

/** A function that scripts can call. It returns a single value as it is, and any other number of values as an array. */
export type Callable = (...args: Value[]) => Value | readonly Value[];

/** `cjson.null`. */
export const NULL = Symbol('null');

/** A Lua value in a transpiled script. `nil` is undefined. */
export type Value = undefined | boolean | number | string | Table | Callable | typeof NULL;

/**
 * A Lua table in a transpiled script. Its length and key order are available only where they do not depend on the table's history in Lua's
 * memory; otherwise the script falls back to the interpreter.
 */
export class Table {
  #fields: Map<Value, Value> | undefined;
  /** Number of fields with a positive integer key, which Lua might treat as array items. */
  #strays = 0;
  /** True if any array item has been nil. */
  #hasGaps = false;
  /** True if nil was assigned to a key, for which Lua allocates or keeps a slot. */
  #hasRoom = false;

  /** `items` holds the values at keys 1, 2 and so on, and is not copied. `madeFor` is the number of fields that Lua would preallocate. */
  constructor(
    readonly items: Value[] = [],
    private readonly madeFor = 0,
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

  /** Appends after the last item, even if that was nil, as a table constructor does. */
  push(value: Value): void {
    this.items.push(value);
    this.#hasGaps ||= value === undefined;
  }

  /** The result of Lua's `#` operator. */
  get length(): number {
    if (this.#hasGaps || this.#strays > 0) bailOut();
    return this.items.length;
  }

  /** The entries that are not array items, in insertion order. */
  get fields(): Iterable<readonly [key: Value, value: Value]> {
    return this.#fields ?? [];
  }

  /** Returns all keys, in the order of Lua's `next`. */
  keys(budget: Budget): readonly Value[] {
    const { items } = this;
    // The order of the fields is recomputed on each call, using as many slots as the table was preallocated with.
    budget.spend(items.length + this.madeFor + 50 * (this.#fields?.size ?? 0));
    const names = this.#fields === undefined ? [] : [...this.#fields.keys()];
    if (this.#hasGaps || (names.length > 0 && items.length > 0) || (this.#hasRoom && names.length + items.length > 1)) bailOut();
    // Items may have gone to the slots that were reserved for fields, where their order depends on their hashes.
    declineIf(items.length > 1 && this.madeFor > 0);
    if (names.length < 2) return names.length > 0 ? names : items.map((_, i) => i + 1);
    return names.every((name) => typeof name === 'string') ? inIterationOrder(names, this.madeFor) : bailOut();
  }

  #setItem(key: number, value: Value): void {
    const { items } = this;
    if (key > items.length) {
      if (this.#strays > 0) bailOut();
      if (value === undefined) this.#hasRoom = true;
      else items.push(value);
    } else if (value !== undefined || key < items.length) {
      items[key - 1] = value;
      this.#hasGaps ||= value === undefined;
    } else items.pop();
  }

  #setField(key: Value, value: Value): void {
    if (key === undefined || Number.isNaN(key)) bailOut();
    if (value === undefined) {
      this.#hasRoom = true;
      if (this.#fields?.delete(key) && this.#isStray(key)) this.#strays--;
      return;
    }
    this.#fields ??= new Map();
    if (this.#isStray(key) && !this.#fields.has(key)) this.#strays++;
    this.#fields.set(key, value);
  }

  #isStray(key: Value): boolean {
    return typeof key === 'number' && key > 0 && Number.isInteger(key);
  }
}
