import type { Keyspace } from '../keyspace.js';
import { MAX_VALUE_BYTES } from '../limits.js';
import { Failure, NOT_A_FLOAT, type Reply, SYNTAX_ERROR, VALUE_TOO_LARGE, type Words } from '../reply.js';
import { parseScore, scoreText } from './scores.js';
import { SortedSet } from './sorted-set.js';

const NOT_A_NUMBER = new Failure('ERR resulting score is not a number (NaN)');

interface Condition {
  readonly nx: boolean;
  readonly xx: boolean;
  readonly gt: boolean;
  readonly lt: boolean;
}

const OPTION = /^(NX|XX|GT|LT|CH|INCR)$/i;
const PLAIN = { nx: false, xx: false, gt: false, lt: false, ch: false, incr: false };

const allows = ({ nx, xx, gt, lt }: Condition, previous: number | undefined, score: number): boolean => {
  if (previous === undefined) return !xx;
  return !nx && (!gt || score > previous) && (!lt || score < previous);
};

/** `ZADD key [NX|XX] [GT|LT] [CH] [INCR] score member …`. */
export const zadd = (keys: Keyspace, words: Words): Reply => {
  const key = words[0];
  let options = PLAIN;
  let end = 1;
  for (; end < words.length && OPTION.test(words[end]!); end++) options = { ...options, [words[end]!.toLowerCase()]: true };
  const { nx, xx, gt, lt, ch: changed, incr: isIncrement } = options;
  const pairs = words.slice(end);
  if (pairs.length === 0 || pairs.length % 2 !== 0) return SYNTAX_ERROR;
  if (nx && xx) return new Failure('ERR XX and NX options at the same time are not compatible');
  if ((gt && nx) || (lt && nx) || (gt && lt)) return new Failure('ERR GT, LT, and/or NX options at the same time are not compatible');
  if (isIncrement && pairs.length > 2) return new Failure('ERR INCR option supports a single increment-element pair');
  const scores: number[] = [];
  for (let i = 0; i < pairs.length; i += 2) {
    const score = parseScore(pairs[i]!);
    if (score === undefined) return NOT_A_FLOAT;
    scores.push(score);
  }
  if (pairs.some(({ length }) => length > MAX_VALUE_BYTES)) return VALUE_TOO_LARGE;
  if (isIncrement) return incrementScore(keys, key!, pairs[1]!, scores[0]!, options);
  if (xx && keys.collection(SortedSet, key!) === undefined) return 0;
  return keys.change(SortedSet, key!, (set) => {
    let created = 0;
    let updated = 0;
    for (let i = 0; i < scores.length; i++) {
      const score = scores[i]!;
      const member = pairs[2 * i + 1]!;
      const previous = set.scoreOf(member);
      if (previous === score || !allows(options, previous, score)) continue;
      if (set.set(member, score)) created++;
      else updated++;
    }
    return created + (changed ? updated : 0);
  });
};

/** Increments a sorted-set member's score, and returns the new score. Returns null if ZADD's NX, XX, GT or LT option forbids the change. */
const incrementScore = (keys: Keyspace, key: string, member: string, by: number, condition: Condition): Reply => {
  const previous = keys.collection(SortedSet, key)?.scoreOf(member);
  const score = (previous ?? 0) + by;
  if (Number.isNaN(score)) return NOT_A_NUMBER;
  if (!allows(condition, previous, score)) return null;
  keys.change(SortedSet, key, (set) => set.set(member, score));
  return scoreText(score);
};

export const zincrby = (keys: Keyspace, [key, amount, member]: Words): Reply => {
  const by = parseScore(amount!);
  if (by === undefined) return NOT_A_FLOAT;
  if (member!.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  return incrementScore(keys, key!, member!, by, PLAIN);
};
