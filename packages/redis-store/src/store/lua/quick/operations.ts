import { parseDigits } from '../../integers.js';
import { FORMAT_STEPS, isTie, numberText } from '../values.js';
import type { Budget } from './budget.js';
import { Table, type Value } from './table.js';
import { declineIf, unsure } from './unsure.js';

/** What a function has returned: one value as it is, others in an array. */
export type Returned = Value | readonly Value[];

/** A function returned nothing. */
export const NOTHING: readonly Value[] = [];

/** Lua's compiler takes some zeros with a sign for others, and NaN has a sign that JavaScript does not show. */
export const writable = (value: number): number => (Number.isNaN(value) || Object.is(value, -0) ? unsure() : value);

const DIGITS = 14;

/** A number as Lua writes it into a text. */
export const written = (value: number, budget: Budget): string => {
  if (!(Number.isInteger(value) && Math.abs(value) < 10 ** DIGITS)) {
    budget.charge(FORMAT_STEPS);
    declineIf(isTie(value, DIGITS));
  }
  return numberText(writable(value), DIGITS);
};

/** Converts an operand or an argument that must be a string. */
export const textWith =
  (budget: Budget) =>
  (value: Value): string =>
    typeof value === 'string' ? value : typeof value === 'number' ? written(value, budget) : unsure();

const DECIMAL = /^[ \t-\r]*[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d+)?[ \t-\r]*$/;
/** Hexadecimal ones and the like, which few have. */
const ODD = /^[ \t-\r]*[+-]?(0x|inf|nan)/i;

/** Longer ones are Lua's to read. */
const MAX_DIGITS = 400;

/** What `tonumber` makes of it. */
export const numberOf = (value: Value, budget: Budget): number | undefined => {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return undefined;
  const plain = parseDigits(value);
  if (plain !== undefined) return plain;
  if (value.length > MAX_DIGITS) return unsure();
  budget.charge(10 + (value.length >> 2));
  if (DECIMAL.test(value)) return Number(value);
  // C stops reading at a zero byte.
  declineIf(value.includes('\0'));
  return ODD.test(value) ? unsure() : undefined;
};

/** V8 hashes only the length of longer strings, so such keys all collide. */
const MAX_KEY_CHARS = 16_383;

/** What Lua's operators do, by the names that the translator gives them. */
export const operationsWith = (budget: Budget, methods: Readonly<Record<string, Value>>) => {
  const number = (value: Value): number => numberOf(value, budget) ?? unsure();
  const concatenated = textWith(budget);
  /** Two of the same kind: whatever else Lua compares, or not, is its own affair. */
  const ordered = (one: Value, other: Value): readonly [number, number] => {
    if (typeof one === 'number' && typeof other === 'number') return [one, other];
    if (typeof one !== 'string' || typeof other !== 'string') return unsure();
    budget.read(Math.min(one.length, other.length));
    return [one < other ? -1 : one === other ? 0 : 1, 0];
  };
  /** A long name is read to the end wherever it is looked up. */
  const named = (key: Value): Value => {
    if (typeof key !== 'string') return key;
    budget.read(key.length);
    declineIf(key.length > MAX_KEY_CHARS);
    return key;
  };
  return {
    budget,
    Table,
    NOTHING,
    one: (returned: Returned): Value => (Array.isArray(returned) ? returned[0] : (returned as Value)),
    many: (returned: Returned): readonly Value[] => (Array.isArray(returned) ? budget.copied(returned) : [returned as Value]),
    copied: (values: readonly Value[]): readonly Value[] => budget.copied(values),
    add: (one: Value, other: Value): number =>
      typeof one === 'number' && typeof other === 'number' ? one + other : number(one) + number(other),
    subtract: (one: Value, other: Value): number =>
      typeof one === 'number' && typeof other === 'number' ? one - other : number(one) - number(other),
    multiply: (one: Value, other: Value): number => number(one) * number(other),
    divide: (one: Value, other: Value): number => number(one) / (number(other) || unsure()),
    modulo: (one: Value, other: Value): number => {
      const [a, b] = [number(one), number(other)];
      return a - Math.floor(a / b) * b;
    },
    negate: (value: Value): number => -number(value),
    isSame: (one: Value, other: Value): boolean => {
      if (typeof one === 'string' && typeof other === 'string' && one.length === other.length) budget.read(one.length);
      return one === other;
    },
    isTrue: (value: Value): boolean => value !== undefined && value !== false,
    isLess: (one: Value, other: Value): boolean => {
      const [a, b] = ordered(one, other);
      return a < b;
    },
    isAtMost: (one: Value, other: Value): boolean => {
      const [a, b] = ordered(one, other);
      return a <= b;
    },
    isMore: (one: Value, other: Value): boolean => {
      const [a, b] = ordered(one, other);
      return a > b;
    },
    isAtLeast: (one: Value, other: Value): boolean => {
      const [a, b] = ordered(one, other);
      return a >= b;
    },
    /** For `for`. */
    count: (value: Value): number => (typeof value === 'number' ? value : unsure()),
    /** Lua subtracts the step before the first iteration and adds it again, which may round. */
    checkStart: (from: number, step: number): void => declineIf(!Object.is(from - step + step, from)),
    concatenate: (one: Value, other: Value): string => {
      const text = concatenated(one) + concatenated(other);
      budget.take(text.length);
      return text;
    },
    lengthOf: (value: Value): number => (typeof value === 'string' ? value.length : value instanceof Table ? value.length : unsure()),
    get: (from: Value, key: Value): Value => {
      if (from instanceof Table) return from.get(named(key));
      return typeof from === 'string' && typeof key === 'string' && Object.hasOwn(methods, key) ? methods[key] : unsure();
    },
    set: (table: Value, key: Value, value: Value): void => {
      budget.take(40);
      if (table instanceof Table) table.set(named(key), value);
      else unsure();
    },
    make: (items: Value[]): Table => {
      budget.take(60 + 16 * items.length);
      return Table.of(items);
    },
    tableIn: (value: Value): Table => (value instanceof Table ? value : unsure()),
    keysOf: (table: Table): readonly Value[] => table.keys(budget),
  };
};
