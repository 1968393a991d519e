import { findPlain, Matcher, PatternError } from '../patterns.js';
import { search } from '../string-functions.js';
import { bailOut } from './bailout.js';
import type { Budget } from './budget.js';
import { textWith } from './operations.js';
import type { Value } from './table.js';

const place = (value: Value, otherwise: number): number =>
  value === undefined ? otherwise : typeof value === 'number' && Number.isSafeInteger(value) ? value : bailOut();

/** Builds the `string` library for transpiled scripts, without its rarely used functions. It also provides the methods of strings. */
export const stringLibrary = (budget: Budget): Readonly<Record<string, Value>> => {
  const text = textWith(budget);
  const took = (made: string): string => {
    budget.take(made.length);
    budget.charge(made.length);
    return made;
  };
  const matching = <T>(given: string, pattern: string, work: (matcher: Matcher) => T): T => {
    try {
      return work(new Matcher(given, pattern, (steps) => budget.spend(steps)));
    } catch (error) {
      // Fall back to the interpreter, which reports the line of the error.
      if (error instanceof PatternError) bailOut();
      throw error;
    }
  };
  const finder =
    (isFind: boolean) =>
    (from: Value, by: Value, init: Value, isPlain: Value): Value | readonly Value[] => {
      const [given, pattern, first] = [text(from), text(by), place(init, 1)];
      const start = Math.min(given.length, Math.max(0, first < 0 ? given.length + first : first - 1));
      if (isFind && isPlain !== undefined && isPlain !== false) {
        const at = findPlain(given, pattern, start, (steps) => budget.spend(steps));
        return at < 0 ? undefined : [at + 1, at + pattern.length];
      }
      return matching(given, pattern, (matcher) => {
        const found = search(matcher, given, pattern, start);
        if (found === undefined) return undefined;
        const [begin, end] = found;
        return isFind ? [begin + 1, end, ...matcher.captures(begin, end, false)] : matcher.captures(begin, end, true);
      });
    };
  return {
    len: (from) => text(from).length,
    lower: (from) => took(text(from).replace(/[A-Z]+/g, (letters) => letters.toLowerCase())),
    upper: (from) => took(text(from).replace(/[a-z]+/g, (letters) => letters.toUpperCase())),
    sub: (from, first, last) => {
      const given = text(from);
      const [start, end] = [place(first ?? bailOut(), 1), place(last, -1)];
      const begin = Math.max(0, start < 0 ? given.length + start : start - 1);
      return given.slice(begin, Math.max(begin, end < 0 ? given.length + end + 1 : end));
    },
    find: finder(true),
    match: finder(false),
    gmatch: (from, by) => {
      const [given, pattern] = [text(from), text(by)];
      let at = 0;
      return () =>
        matching(given, pattern, (matcher) => {
          for (; at <= given.length; at++) {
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
