import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { rangeOf } from '../lists/lists.js';
import { Failure, NOT_AN_INTEGER, REPLY_TOO_LARGE, type Reply, SYNTAX_ERROR } from '../reply.js';
import { store } from './combining.js';
import { byLex, byScore, type RangeSelector, scoreText } from './scores.js';
import { type ScoredMember, SortedSet } from './sorted-set.js';

type Words = readonly string[];

const EMPTY = new SortedSet({});

/** How the bounds of a range are interpreted; undefined for ranks. */
type RangeKind = RangeSelector | undefined;

const byPlace = (set: SortedSet, first: string, last: string, reversed: boolean): readonly [number, number] | Failure => {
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
  /** Max number of members to return; unlimited if negative. */
  readonly most: number;
}

/** Parses the options after the bounds. `open` matches the options that the command accepts. */
const parseOptions = (words: Words, open: RegExp, given: Pick<Options, 'by' | 'reversed'>): Options | Failure => {
  let { by, reversed } = given;
  let [withScores, skip, most] = [false, 0, -1];
  for (let i = 0; i < words.length; i++) {
    const option = words[i]!.toUpperCase();
    if (!open.test(option)) return SYNTAX_ERROR;
    if (option === 'WITHSCORES') withScores = true;
    else if (option === 'REV') reversed = true;
    else if (option === 'LIMIT') {
      if (words.length < i + 3) return SYNTAX_ERROR;
      const [from, count] = [parseInteger(words[i + 1]!), parseInteger(words[i + 2]!)];
      if (from === undefined || count === undefined) return NOT_AN_INTEGER;
      [skip, most] = [Number(from), Number(count)];
      i += 2;
    } else by = option === 'BYSCORE' ? byScore : byLex;
  }
  if (most !== -1 && by === undefined)
    return new Failure('ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX');
  if (withScores && by === byLex) return new Failure('ERR syntax error, WITHSCORES not supported in combination with BYLEX');
  return { by, reversed, withScores, skip, most };
};

/** The selected members of a sorted set, in reply order. */
interface Selection {
  readonly items: Iterable<ScoredMember>;
  readonly withScores: boolean;
}

const select = (keys: Keyspace, words: Words, open: RegExp, given: Pick<Options, 'by' | 'reversed'>) => {
  const [key, first, last] = words;
  const options = parseOptions(words.slice(3), open, given);
  if (options instanceof Failure) return options;
  const { by, reversed, withScores, skip, most } = options;
  const set = keys.held(SortedSet, key!);
  const [min, max] = reversed && by !== undefined ? [last!, first!] : [first!, last!];
  // Invalid bounds are an error even if the key does not exist.
  const span = (by ?? ((of, one, other) => byPlace(of, one, other, reversed)))(set ?? EMPTY, min, max);
  if (span instanceof Failure) return span;
  if (set === undefined || (skip < 0 && by !== undefined)) return { items: [], withScores } satisfies Selection;
  const [from, to] = by === undefined ? span : limited(span, reversed, skip, most);
  return { items: reversed ? set.backwards(from, to) : set.items(from, to), withScores } satisfies Selection;
};

const ranging =
  (open: RegExp, given: Pick<Options, 'by' | 'reversed'>) =>
  (keys: Keyspace, words: Words): Reply => {
    const selection = select(keys, words, open, given);
    if (selection instanceof Failure) return selection;
    const replies: string[] = [];
    let room = MAX_REPLY_BYTES;
    for (const { key: member, score } of selection.items) {
      room -= member.length + 2;
      if (room < 0) return REPLY_TOO_LARGE;
      replies.push(member);
      if (selection.withScores) replies.push(scoreText(score));
    }
    return replies;
  };

const limited = ([from, to]: readonly [number, number], reversed: boolean, skip: number, most: number): readonly [number, number] => {
  const count = Math.min(most < 0 ? Number.POSITIVE_INFINITY : most, Math.max(0, to - from - skip));
  return reversed ? [to - skip - count, to - skip] : [from + skip, from + skip + count];
};

export const zrange = ranging(/^(BYSCORE|BYLEX|REV|LIMIT|WITHSCORES)$/, { by: undefined, reversed: false });
export const zrevrange = ranging(/^WITHSCORES$/, { by: undefined, reversed: true });
export const zrangebyscore = ranging(/^(LIMIT|WITHSCORES)$/, { by: byScore, reversed: false });
export const zrevrangebyscore = ranging(/^(LIMIT|WITHSCORES)$/, { by: byScore, reversed: true });
export const zrangebylex = ranging(/^LIMIT$/, { by: byLex, reversed: false });
export const zrevrangebylex = ranging(/^LIMIT$/, { by: byLex, reversed: true });

/** `ZRANGESTORE to key first last [options]`. Stores the result of ZRANGE. */
export const zrangestore = (keys: Keyspace, [to, ...words]: Words): Reply => {
  const selection = select(keys, words, /^(BYSCORE|BYLEX|REV|LIMIT)$/, { by: undefined, reversed: false });
  if (selection instanceof Failure) return selection;
  const set = new SortedSet({});
  for (const { key: member, score } of selection.items) set.set(member, score);
  return store(keys, to!, set);
};

const counting =
  (rangeSelector: RangeSelector) =>
  (keys: Keyspace, [key, min, max]: Words): Reply => {
    const span = rangeSelector(keys.held(SortedSet, key!) ?? EMPTY, min!, max!);
    return span instanceof Failure ? span : span[1] - span[0];
  };

export const zcount = counting(byScore);
export const zlexcount = counting(byLex);

const removing =
  (rangeSelector: RangeSelector) =>
  (keys: Keyspace, [key, min, max]: Words): Reply => {
    const set = keys.held(SortedSet, key!);
    const span = rangeSelector(set ?? EMPTY, min!, max!);
    if (span instanceof Failure) return span;
    const [from, to] = span;
    if (set === undefined || from === to) return 0;
    if (to - from === set.size) keys.delete(key!);
    else
      keys.change(SortedSet, key!, (own) => {
        for (let i = from; i < to; i++) own.removeAt(from);
      });
    return to - from;
  };

export const zremrangebyrank = removing((set, first, last) => byPlace(set, first, last, false));
export const zremrangebyscore = removing(byScore);
export const zremrangebylex = removing(byLex);
