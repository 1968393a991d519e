import { decodeEscapes, quoteString } from '../json.js';
import { bailOut } from './bailout.js';
import type { Budget } from './budget.js';
import { formatNumber } from './operations.js';
import { NULL, Table, type Value } from './table.js';

/** Max nesting depth of JSON. Deeper values fall back to the interpreter. */
const MAX_DEPTH = 100;

/** `cjson.decode` for transpiled scripts. */
export const decodeJson = (json: string, budget: Budget): Value => {
  budget.spendSteps(json.length >> 3);
  budget.allocate(4 * json.length);
  budget.charge(json.length >> 1);
  try {
    return valueFrom(JSON.parse(decodeEscapes(json, budget.charge)), 0);
  } catch (error) {
    // Invalid JSON falls back to the interpreter, which reports the error.
    if (error instanceof SyntaxError) return bailOut();
    throw error;
  }
};

const valueFrom = (value: unknown, depth: number): Value => {
  if (value === null) return NULL;
  if (typeof value !== 'object') return value as string | number | boolean;
  if (depth === MAX_DEPTH) bailOut();
  if (Array.isArray(value)) return new Table(value.map((each) => valueFrom(each, depth + 1)));
  const entries = Object.entries(value);
  const table = new Table([], entries.length);
  for (const [name, each] of entries) table.set(name, valueFrom(each, depth + 1));
  return table;
};

/** `cjson.encode` for transpiled scripts. */
export const encodeJson = (value: Value, budget: Budget, depth = 0): string => {
  budget.spendSteps(10);
  if (typeof value === 'string') {
    const json = quoteString(value, budget.charge);
    budget.allocate(json.length);
    return json;
  }
  if (typeof value === 'number') return Number.isFinite(value) ? formatNumber(value, budget) : bailOut();
  if (typeof value === 'boolean') return String(value);
  if (value === undefined || value === NULL) return 'null';
  if (!(value instanceof Table) || depth === MAX_DEPTH) return bailOut();
  const keys = value.keys(budget);
  const joined = (parts: readonly string[]): string => {
    const json = parts.join(',');
    budget.charge(json.length >> 6);
    return json;
  };
  if (value.items.length > 0) return `[${joined(value.items.map((each) => encodeJson(each, budget, depth + 1)))}]`;
  const fields = keys.map((key) => {
    const name = typeof key === 'string' ? key : bailOut();
    return `${encodeJson(name, budget)}:${encodeJson(value.get(key), budget, depth + 1)}`;
  });
  return `{${joined(fields)}}`;
};
