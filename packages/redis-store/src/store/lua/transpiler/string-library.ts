import { findPlain, PatternError, PatternMatcher } from '../pattern-matcher.js';
import { search } from '../string-functions.js';
import { bailOut } from './bailout.js';
import type { Budget } from './budget.js';
import { textWith } from './operations.js';
import type { Value } from './table.js';

const positionArg = (value: Value, fallback: number): number =>
  value === undefined ? fallback : typeof value === 'number' && Number.isSafeInteger(value) ? value : bailOut();

/** Builds the `string` library for transpiled scripts, without its rarely used functions. It also provides the methods of strings. */
export const stringLibrary = (budget: Budget): Readonly<Record<string, Value>> => {
  const text = textWith(budget);
  const charged = (result: string): string => {
    budget.allocate(result.length);
    budget.charge(result.length);
    return result;
  };
  const withMatcher = <T>(subject: string, pattern: string, work: (matcher: PatternMatcher) => T): T => {
    try {
      return work(new PatternMatcher(subject, pattern, (steps) => budget.spendSteps(steps)));
    } catch (error) {
      // Fall back to the interpreter, which reports the line of the error.
      if (error instanceof PatternError) bailOut();
      throw error;
    }
  };
  const finder =
    (isFind: boolean) =>
    (from: Value, by: Value, init: Value, isPlain: Value): Value | readonly Value[] => {
      const [subject, pattern, first] = [text(from), text(by), positionArg(init, 1)];
      const start = Math.min(subject.length, Math.max(0, first < 0 ? subject.length + first : first - 1));
      if (isFind && isPlain !== undefined && isPlain !== false) {
        const at = findPlain(subject, pattern, start, (steps) => budget.spendSteps(steps));
        return at < 0 ? undefined : [at + 1, at + pattern.length];
      }
      return withMatcher(subject, pattern, (matcher) => {
        const found = search(matcher, subject, pattern, start);
        if (found === undefined) return undefined;
        const [begin, end] = found;
        return isFind ? [begin + 1, end, ...matcher.captures(begin, end, false)] : matcher.captures(begin, end, true);
      });
    };
  return {
    len: (from) => text(from).length,
    lower: (from) => charged(text(from).replace(/[A-Z]+/g, (letters) => letters.toLowerCase())),
    upper: (from) => charged(text(from).replace(/[a-z]+/g, (letters) => letters.toUpperCase())),
    sub: (from, first, last) => {
      const subject = text(from);
      const [start, end] = [positionArg(first ?? bailOut(), 1), positionArg(last, -1)];
      const begin = Math.max(0, start < 0 ? subject.length + start : start - 1);
      return subject.slice(begin, Math.max(begin, end < 0 ? subject.length + end + 1 : end));
    },
    find: finder(true),
    match: finder(false),
    gmatch: (from, by) => {
      const [subject, pattern] = [text(from), text(by)];
      let at = 0;
      return () =>
        withMatcher(subject, pattern, (matcher) => {
          for (; at <= subject.length; at++) {
            const end = matcher.matchAt(at, 0);
            if (end < 0) continue;
            const found = matcher.captures(at, end, true);
            at = end === at ? end + 1 : end;
            return found;
          }
          return undefined;
        });
    },
  };
};
