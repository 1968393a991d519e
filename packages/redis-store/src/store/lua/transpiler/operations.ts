import { parseDigits } from '../../integers.js';
import { FORMAT_STEPS, isTie, numberText } from '../value-conversion.js';
import { bailOut, bailOutIf } from './bailout.js';
import type { Budget } from './budget.js';
import { Table, type Value } from './table.js';

/** The result of a function: a single value as it is, or any other number of values as an array. */
export type CallResult = Value | readonly Value[];

export const NOTHING: readonly Value[] = [];

/**
 * Returns `value` if JavaScript can format it as Lua would, and falls back to the interpreter for -0 and NaN. Lua's compiler confuses some
 * signed zeros, and NaN has a sign that JavaScript does not expose.
 */
export const checkFormattable = (value: number): number => (Number.isNaN(value) || Object.is(value, -0) ? bailOut() : value);

const SIGNIFICANT_DIGITS = 14;

/** Formats a number as Lua converts it to a string. */
export const formatNumber = (value: number, budget: Budget): string => {
  if (!(Number.isInteger(value) && Math.abs(value) < 10 ** SIGNIFICANT_DIGITS)) {
    budget.charge(FORMAT_STEPS);
    bailOutIf(isTie(value, SIGNIFICANT_DIGITS));
  }
  return numberText(checkFormattable(value), SIGNIFICANT_DIGITS);
};

/** Returns a function that coerces an operand or argument to a string, as Lua does where a string is required. */
export const textWith =
  (budget: Budget) =>
  (value: Value): string =>
    typeof value === 'string' ? value : typeof value === 'number' ? formatNumber(value, budget) : bailOut();

const DECIMAL = /^[ \t-\r]*[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d+)?[ \t-\r]*$/;
/**
 * Matches numeric strings that are hexadecimal, infinity or NaN. They are rare, so a transpiled script that converts one falls back to the
 * Lua interpreter.
 */
const UNCOMMON_NUMERAL = /^[ \t-\r]*[+-]?(0x|inf|nan)/i;

/** Max length of a numeric string. Longer ones are left to the interpreter. */
const MAX_NUMERAL_CHARS = 400;

/** Converts a value as Lua's `tonumber` does. */
export const numberOf = (value: Value, budget: Budget): number | undefined => {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return undefined;
  const plain = parseDigits(value);
  if (plain !== undefined) return plain;
  if (value.length > MAX_NUMERAL_CHARS) return bailOut();
  budget.charge(10 + (value.length >> 2));
  if (DECIMAL.test(value)) return Number(value);
  // Fall back to the interpreter for a string with a zero byte, because Lua's C parser stops reading there.
  bailOutIf(value.includes('\0'));
  return UNCOMMON_NUMERAL.test(value) ? bailOut() : undefined;
};

/**
 * Max length of a string used as a table key in a transpiled script; beyond it the script falls back to the interpreter. V8 hashes only the
 * length of longer strings, so such keys collide.
 */
const MAX_KEY_CHARS = 16_383;

/** Builds the runtime for transpiled scripts: Lua's operators, under the names that the translator emits. */
export const operationsWith = (budget: Budget, methods: Readonly<Record<string, Value>>) => {
  const number = (value: Value): number => numberOf(value, budget) ?? bailOut();
  const toText = textWith(budget);
  /** Prepares two numbers or two strings for comparison. Any other operands fall back to the interpreter. */
  const ordered = (one: Value, other: Value): readonly [number, number] => {
    if (typeof one === 'number' && typeof other === 'number') return [one, other];
    if (typeof one !== 'string' || typeof other !== 'string') return bailOut();
    budget.read(Math.min(one.length, other.length));
    return [one < other ? -1 : one === other ? 0 : 1, 0];
  };
  /**
   * Returns a table key unchanged, after charging the script's budget for it if it is a string, because every lookup reads a long key in
   * full.
   */
  const chargedKey = (key: Value): Value => {
    if (typeof key !== 'string') return key;
    budget.read(key.length);
    bailOutIf(key.length > MAX_KEY_CHARS);
    return key;
  };
  return {
    budget,
    Table,
    NOTHING,
    one: (callResult: CallResult): Value => (Array.isArray(callResult) ? callResult[0] : (callResult as Value)),
    many: (callResult: CallResult): readonly Value[] => (Array.isArray(callResult) ? budget.chargeCopy(callResult) : [callResult as Value]),
    copied: (values: readonly Value[]): readonly Value[] => budget.chargeCopy(values),
    add: (one: Value, other: Value): number =>
      typeof one === 'number' && typeof other === 'number' ? one + other : number(one) + number(other),
    subtract: (one: Value, other: Value): number =>
      typeof one === 'number' && typeof other === 'number' ? one - other : number(one) - number(other),
    multiply: (one: Value, other: Value): number => number(one) * number(other),
    divide: (one: Value, other: Value): number => number(one) / (number(other) || bailOut()),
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
    count: (value: Value): number => (typeof value === 'number' ? value : bailOut()),
    /**
     * Checks the start value of a numeric `for` loop. Lua subtracts the step and adds it again before the first iteration; if rounding
     * would change the value, the script falls back to the interpreter.
     */
    checkStart: (from: number, step: number): void => bailOutIf(!Object.is(from - step + step, from)),
    concatenate: (one: Value, other: Value): string => {
      const text = toText(one) + toText(other);
      budget.allocate(text.length);
      return text;
    },
    lengthOf: (value: Value): number => (typeof value === 'string' ? value.length : value instanceof Table ? value.length : bailOut()),
    get: (from: Value, key: Value): Value => {
      if (from instanceof Table) return from.get(chargedKey(key));
      return typeof from === 'string' && typeof key === 'string' && Object.hasOwn(methods, key) ? methods[key] : bailOut();
    },
    set: (table: Value, key: Value, value: Value): void => {
      budget.allocate(40);
      if (table instanceof Table) table.set(chargedKey(key), value);
      else bailOut();
    },
    make: (items: Value[]): Table => {
      budget.allocate(60 + 16 * items.length);
      return Table.of(items);
    },
    tableIn: (value: Value): Table => (value instanceof Table ? value : bailOut()),
    keysOf: (table: Table): readonly Value[] => table.keys(budget),
  };
};
