import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { rangeOf } from '../lists/lists.js';
import { checkAllocation } from '../memory/allocation-limit.js';
import { Failure, NOT_AN_INTEGER, REPLY_TOO_LARGE, type Reply, SYNTAX_ERROR, type Words } from '../reply.js';
import { store } from './combining.js';
import { byLex, byScore, type RangeSelector, scoreText } from './scores.js';
import { type ScoredMember, SortedSet } from './sorted-set.js';

const EMPTY = new SortedSet({});

/** How the bounds of a ZRANGE-style command are interpreted: by score, lexicographically, or (if undefined) as ranks. */
type RangeKind = RangeSelector | undefined;

const byRank = (set: SortedSet, first: string, last: string, reversed: boolean): readonly [number, number] | Failure => {
  const [one, other] = [parseInteger(first), parseInteger(last)];
  if (one === undefined || other === undefined) return NOT_AN_INTEGER;
  const [from, to] = rangeOf(set.size, Number(one), Number(other));
  return reversed ? [set.size - to, set.size - from] : [from, to];
};

interface Options {
  readonly by: RangeKind;
  readonly reversed: boolean;
  readonly withScores: boolean;
  readonly skip: number;
  /** The count of a range command's LIMIT option: the max number of members to return, or negative for no limit. */
  readonly most: number;
}

/** Parses the options of a ZRANGE-style command, such as LIMIT and WITHSCORES. `allowed` matches the options that the command accepts. */
const parseOptions = (words: Words, allowed: RegExp, given: Pick<Options, 'by' | 'reversed'>): Options | Failure => {
  let { by, reversed } = given;
  let [withScores, skip, limit] = [false, 0, -1];
  for (let i = 0; i < words.length; i++) {
    const option = words[i]!.toUpperCase();
    if (!allowed.test(option)) return SYNTAX_ERROR;
    if (option === 'WITHSCORES') withScores = true;
    else if (option === 'REV') reversed = true;
    else if (option === 'LIMIT') {
      if (words.length < i + 3) return SYNTAX_ERROR;
      const [from, count] = [parseInteger(words[i + 1]!), parseInteger(words[i + 2]!)];
      if (from === undefined || count === undefined) return NOT_AN_INTEGER;
      [skip, limit] = [Number(from), Number(count)];
      i += 2;
    } else by = option === 'BYSCORE' ? byScore : byLex;
  }
  if (limit !== -1 && by === undefined)
    return new Failure('ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX');
  if (withScores && by === byLex) return new Failure('ERR syntax error, WITHSCORES not supported in combination with BYLEX');
  return { by, reversed, withScores, skip, most: limit };
};

/** The selected members of a sorted set, in reply order. */
interface Selection {
  readonly items: Iterable<ScoredMember>;
  readonly withScores: boolean;
}

const select = (keys: Keyspace, words: Words, allowed: RegExp, given: Pick<Options, 'by' | 'reversed'>) => {
  const [key, first, last] = words;
  const options = parseOptions(words.slice(3), allowed, given);
  if (options instanceof Failure) return options;
  const { by, reversed, withScores, skip, most: limit } = options;
  const set = keys.collection(SortedSet, key!);
  const [min, max] = reversed && by !== undefined ? [last!, first!] : [first!, last!];
  // Resolve the range against an empty set if the key does not exist, because invalid bounds must be an error even then.
  const span = (by ?? ((of, one, other) => byRank(of, one, other, reversed)))(set ?? EMPTY, min, max);
  if (span instanceof Failure) return span;
  if (set === undefined || (skip < 0 && by !== undefined)) return { items: [], withScores } satisfies Selection;
  const [from, to] = by === undefined ? span : limited(span, reversed, skip, limit);
  return { items: reversed ? set.backwards(from, to) : set.items(from, to), withScores } satisfies Selection;
};

const rangeCommand =
  (allowed: RegExp, given: Pick<Options, 'by' | 'reversed'>) =>
  (keys: Keyspace, words: Words): Reply => {
    const selection = select(keys, words, allowed, given);
    if (selection instanceof Failure) return selection;
    const replies: string[] = [];
    let remainingBytes = MAX_REPLY_BYTES;
    for (const { key: member, score } of selection.items) {
      remainingBytes -= member.length + 2;
      if (remainingBytes < 0) return REPLY_TOO_LARGE;
      replies.push(member);
      if (selection.withScores) replies.push(scoreText(score));
    }
    return replies;
  };

const limited = ([from, to]: readonly [number, number], reversed: boolean, skip: number, limit: number): readonly [number, number] => {
  const count = Math.min(limit < 0 ? Number.POSITIVE_INFINITY : limit, Math.max(0, to - from - skip));
  return reversed ? [to - skip - count, to - skip] : [from + skip, from + skip + count];
};

export const zrange = rangeCommand(/^(BYSCORE|BYLEX|REV|LIMIT|WITHSCORES)$/, { by: undefined, reversed: false });
export const zrevrange = rangeCommand(/^WITHSCORES$/, { by: undefined, reversed: true });
export const zrangebyscore = rangeCommand(/^(LIMIT|WITHSCORES)$/, { by: byScore, reversed: false });
export const zrevrangebyscore = rangeCommand(/^(LIMIT|WITHSCORES)$/, { by: byScore, reversed: true });
export const zrangebylex = rangeCommand(/^LIMIT$/, { by: byLex, reversed: false });
export const zrevrangebylex = rangeCommand(/^LIMIT$/, { by: byLex, reversed: true });

/** `ZRANGESTORE to key first last [options]`. Stores the result of ZRANGE. */
export const zrangestore = (keys: Keyspace, [to, ...words]: Words): Reply => {
  const selection = select(keys, words, /^(BYSCORE|BYLEX|REV|LIMIT)$/, { by: undefined, reversed: false });
  if (selection instanceof Failure) return selection;
  const set = new SortedSet({});
  for (const { key: member, score } of selection.items) {
    set.set(member, score);
    checkAllocation(set.logicalBytes);
  }
  return store(keys, to!, set);
};

const countCommand =
  (rangeSelector: RangeSelector) =>
  (keys: Keyspace, [key, min, max]: Words): Reply => {
    const span = rangeSelector(keys.collection(SortedSet, key!) ?? EMPTY, min!, max!);
    return span instanceof Failure ? span : span[1] - span[0];
  };

export const zcount = countCommand(byScore);
export const zlexcount = countCommand(byLex);

const removeCommand =
  (rangeSelector: RangeSelector) =>
  (keys: Keyspace, [key, min, max]: Words): Reply => {
    const set = keys.collection(SortedSet, key!);
    const span = rangeSelector(set ?? EMPTY, min!, max!);
    if (span instanceof Failure) return span;
    const [from, to] = span;
    if (set === undefined || from === to) return 0;
    if (to - from === set.size) keys.delete(key!);
    else
      keys.change(SortedSet, key!, (writable) => {
        for (let i = from; i < to; i++) writable.removeAt(from);
      });
    return to - from;
  };

export const zremrangebyrank = removeCommand((set, first, last) => byRank(set, first, last, false));
export const zremrangebyscore = removeCommand(byScore);
export const zremrangebylex = removeCommand(byLex);
