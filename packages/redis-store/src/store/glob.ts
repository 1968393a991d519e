import { Failure } from './reply.js';
import { hasLegacyRules } from './rules.js';
import { chargeSteps } from './work.js';

/** Comparisons that one command or one published message may take, besides the allowance of each match: about 0.1 s. */
const MAX_COMPARISONS = 10_000_000;
/** Enough for ordinary names, so that their number does not matter. */
const COMPARISONS_PER_MATCH = 256;

const PATTERN_TOO_SLOW = new Failure(
  `ERR the pattern needs more than ${MAX_COMPARISONS} comparisons, which would block the node: use a simpler one; nothing happened`,
);

/**
 * Matches Redis's patterns (KEYS, SCAN MATCH): `*`, `?`, `[abc]`, `[^a-z]`, and `\` before a char that means itself. One position to go back to is
 * enough, since only the last `*` can still take more. That takes up to |pattern| × |text|, so all matches of an instance share a budget. Old log
 * entries have no limit.
 */
export class GlobMatcher {
  #left = hasLegacyRules() ? Number.POSITIVE_INFINITY : MAX_COMPARISONS;
  /** Of the current match. */
  #used = 0;

  /** Undefined if the budget does not suffice. */
  matches(pattern: string, text: string, extraComparisons = 0): boolean | undefined {
    this.#left += COMPARISONS_PER_MATCH + extraComparisons;
    this.#used = 0;
    const result = this.#match(pattern, text);
    this.#left = Math.max(0, this.#left - this.#used);
    chargeSteps(this.#used);
    return result;
  }

  #match(pattern: string, text: string): boolean | undefined {
    let p = 0;
    let t = 0;
    let star = -1;
    let retry = 0;
    while (++this.#used <= this.#left) {
      if (pattern[p] === '*') {
        star = p++;
        retry = t;
        if (p === pattern.length) return true;
        continue;
      }
      if (t === text.length) return p >= pattern.length;
      const end = p === pattern.length ? 0 : this.#matchOne(pattern, p, text.charCodeAt(t));
      if (this.#used > this.#left) break;
      if (end > 0) {
        p = end;
        t++;
      } else if (star >= 0) {
        p = star + 1;
        t = ++retry;
      } else return false;
    }
    return undefined;
  }

  /** The position behind the element at `p` if that element matches `code`, else 0. */
  #matchOne(pattern: string, p: number, code: number): number {
    const here = pattern[p];
    if (here === '?') return p + 1;
    if (here === '[') return this.#matchClass(pattern, p, code);
    const literal = here === '\\' && p + 1 < pattern.length ? p + 1 : p;
    return pattern.charCodeAt(literal) === code ? literal + 1 : 0;
  }

  /** A class that is never closed reaches to the pattern's end, as in Redis. */
  #matchClass(pattern: string, open: number, code: number): number {
    let p = open + 1;
    const negated = pattern[p] === '^';
    if (negated) p++;
    let found = false;
    for (; p < pattern.length && pattern[p] !== ']' && ++this.#used <= this.#left; p++) {
      if (pattern[p] === '\\' && p + 1 < pattern.length) {
        if (pattern.charCodeAt(++p) === code) found = true;
      } else if (pattern[p + 1] === '-' && p + 2 < pattern.length) {
        const [low, high] = [pattern.charCodeAt(p), pattern.charCodeAt(p + 2)];
        if (code >= Math.min(low, high) && code <= Math.max(low, high)) found = true;
        p += 2;
      } else if (pattern.charCodeAt(p) === code) found = true;
    }
    return found !== negated ? Math.min(p + 1, pattern.length) : 0;
  }
}

/** The items whose names match the pattern. */
export const filterByGlob = <T>(items: readonly T[], pattern: string, nameOf: (item: T) => string): readonly T[] | Failure => {
  if (pattern === '*') return items;
  const matcher = new GlobMatcher();
  const found: T[] = [];
  for (const item of items) {
    const name = nameOf(item);
    // Work that is linear in the names is no reason to refuse a command.
    const isMatch = matcher.matches(pattern, name, 2 * name.length);
    if (isMatch === undefined) return PATTERN_TOO_SLOW;
    if (isMatch) found.push(item);
  }
  return found;
};
