import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { chargeAllocation, checkAllocation } from '../memory/allocation-limit.js';
import { Failure, NOT_AN_INTEGER, REPLY_TOO_LARGE, type Reply, replyWeight, SYNTAX_ERROR, type Words } from '../reply.js';
import { countUpTo } from '../sets/combining.js';
import { SetMembers } from '../sets/set-members.js';
import { type Extent, limitWork, repeated, totalOf } from '../work-limit.js';
import { membersReply, parseScore } from './scores.js';
import { SortedSet } from './sorted-set.js';

type Scores = Iterable<readonly [member: string, score: number]>;

/** One input of ZUNION, ZINTER or ZDIFF: a sorted set with weighted scores, or a plain set, whose members have the score 1. */
interface Operand extends Extent {
  scoreOf(member: string): number | undefined;
  scores(): Scores;
}

type Aggregate = (one: number, other: number) => number;

/** Replaces a NaN score with 0, so that combining scores of positive and negative infinity gives 0. */
const orZero = (score: number): number => (Number.isNaN(score) ? 0 : score);

const AGGREGATES: Readonly<Record<string, Aggregate>> = {
  SUM: (one, other) => orZero(one + other),
  MIN: Math.min,
  MAX: Math.max,
};

interface Options {
  readonly names: Words;
  readonly weights: readonly number[];
  readonly aggregate: Aggregate;
  readonly withScores: boolean;
}

/** A union, intersection or difference of sorted sets. `aggregate` merges the scores of a member that is in several of them. */
type Combination = (sets: readonly Operand[], aggregate: Aggregate) => Scores;

/** Approximate bytes that each member occupies in the temporary map or list of a union or difference. */
const TEMPORARY_MEMBER_BYTES = 80;

const smallestFirst = (sets: readonly Operand[]): readonly Operand[] => sets.toSorted((one, other) => one.size - other.size);

const union: Combination = (sets, aggregate) => {
  limitWork(totalOf(sets));
  const all = new Map<string, number>();
  for (const set of smallestFirst(sets))
    for (const [member, score] of set.scores()) {
      const previous = all.get(member);
      all.set(member, previous === undefined ? score : aggregate(previous, score));
      checkAllocation(TEMPORARY_MEMBER_BYTES * all.size);
    }
  return all;
};

function* intersection(sets: readonly Operand[], aggregate: Aggregate): Scores {
  const [smallest, ...others] = smallestFirst(sets);
  limitWork(repeated(smallest, others.length));
  for (const [member, first] of smallest!.scores()) {
    let score: number | undefined = first;
    for (let i = 0; i < others.length && score !== undefined; i++) {
      const next = others[i]!.scoreOf(member);
      score = next === undefined ? undefined : aggregate(score, next);
    }
    if (score !== undefined) yield [member, score];
  }
}

/**
 * Computes a set difference by the cheaper strategy: looking up each member of the first set in the others, or removing the members of the
 * others.
 */
const difference: Combination = ([first, ...others]) => {
  checkAllocation(TEMPORARY_MEMBER_BYTES * first!.size);
  if (first!.size * others.length <= others.reduce((sum, { size }) => sum + size, 0)) {
    limitWork(repeated(first, others.length));
    return [...first!.scores()].filter(([member]) => others.every((set) => set.scoreOf(member) === undefined));
  }
  limitWork(totalOf(others));
  const remaining = new Map(first!.scores());
  for (const set of others) for (const [member] of set.scores()) remaining.delete(member);
  return remaining;
};

const plainOperand = (set: SetMembers, score: number): Operand => ({
  size: set.size,
  bytes: set.bytes,
  scoreOf: (member) => (set.has(member) ? score : undefined),
  *scores() {
    for (const member of set.items()) yield [member, score];
  },
});

const sortedOperand = (set: SortedSet, weight: number): Operand => ({
  size: set.size,
  bytes: set.bytes,
  scoreOf(member) {
    const score = set.scoreOf(member);
    return score === undefined ? undefined : orZero(weight * score);
  },
  *scores() {
    for (const { key, score } of set.items()) yield [key, orZero(weight * score)];
  },
});

const operandsOf = (keys: Keyspace, { names, weights }: Options): readonly Operand[] =>
  names.map((name, i) => {
    const [value, weight] = [keys.get(name)?.value, weights[i] ?? 1];
    return value instanceof SetMembers
      ? plainOperand(value, weight)
      : sortedOperand(keys.collection(SortedSet, name) ?? new SortedSet({}), weight);
  });

/** Parses `numkeys key … [WEIGHTS n …] [AGGREGATE SUM|MIN|MAX] [WITHSCORES]`. `allowed` matches the options that the command accepts. */
const parseOptions = (command: string, [amount, ...words]: Words, allowed: RegExp): Options | Failure => {
  const count = parseInteger(amount!);
  if (count === undefined) return NOT_AN_INTEGER;
  if (count < 1) return new Failure(`ERR at least 1 input key is needed for '${command}' command`);
  const number = Number(count);
  if (number > words.length) return SYNTAX_ERROR;
  let options: Options = { names: words.slice(0, number), weights: [], aggregate: AGGREGATES.SUM!, withScores: false };
  for (let i = number; i < words.length; i++) {
    const option = words[i]!.toUpperCase();
    if (!allowed.test(option)) return SYNTAX_ERROR;
    if (option === 'WITHSCORES') options = { ...options, withScores: true };
    else if (option === 'AGGREGATE') {
      const aggregate = AGGREGATES[words[++i]?.toUpperCase() ?? ''];
      if (aggregate === undefined) return SYNTAX_ERROR;
      options = { ...options, aggregate };
    } else {
      const weights = words.slice(i + 1, i + 1 + number).map(parseScore);
      if (weights.length < number) return SYNTAX_ERROR;
      if (weights.includes(undefined)) return new Failure('ERR weight value is not a float');
      options = { ...options, weights: weights as number[] };
      i += number;
    }
  }
  return options;
};

const combined = (keys: Keyspace, combine: Combination, options: Options): SortedSet => {
  const result = new SortedSet({});
  for (const [member, score] of combine(operandsOf(keys, options), options.aggregate)) {
    result.set(member, score);
    checkAllocation(result.logicalBytes + TEMPORARY_MEMBER_BYTES * result.size);
  }
  return result;
};

const replyCommand =
  (command: string, combine: Combination, allowed: RegExp) =>
  (keys: Keyspace, words: Words): Reply => {
    const options = parseOptions(command, words, allowed);
    if (options instanceof Failure) return options;
    const replies = membersReply(combined(keys, combine, options).items(), options.withScores);
    return replyWeight(replies) > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : replies;
  };

/** Stores a sorted set in a key, replacing any previous value, and returns its size. */
export const store = (keys: Keyspace, to: string, set: SortedSet): number => {
  chargeAllocation(set.logicalBytes);
  if (set.size === 0) keys.delete(to);
  else keys.set(to, set);
  return set.size;
};

const storeCommand =
  (command: string, combine: Combination, allowed: RegExp) =>
  (keys: Keyspace, [to, ...words]: Words): Reply => {
    const options = parseOptions(command, words, allowed);
    return options instanceof Failure ? options : store(keys, to!, combined(keys, combine, options));
  };

const [WEIGHT_OPTIONS, WEIGHT_AND_SCORE_OPTIONS] = [/^(WEIGHTS|AGGREGATE)$/, /^(WEIGHTS|AGGREGATE|WITHSCORES)$/];
const NO_OPTIONS = /^(?!)/;

export const zunion = replyCommand('zunion', union, WEIGHT_AND_SCORE_OPTIONS);
export const zinter = replyCommand('zinter', intersection, WEIGHT_AND_SCORE_OPTIONS);
export const zdiff = replyCommand('zdiff', difference, /^WITHSCORES$/);
export const zunionstore = storeCommand('zunionstore', union, WEIGHT_OPTIONS);
export const zinterstore = storeCommand('zinterstore', intersection, WEIGHT_OPTIONS);
export const zdiffstore = storeCommand('zdiffstore', difference, NO_OPTIONS);

/** `ZINTERCARD numkeys key … [LIMIT n]`. */
export const zintercard = (keys: Keyspace, words: Words): Reply => {
  const hasLimit = /^LIMIT$/i.test(words.at(-2) ?? '') && words.length > 2;
  const limit = hasLimit ? parseInteger(words.at(-1)!) : 0;
  const options = parseOptions('zintercard', hasLimit ? words.slice(0, -2) : words, NO_OPTIONS);
  if (options instanceof Failure) return options;
  if (limit === undefined || limit < 0) return new Failure("ERR LIMIT can't be negative");
  return countUpTo(intersection(operandsOf(keys, options), options.aggregate), Number(limit));
};
