import { SHA1_STEPS, sha1 } from '../../script-cache.js';
import { bailOut, bailOutIf } from './bailout.js';
import type { Budget } from './budget.js';
import { decodeJson, encodeJson } from './json.js';
import { MsgpackDecoder } from './msgpack-decoder.js';
import { type CallResult, formatNumber, NOTHING, numberOf, textWith } from './operations.js';
import { stringLibrary } from './string-library.js';
import { type Callable, NULL, Table, type Value } from './table.js';

/**
 * Max number of values that a library function may return in a transpiled script. Beyond it the script falls back to the interpreter,
 * because some of Lua's own functions fail on that many.
 */
const MAX_VALUES = 7_000;

/** The globals of a transpiled script by name: functions, and libraries with their members. */
export type Library = Readonly<Record<string, Value | Readonly<Record<string, Value>>>>;

const table = (value: Value): Table => (value instanceof Table ? value : bailOut());
const integerArg = (value: Value, fallback: number): number => {
  if (value === undefined) return fallback;
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) return bailOut();
  // Fall back to the interpreter for a larger integer, because Lua's C library keeps only the low 32 bits.
  bailOutIf(value !== (value | 0));
  return value;
};
const number = (value: Value): number => (typeof value === 'number' ? value : bailOut());

/**
 * Returns `value`, or falls back to the Lua interpreter if it is NaN, because Lua's result then depends on the order of its comparisons.
 */
const notNaN = (value: number): number => (Number.isNaN(value) ? bailOut() : value);

// As in C, the first of two equal values wins. This matters for 0 and -0, which are formatted differently.
const larger = (one: number, other: number): number => {
  if (other > one) return other;
  return one;
};
const smaller = (one: number, other: number): number => {
  if (other < one) return other;
  return one;
};

const type = (value: Value): string => {
  if (value === undefined) return 'nil';
  if (value === NULL) return 'userdata';
  return value instanceof Table ? 'table' : typeof value;
};

const tostring = (value: Value, budget: Budget): string => {
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return formatNumber(value, budget);
  // Only the interpreter knows the address that `tostring` prints for a table.
  return value === undefined ? 'nil' : typeof value === 'boolean' ? String(value) : bailOut();
};

/**
 * Builds the standard library for transpiled scripts. A script that refers to any other global runs in the interpreter. `call` and `pcall`
 * execute store commands.
 */
export const libraryWith = (budget: Budget, call: Callable, pcall: Callable): Library => {
  const text = textWith(budget);
  const reserveValues = (count: number): void => {
    if (count > MAX_VALUES) bailOut();
    budget.allocate(16 * Math.max(0, count));
  };
  return {
    type: (...args) => (args.length === 0 ? bailOut() : type(args[0])),
    tostring: (...args) => (args.length === 0 ? bailOut() : tostring(args[0], budget)),
    tonumber: (...args) => (args.length === 1 ? numberOf(args[0], budget) : bailOut()),
    unpack: (from, first, last) => {
      const [start, end] = [integerArg(first, 1), last === undefined ? table(from).length : integerArg(last, 0)];
      reserveValues(end - start);
      const { items } = table(from);
      if (start >= 1 && end <= items.length) return items.slice(start - 1, Math.max(start - 1, end));
      return Array.from({ length: Math.max(0, end - start + 1) }, (_, i) => table(from).get(start + i));
    },
    select: (from, ...values) => {
      if (from === '#') return values.length;
      const first = integerArg(from, 0);
      return first >= 1 ? values.slice(first - 1) : bailOut();
    },
    next: (...args) => (args.length === 1 ? firstIn(table(args[0]), budget) : bailOut()),
    assert: (...values) => (values[0] === undefined || values[0] === false ? bailOut() : values),
    // Any error falls back to the interpreter, so `pcall` has nothing to catch.
    pcall: (work, ...args) => {
      const stack = budget.enterFunction(1, args.length);
      const callResult: CallResult = typeof work === 'function' ? work(...args) : bailOut();
      budget.stack = stack;
      return Array.isArray(callResult) ? [true, ...callResult] : [true, callResult as Value];
    },
    error: () => bailOut(),
    math: {
      floor: (value) => Math.floor(number(value)),
      ceil: (value) => Math.ceil(number(value)),
      abs: (value) => Math.abs(number(value)),
      max: (first, ...others) => notNaN(others.map(number).reduce(larger, number(first))),
      min: (first, ...others) => notNaN(others.map(number).reduce(smaller, number(first))),
      huge: Number.POSITIVE_INFINITY,
    },
    string: stringLibrary(budget),
    table: {
      insert: (...args) => {
        const [into, value] = args;
        if (args.length !== 2) bailOut();
        budget.allocate(16);
        table(into).set(table(into).length + 1, value);
        return NOTHING;
      },
      concat: (from: Value, delimiter: Value, ...more: readonly Value[]): string => {
        const { items } = more.length === 0 ? table(from) : bailOut();
        // Charge `table.concat` per item. If the table has holes that make its length ambiguous, reading `length` also falls back to the
        // Lua interpreter.
        budget.spendSteps(10 * table(from).length);
        const [parts, separator] = [items.map(text), delimiter === undefined ? '' : text(delimiter)];
        budget.allocate(parts.reduce((sum, part) => sum + part.length + separator.length, 0));
        return parts.join(separator);
      },
    },
    redis: {
      call,
      pcall,
      sha1hex: (...args) => {
        const given = args.length === 1 ? text(args[0]) : bailOut();
        budget.spendSteps(given.length >> 3);
        budget.charge(SHA1_STEPS);
        return sha1(given);
      },
      status_reply: (status) => replyOf('ok', typeof status === 'string' ? status : bailOut()),
      error_reply: (given) => {
        const error = typeof given === 'string' ? given.replace(/^-/, '') : bailOut();
        budget.charge(error.length >> 4);
        return replyOf('err', error.includes(' ') ? error : `ERR ${error}`);
      },
      log: () => NOTHING,
      replicate_commands: () => true,
      ...{ LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 },
    },
    cjson: {
      null: NULL,
      encode: (...args) => (args.length === 1 ? encodeJson(args[0], budget) : bailOut()),
      decode: (...args) => decodeJson(args.length === 1 && typeof args[0] === 'string' ? args[0] : bailOut(), budget),
    },
    cmsgpack: {
      unpack: (packed) => {
        const unpacker = new MsgpackDecoder(typeof packed === 'string' ? packed : bailOut(), bailOut, () => budget.charge(2));
        budget.spendSteps((packed as string).length >> 2);
        budget.allocate(8 * (packed as string).length);
        const values: Value[] = [];
        while (!unpacker.isAtEnd) values.push(unpacker.next());
        reserveValues(values.length);
        return values;
      },
    },
  };
};

const firstIn = (from: Table, budget: Budget): CallResult => {
  const [key] = from.keys(budget);
  return key === undefined ? undefined : [key, from.get(key)];
};

export const replyOf = (name: 'ok' | 'err', text: string): Table => {
  const reply = new Table();
  reply.set(name, text);
  return reply;
};
