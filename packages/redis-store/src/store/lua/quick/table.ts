import type { Budget } from './budget.js';
import { inOrder } from './order.js';
import { declineIf, unsure } from './unsure.js';

/** What scripts call: it returns one value as it is, and others as an array. */
export type Callable = (...args: Value[]) => Value | readonly Value[];

/** `cjson.null`. */
export const NULL = Symbol('null');

/** A value of Lua. `nil` is undefined. */
export type Value = undefined | boolean | number | string | Table | Callable | typeof NULL;

/** A table of Lua. It tells its length and order only where they do not depend on what Lua's memory went through. */
export class Table {
  #fields: Map<Value, Value> | undefined;
  /** Fields whose key counts something: Lua may take them for items. */
  #strays = 0;
  /** There was nil among the items. */
  #hasGaps = false;
  /** Nil was given to a key, for which Lua makes room, or leaves it. */
  #hasRoom = false;

  /** `items`: the values of 1, 2 and so on, which it keeps. `madeFor`: so many fields. */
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

  /** Behind the last item, also if that was nil: as a constructor does. */
  push(value: Value): void {
    this.items.push(value);
    this.#hasGaps ||= value === undefined;
  }

  /** What `#` says. */
  get length(): number {
    if (this.#hasGaps || this.#strays > 0) unsure();
    return this.items.length;
  }

  /** What is no item, as it came. */
  get fields(): Iterable<readonly [key: Value, value: Value]> {
    return this.#fields ?? [];
  }

  /** All keys, as `next` goes through them. */
  keys(budget: Budget): readonly Value[] {
    const { items } = this;
    // The order of names is worked out each time, in as many places as the table was made for.
    budget.spend(items.length + this.madeFor + 50 * (this.#fields?.size ?? 0));
    const names = this.#fields === undefined ? [] : [...this.#fields.keys()];
    if (this.#hasGaps || (names.length > 0 && items.length > 0) || (this.#hasRoom && names.length + items.length > 1)) unsure();
    // Items may have gone to the slots that were reserved for fields, where their order depends on their hashes.
    declineIf(items.length > 1 && this.madeFor > 0);
    if (names.length < 2) return names.length > 0 ? names : items.map((_, i) => i + 1);
    return names.every((name) => typeof name === 'string') ? inOrder(names, this.madeFor) : unsure();
  }

  #setItem(key: number, value: Value): void {
    const { items } = this;
    if (key > items.length) {
      if (this.#strays > 0) unsure();
      if (value === undefined) this.#hasRoom = true;
      else items.push(value);
    } else if (value !== undefined || key < items.length) {
      items[key - 1] = value;
      this.#hasGaps ||= value === undefined;
    } else items.pop();
  }

  #setField(key: Value, value: Value): void {
    if (key === undefined || Number.isNaN(key)) unsure();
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
