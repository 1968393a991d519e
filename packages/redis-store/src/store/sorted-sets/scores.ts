import { hasLegacyRules } from '../behaviour-version.js';
import { doubleText, readDouble } from '../doubles.js';
import { parseDigits } from '../integers.js';
import { Failure, type Reply } from '../reply.js';
import { chargeSteps } from '../work-counter.js';
import type { ScoredMember, SortedSet } from './sorted-set.js';

/** Parses a score. Returns undefined if it is not a number, or is beyond the range of a double. */
export const parseScore = (text: string): number | undefined => {
  const plain = parseDigits(text);
  if (plain !== undefined) return plain;
  if (hasLegacyRules()) return text.length > 400 || /x/i.test(text) ? undefined : readDouble(text)?.value;
  const parsed = readDouble(text);
  return parsed?.isInRange ? parsed.value : undefined;
};

/** Redis is more lenient here than with scores: a bound may be empty, start with whitespace, or be out of range. */
const parseBound = (text: string): number | undefined => {
  if (hasLegacyRules()) return parseScore(text);
  return text === '' ? 0 : (parseDigits(text) ?? readDouble(text.replace(/^[ \t-\r]+/, ''))?.value);
};

const SCORE_STEPS = 20;

export const scoreText = (score: number): string => {
  chargeSteps(SCORE_STEPS);
  return hasLegacyRules() && Number.isFinite(score) && score !== 0 ? String(score) : doubleText(score);
};

/** A half-open range of ranks in a sorted set. */
export type Span = readonly [from: number, to: number];

const INVALID_SCORE_RANGE = new Failure('ERR min or max is not a float');
const INVALID_LEX_RANGE = new Failure('ERR min or max not valid string range item');

/** Parses two bounds of one kind, and returns the ranks of the members between them. */
export type RangeSelector = (set: SortedSet, min: string, max: string) => Span | Failure;

const spanOf = (set: SortedSet, isBelow: (item: ScoredMember) => boolean, isWithin: (item: ScoredMember) => boolean): Span => {
  const from = set.countWhile(isBelow);
  return [from, Math.max(from, set.countWhile(isWithin))];
};

/** Selects by score. A bound is `1.5` (inclusive), `(1.5` (exclusive), `-inf` or `+inf`. */
export const byScore: RangeSelector = (set, min, max) => {
  const excludesMin = min.startsWith('(');
  const excludesMax = max.startsWith('(');
  const minScore = parseBound(excludesMin ? min.slice(1) : min);
  const maxScore = parseBound(excludesMax ? max.slice(1) : max);
  if (minScore === undefined || maxScore === undefined) return INVALID_SCORE_RANGE;
  return spanOf(
    set,
    ({ score }) => (excludesMin ? score <= minScore : score < minScore),
    ({ score }) => (excludesMax ? score < maxScore : score <= maxScore),
  );
};

/** Selects lexicographically. A bound is `[a` (inclusive), `(a` (exclusive), or `-` or `+` for the ends. */
export const byLex: RangeSelector = (set, min, max) => {
  if (!/^([-+]$|[[(])/.test(min) || !/^([-+]$|[[(])/.test(max)) return INVALID_LEX_RANGE;
  const comesBefore =
    (bound: string, inclusive: boolean) =>
    ({ key }: ScoredMember): boolean => {
      if (bound === '-' || bound === '+') return bound === '+';
      const text = bound.slice(1);
      return key < text || (key === text && inclusive);
    };
  return spanOf(set, comesBefore(min, min.startsWith('(')), comesBefore(max, max.startsWith('[')));
};

/** Formats members as a flat reply, optionally with each followed by its score. */
export const membersReply = (items: Iterable<ScoredMember>, withScores: boolean): Reply[] =>
  Array.from(items).flatMap(({ key, score }) => (withScores ? [key, scoreText(score)] : [key]));
