import type { Invocation } from '../history-format.js';
import { type Model, type Step, unknownInvocation } from '../model.js';

/** A Redis string command. Keys and values have one character per byte, so that APPEND returns the same length as in Redis. */
export type KeyValueCommand =
  | { readonly op: 'GET'; readonly key: string }
  | { readonly op: 'SET'; readonly key: string; readonly arg: string }
  | { readonly op: 'INCR'; readonly key: string }
  | { readonly op: 'APPEND'; readonly key: string; readonly arg: string }
  /** The Redis commands DEL and MGET take several keys, which `arg` lists. */
  | { readonly op: 'DEL'; readonly arg: readonly string[] }
  | { readonly op: 'MGET'; readonly arg: readonly string[] }
  /** `arg` holds key-value pairs. If a key appears twice, the last value wins. */
  | { readonly op: 'MSET'; readonly arg: readonly (readonly [key: string, value: string])[] }
  | { readonly op: 'FLUSHALL' };

/** A command or a transaction. `MULTI` is a whole transaction, whose commands are executed atomically. */
export type KeyValueInvocation = KeyValueCommand | { readonly op: 'MULTI'; readonly arg: readonly KeyValueCommand[] };

/**
 * A Redis reply. Nil is null, and a status is its string. An integer is a number, or a string of digits if a number would lose precision.
 * An error is an object, also within a transaction, whose other commands are still executed.
 */
export type KeyValueResult = null | string | number | { readonly error: string } | readonly KeyValueResult[];

type Store = ReadonlyMap<string, string>;

/** Model of Redis strings, based on its documentation: https://redis.io/docs/latest/commands/. It has no expiry and no size limits. */
export const keyValueStore = (): Model<Store, KeyValueInvocation, KeyValueResult> => ({ initial: new Map(), step, readOnly, partition });

const COMMANDS = ['GET', 'SET', 'INCR', 'APPEND', 'DEL', 'MGET', 'MSET', 'FLUSHALL', 'MULTI'];
const NOT_AN_INTEGER = { error: 'ERR value is not an integer or out of range' };
const OVERFLOW = { error: 'ERR increment or decrement would overflow' };

const step = (store: Store, invocation: KeyValueInvocation): Step<Store, KeyValueResult> => {
  switch (invocation.op) {
    case 'GET':
      return { state: store, result: store.get(invocation.key) ?? null };
    case 'SET':
      return { state: new Map([...store, [invocation.key, invocation.arg]]), result: 'OK' };
    case 'INCR':
      return increment(store, invocation.key);
    case 'APPEND': {
      const value = (store.get(invocation.key) ?? '') + invocation.arg;
      return { state: new Map([...store, [invocation.key, value]]), result: value.length };
    }
    case 'DEL': {
      const state = new Map([...store].filter(([key]) => !invocation.arg.includes(key)));
      return { state, result: store.size - state.size };
    }
    case 'MGET':
      return { state: store, result: invocation.arg.map((key) => store.get(key) ?? null) };
    case 'MSET':
      return { state: new Map([...store, ...invocation.arg]), result: 'OK' };
    case 'FLUSHALL':
      return { state: new Map(), result: 'OK' };
    case 'MULTI': {
      let state = store;
      const results = invocation.arg.map((command) => {
        const next = step(state, command);
        state = next.state;
        return next.result;
      });
      return { state, result: results };
    }
    default:
      throw unknownInvocation('a key-value store', invocation as Invocation, COMMANDS);
  }
};

/** Implements INCR. The value must be a signed 64-bit integer as Redis formats it: no plus sign, spaces or leading zeros. */
const increment = (store: Store, key: string): Step<Store, KeyValueResult> => {
  const text = store.get(key) ?? '0';
  if (!/^(0|-?[1-9][0-9]*)$/.test(text) || BigInt(text) !== BigInt.asIntN(64, BigInt(text)))
    return { state: store, result: NOT_AN_INTEGER };
  const sum = BigInt(text) + 1n;
  if (sum !== BigInt.asIntN(64, sum)) return { state: store, result: OVERFLOW };
  const exact = Number.isSafeInteger(Number(sum));
  return { state: new Map([...store, [key, String(sum)]]), result: exact ? Number(sum) : String(sum) };
};

const readOnly = (invocation: KeyValueInvocation): boolean =>
  invocation.op === 'MULTI' ? invocation.arg.every(readOnly) : invocation.op === 'GET' || invocation.op === 'MGET';

const partition = (invocation: KeyValueInvocation): string | undefined => {
  const [key, ...others] = new Set(keysOf(invocation));
  return others.length === 0 ? key : undefined;
};

/** Returns the keys that an invocation touches, or an empty list if it touches all keys. */
const keysOf = (invocation: KeyValueInvocation): readonly string[] => {
  switch (invocation.op) {
    case 'DEL':
    case 'MGET':
      return invocation.arg;
    case 'MSET':
      return invocation.arg.map(([key]) => key);
    case 'MULTI':
      return invocation.arg.some(({ op }) => op === 'FLUSHALL') ? [] : invocation.arg.flatMap(keysOf);
    case 'FLUSHALL':
      return [];
    default:
      return [invocation.key];
  }
};
