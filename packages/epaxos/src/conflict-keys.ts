import { type Codec, ConfigurationError, RefusedError } from '@synod/core';
import type { ServiceIdentifier } from 'inversify';

/** Marks an operation that may touch any key. It interferes with every other operation, unless both are queries. */
export const EVERY_KEY: unique symbol = Symbol.for('@synod/epaxos/every-key');

/** The keys that an operation touches: one, several, or all. */
export type TouchedKeys = string | readonly string[] | typeof EVERY_KEY;

/**
 * Functions that return the keys that a command or query touches. Two operations interfere if they share a key and at least one is a
 * command. All nodes execute interfering operations in the same order. Other operations may run in different orders on different nodes, so
 * their results must not depend on the order. Every node must be given the same functions.
 */
export interface Keys<Command = unknown, Query = unknown> {
  readonly command: (command: Command) => TouchedKeys;
  readonly query: (query: Query) => TouchedKeys;
}

/**
 * Injection token for the application's functions that return the keys of a command or query, so that components other than the protocol
 * can use them.
 */
export const KEYS = Symbol.for('@synod/epaxos/keys') as ServiceIdentifier<Keys>;

/** The key class (hash bucket of keys) reserved for operations that may touch any key. It interferes with every other class. */
export const WILDCARD_CLASS = 0;

/**
 * Number of classes that keys are hashed into, which bounds the memory for tracking them. Two distinct keys falsely interfere with a
 * probability of one in this number.
 */
const KEY_CLASS_COUNT = 65_536;

/**
 * Max number of key classes (hash buckets of keys) per operation, above which it counts as touching all keys. Messages have no space for
 * more, and two such operations would almost always conflict anyway.
 */
const MAX_CLASSES_PER_OPERATION = 512;

/** Hashes the keys that an operation touches into buckets (key classes), and returns these sorted and without duplicates. */
export const classesOf = (touched: TouchedKeys): readonly number[] => {
  if (touched === EVERY_KEY) return [WILDCARD_CLASS];
  return typeof touched === 'string' ? [classOf(touched)] : union(touched.map(classOf));
};

/**
 * Throws `ConfigurationError` (`BAD_OPTION`) unless `keys` has the functions `command` and `query`. This catches a caller that passes the
 * settings of `epaxos()` in place of the keys.
 */
export const checkKeys = (keys: Partial<Keys>): void => {
  for (const kind of ['command', 'query'] as const)
    if (typeof keys[kind] !== 'function')
      throw new ConfigurationError(
        'BAD_OPTION',
        `epaxos: the keys must be { command, query }, functions that return the keys accessed; ${kind} is ${typeof keys[kind]}. Settings go last, as in epaxos(undefined, { retry: 300 })`,
      );
};

/**
 * Asks the application's key function which keys an operation touches, and returns their hash buckets (key classes). Throws `RefusedError`
 * (`BAD_KEY`) if that function returns an invalid value.
 */
export const touchedBy = (kind: 'command' | 'query', keys: Keys, operation: unknown): readonly number[] => {
  const touched: unknown = keys[kind](operation);
  const isKey = (key: unknown): boolean => typeof key === 'string';
  if (touched !== EVERY_KEY && !isKey(touched) && !(Array.isArray(touched) && touched.length > 0 && touched.every(isKey)))
    throw new RefusedError(
      'BAD_KEY',
      `epaxos: keys.${kind} returned ${Array.isArray(touched) ? 'a list that is empty or contains a non-string' : typeof touched}; it must return a string key, a list of them, or EVERY_KEY. Nothing was sent`,
    );
  return classesOf(touched as TouchedKeys);
};

/** Returns the key classes of an encoded command. One that is damaged, so that they cannot be computed, interferes with everything. */
export const touchedByPayload = (keys: Keys, codec: Codec<unknown>, payload: Uint8Array): readonly number[] => {
  try {
    return touchedBy('command', keys, codec.decode(payload));
  } catch {
    return [WILDCARD_CLASS];
  }
};

/** Returns true if the key classes of two operations overlap. */
export const interfere = (a: readonly number[], b: readonly number[]): boolean =>
  a.includes(WILDCARD_CLASS) || b.includes(WILDCARD_CLASS) || a.some((one) => b.includes(one));

/** Merges the key classes of operations that are batched together. */
export const union = (classes: readonly number[]): readonly number[] => {
  const distinct = new Set(classes);
  return distinct.has(WILDCARD_CLASS) || distinct.size > MAX_CLASSES_PER_OPERATION ? [WILDCARD_CLASS] : [...distinct].sort((a, b) => a - b);
};

const classOf = (key: string): number => {
  let digest = key.length | 0;
  for (let i = 0; i < key.length; i++) digest = Math.imul(digest ^ key.charCodeAt(i), 0x01000193);
  return 1 + (((digest ^ (digest >>> 15)) >>> 0) % KEY_CLASS_COUNT);
};
