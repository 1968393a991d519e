import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { checkAllocation } from '../memory/allocation-limit.js';
import { OVERHEAD_BYTES } from '../memory/logical-size.js';
import { Failure, REPLY_TOO_LARGE, type Reply, replyWeight, SYNTAX_ERROR, type Words } from '../reply.js';
import { limitWork, repeated, totalOf } from '../work-limit.js';
import { SetMembers } from './set-members.js';

type Sets = readonly (SetMembers | undefined)[];

/**
 * A set operation: union, intersection or difference. A missing key counts as an empty set, and the result has the same order at every
 * replica.
 */
type Combination = (sets: Sets) => Iterable<string>;

const union: Combination = (sets) => {
  limitWork(totalOf(sets));
  const members = new Set<string>();
  for (const set of sets) for (const member of set?.all() ?? []) checkAllocation(OVERHEAD_BYTES.element * members.add(member).size);
  return members;
};

/**
 * Computes a set difference by the cheaper strategy: looking up each member of the first set in the others, or collecting the members of
 * the others.
 */
const difference: Combination = ([first, ...others]) => {
  const members = first?.all() ?? [];
  if (members.length * others.length <= others.reduce((sum, set) => sum + (set?.size ?? 0), 0)) {
    limitWork(repeated(first, others.length));
    return members.filter((member) => !others.some((set) => set?.has(member)));
  }
  const excluded = new Set(union(others));
  return members.filter((member) => !excluded.has(member));
};

function* intersection(sets: Sets): Iterable<string> {
  // A missing set makes the intersection empty. Check that first, because `toSorted` would put `undefined` last without calling the
  // comparator.
  if (sets.includes(undefined)) return;
  const [smallest, ...others] = sets.toSorted((one, other) => (one?.size ?? 0) - (other?.size ?? 0));
  limitWork(repeated(smallest, others.length));
  for (const member of smallest?.items() ?? []) if (others.every((set) => set?.has(member))) yield member;
}

/** Counts the items, and stops at `limit` unless that is 0. */
export const countUpTo = (items: Iterable<unknown>, limit: number): number => {
  let count = 0;
  for (const _ of items) if (++count === limit) break;
  return count;
};

const setsOf = (keys: Keyspace, names: Words): Sets => names.map((key) => keys.collection(SetMembers, key));

const replyCommand =
  (combine: Combination) =>
  (keys: Keyspace, names: Words): Reply => {
    const members = [...combine(setsOf(keys, names))];
    return replyWeight(members) > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : members;
  };

/**
 * Builds SUNIONSTORE, SINTERSTORE or SDIFFSTORE: applies `combine` to the source sets, and stores the result in the first key, replacing
 * any previous value.
 */
const storeCommand =
  (combine: Combination) =>
  (keys: Keyspace, [to, ...names]: Words): Reply => {
    const members = [...combine(setsOf(keys, names))];
    checkAllocation(OVERHEAD_BYTES.member * members.length);
    keys.delete(to!);
    if (members.length > 0)
      keys.change(SetMembers, to!, (set) => {
        for (const member of members) set.add(member);
      });
    return members.length;
  };

export const sunion = replyCommand(union);
export const sdiff = replyCommand(difference);
export const sinter = replyCommand(intersection);
export const sunionstore = storeCommand(union);
export const sdiffstore = storeCommand(difference);
export const sinterstore = storeCommand(intersection);

/** `SINTERCARD numkeys key … [LIMIT n]`. */
export const sintercard = (keys: Keyspace, [amount, ...words]: Words): Reply => {
  const number = parseInteger(amount!);
  if (number === undefined || number < 1) return new Failure('ERR numkeys should be greater than 0');
  if (number > words.length) return new Failure("ERR Number of keys can't be greater than number of args");
  const [option, limit, ...rest] = words.slice(Number(number));
  if (rest.length > 0 || (option !== undefined && (!/^LIMIT$/i.test(option) || limit === undefined))) return SYNTAX_ERROR;
  const maxCount = limit === undefined ? 0 : parseInteger(limit);
  if (maxCount === undefined || maxCount < 0) return new Failure("ERR LIMIT can't be negative");
  return countUpTo(intersection(setsOf(keys, words.slice(0, Number(number)))), Number(maxCount));
};
