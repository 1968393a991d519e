import { negate, parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES, MAX_VALUE_BYTES } from '../limits.js';
import {
  Failure,
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  OK,
  REPLY_TOO_LARGE,
  type Reply,
  SYNTAX_ERROR,
  VALUE_TOO_LARGE,
  type Words,
  wrongArity,
} from '../reply.js';
import { List } from './list.js';

export type End = 'left' | 'right';

const OUT_OF_RANGE = new Failure('ERR index out of range');

export const addTo = (list: List, end: End, text: string): void => list.insert(end === 'left' ? 0 : list.size, text);
export const takeFrom = (list: List, end: End): string => list.remove(end === 'left' ? 0 : list.size - 1);

const pushCommand =
  (end: End, condition: 'always' | 'if there') =>
  (keys: Keyspace, [key, ...texts]: Words): Reply => {
    if (texts.some((text) => text.length > MAX_VALUE_BYTES)) return VALUE_TOO_LARGE;
    if (condition === 'if there' && keys.collection(List, key!) === undefined) return 0;
    return keys.change(List, key!, (list) => {
      for (const text of texts) addTo(list, end, text);
      return list.size;
    });
  };

export const lpush = pushCommand('left', 'always');
export const rpush = pushCommand('right', 'always');
export const lpushx = pushCommand('left', 'if there');
export const rpushx = pushCommand('right', 'if there');

/** Returns the implementation of `LPOP key [count]` or RPOP, which remove and return elements from the given end of a list. */
const popCommand =
  (end: End) =>
  (keys: Keyspace, [key, amount, ...rest]: Words): Reply => {
    if (rest.length > 0) return wrongArity(end === 'left' ? 'lpop' : 'rpop');
    const count = amount === undefined ? 1 : parseInteger(amount);
    if (count === undefined || count < 0) return new Failure('ERR value is out of range, must be positive');
    const list = keys.collection(List, key!);
    if (list === undefined) return null;
    if (amount === undefined) return keys.change(List, key!, (writable) => takeFrom(writable, end));
    return popMany(keys, key!, end, Number(count));
  };

export const lpop = popCommand('left');
export const rpop = popCommand('right');

/** Pops up to `count` elements from an existing list. Pops nothing if the reply would be too large. */
export const popMany = (keys: Keyspace, key: string, end: End, count: number): Reply => {
  const list = keys.collection(List, key)!;
  const popCount = Math.min(count, list.size);
  const texts = end === 'left' ? [...list.items(0, popCount)] : [...list.items(list.size - popCount)].reverse();
  if (texts.reduce((sum, { length }) => sum + length, 0) > MAX_REPLY_BYTES) return REPLY_TOO_LARGE;
  if (popCount > 0)
    keys.change(List, key, (writable) => {
      for (let i = 0; i < popCount; i++) takeFrom(writable, end);
    });
  return texts;
};

export const llen = (keys: Keyspace, [key]: Words): Reply => keys.collection(List, key!)?.size ?? 0;

/**
 * Converts an inclusive Redis index range to a half-open range within `size`. Indexes may be negative, to count from the end, or out of
 * range.
 */
export const rangeOf = (size: number, first: number, last: number): readonly [from: number, to: number] => {
  const from = Math.min(size, Math.max(0, first < 0 ? size + first : first));
  return [from, Math.max(from, Math.min(size, (last < 0 ? size + last : last) + 1))];
};

export const lrange = (keys: Keyspace, [key, first, last]: Words): Reply => {
  const [one, other] = [parseInteger(first!), parseInteger(last!)];
  if (one === undefined || other === undefined) return NOT_AN_INTEGER;
  const list = keys.collection(List, key!);
  if (list === undefined) return [];
  const texts: string[] = [];
  let remainingBytes = MAX_REPLY_BYTES;
  for (const text of list.items(...rangeOf(list.size, Number(one), Number(other)))) {
    remainingBytes -= text.length;
    if (remainingBytes < 0) return REPLY_TOO_LARGE;
    texts.push(text);
  }
  return texts;
};

export const ltrim = (keys: Keyspace, [key, first, last]: Words): Reply => {
  const [one, other] = [parseInteger(first!), parseInteger(last!)];
  if (one === undefined || other === undefined) return NOT_AN_INTEGER;
  const list = keys.collection(List, key!);
  if (list === undefined) return OK;
  const [from, to] = rangeOf(list.size, Number(one), Number(other));
  if (from >= to) keys.delete(key!);
  else if (to - from < list.size)
    keys.change(List, key!, (writable) => {
      while (writable.size > to) writable.remove(writable.size - 1);
      for (let i = 0; i < from; i++) writable.remove(0);
    });
  return OK;
};

/** Resolves a possibly negative index into a list. Returns undefined if it is out of range. */
const resolveIndex = (list: List, index: number | bigint): number | undefined => {
  const position = Number(index) < 0 ? list.size + Number(index) : Number(index);
  return position >= 0 && position < list.size ? position : undefined;
};

export const lindex = (keys: Keyspace, [key, index]: Words): Reply => {
  const list = keys.collection(List, key!);
  if (list === undefined) return null;
  const requested = parseInteger(index!);
  return requested === undefined ? NOT_AN_INTEGER : (list.at(resolveIndex(list, requested) ?? -1) ?? null);
};

export const lset = (keys: Keyspace, [key, index, text]: Words): Reply => {
  if (text!.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  const list = keys.collection(List, key!);
  if (list === undefined) return NO_SUCH_KEY;
  const requested = parseInteger(index!);
  if (requested === undefined) return NOT_AN_INTEGER;
  const position = resolveIndex(list, requested);
  if (position === undefined) return OUT_OF_RANGE;
  keys.change(List, key!, (writable) => writable.replace(position, text!));
  return OK;
};

/** `LREM key count text`. Removes `count` matches from the left, `-count` from the right if it is negative, or all if it is 0. */
export const lrem = (keys: Keyspace, [key, amount, text]: Words): Reply => {
  const count = parseInteger(amount!);
  if (count === undefined) return NOT_AN_INTEGER;
  const list = keys.collection(List, key!);
  if (list === undefined) return 0;
  const indexes = indexesOf(list, text!, { step: count < 0 ? -1 : 1, most: Math.abs(Number(count)) || Number.POSITIVE_INFINITY });
  if (indexes.length === 0) return 0;
  // Remove from the highest index down, so that the other indexes stay valid.
  const ordered = count < 0 ? indexes : indexes.toReversed();
  keys.change(List, key!, (writable) => {
    for (const position of ordered) writable.remove(position);
  });
  return indexes.length;
};

interface Search {
  /** The direction: 1 to search from the left, -1 from the right. */
  readonly step: 1 | -1;
  readonly most: number;
  readonly skip?: number;
  /** Max number of list elements that the search examines, as set by the MAXLEN option of LPOS. */
  readonly within?: number;
}

/** Returns the indexes of the elements that equal `text`, in search order. */
const indexesOf = (list: List, text: string, { step, most, skip = 0, within = Number.POSITIVE_INFINITY }: Search): number[] => {
  const indexes: number[] = [];
  let [at, examined, skipped] = [step > 0 ? 0 : list.size - 1, 0, 0];
  for (const each of step > 0 ? list.items() : list.backwards()) {
    if (examined++ >= within) break;
    if (each === text && skipped++ >= skip) indexes.push(at);
    if (indexes.length >= most) break;
    at += step;
  }
  return indexes;
};

export const linsert = (keys: Keyspace, [key, where, pivot, text]: Words): Reply => {
  if (!/^(BEFORE|AFTER)$/i.test(where!)) return SYNTAX_ERROR;
  if (text!.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  const list = keys.collection(List, key!);
  if (list === undefined) return 0;
  const [position] = indexesOf(list, pivot!, { step: 1, most: 1 });
  if (position === undefined) return -1;
  return keys.change(List, key!, (writable) => {
    writable.insert(/^AFTER$/i.test(where!) ? position + 1 : position, text!);
    return writable.size;
  });
};

const BAD_RANK = new Failure(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
);

const RANK_OUT_OF_RANGE = new Failure('ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807');

/** `LPOS key text [RANK r] [COUNT n] [MAXLEN n]`. */
export const lpos = (keys: Keyspace, [key, text, ...words]: Words): Reply => {
  let [rank, count, within] = [1, undefined as number | undefined, 0];
  for (let i = 0; i < words.length; i += 2) {
    const option = words[i]!.toUpperCase();
    if (!/^(RANK|COUNT|MAXLEN)$/.test(option) || words[i + 1] === undefined) return SYNTAX_ERROR;
    const given = parseInteger(words[i + 1]!);
    const value = Number(given ?? -1);
    if (option === 'RANK') {
      if (given === undefined) return NOT_AN_INTEGER;
      if (value === 0) return BAD_RANK;
      if (negate(given) === undefined) return RANK_OUT_OF_RANGE;
      rank = value;
    } else if (value < 0) return new Failure(`ERR ${option} can't be negative`);
    else if (option === 'COUNT') count = value;
    else within = value;
  }
  const list = keys.collection(List, key!);
  if (list === undefined) return count === undefined ? null : [];
  const most = count === undefined ? 1 : count || Number.POSITIVE_INFINITY;
  const search = { step: rank < 0 ? -1 : 1, most, skip: Math.abs(rank) - 1, within: within || Number.POSITIVE_INFINITY } as const;
  const indexes = indexesOf(list, text!, search);
  return count === undefined ? (indexes[0] ?? null) : indexes;
};
