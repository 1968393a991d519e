import { hasLegacyRules } from './behaviour-version.js';
import { Failure } from './reply.js';
import { chargeSteps } from './work-counter.js';

/**
 * Max character comparisons that glob matching may use for one command or one published message: about 0.1 s of work. Each name that is
 * matched adds `COMPARISONS_PER_MATCH` to this budget.
 */
const MAX_COMPARISONS = 10_000_000;
/**
 * Character comparisons that each matched name adds to the work limit for glob matching. That is enough for an ordinary name, so a large
 * number of names alone never exceeds the limit.
 */
const COMPARISONS_PER_MATCH = 256;

const PATTERN_TOO_SLOW = new Failure(
  `ERR the pattern needs more than ${MAX_COMPARISONS} comparisons, which would block the node: use a simpler one; nothing happened`,
);

/**
 * Matches Redis's glob patterns (KEYS, SCAN MATCH): `*`, `?`, `[abc]`, `[^a-z]`, and `\` to escape a char. One backtracking position is
 * enough, since only the last `*` can still consume more. A match takes up to |pattern| × |text| comparisons, so all matches of an instance
 * share a budget. Log entries with version 1 semantics (`behaviour-version.ts`) have no limit.
 */
export class GlobMatcher {
  #budget = hasLegacyRules() ? Number.POSITIVE_INFINITY : MAX_COMPARISONS;
  #used = 0;

  /** Returns true if `text` matches the pattern, or undefined if the budget is exhausted first. */
  matches(pattern: string, text: string, extraComparisons = 0): boolean | undefined {
    this.#budget += COMPARISONS_PER_MATCH + extraComparisons;
    this.#used = 0;
    const result = this.#match(pattern, text);
    this.#budget = Math.max(0, this.#budget - this.#used);
    chargeSteps(this.#used);
    return result;
  }

  #match(pattern: string, text: string): boolean | undefined {
    let p = 0;
    let t = 0;
    let star = -1;
    let retry = 0;
    while (++this.#used <= this.#budget) {
      if (pattern[p] === '*') {
        star = p++;
        retry = t;
        if (p === pattern.length) return true;
        continue;
      }
      if (t === text.length) return p >= pattern.length;
      const end = p === pattern.length ? 0 : this.#matchOne(pattern, p, text.charCodeAt(t));
      if (this.#used > this.#budget) break;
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

  /** Returns the position after the pattern element at `p` if that element matches `code`, else 0. */
  #matchOne(pattern: string, p: number, code: number): number {
    const here = pattern[p];
    if (here === '?') return p + 1;
    if (here === '[') return this.#matchClass(pattern, p, code);
    const literal = here === '\\' && p + 1 < pattern.length ? p + 1 : p;
    return pattern.charCodeAt(literal) === code ? literal + 1 : 0;
  }

  /**
   * Returns the pattern position after a class such as `[a-z]` if the char `code` matches it, else 0. An unclosed class extends to the end
   * of the pattern, as in Redis.
   */
  #matchClass(pattern: string, open: number, code: number): number {
    let p = open + 1;
    const negated = pattern[p] === '^';
    if (negated) p++;
    let found = false;
    for (; p < pattern.length && pattern[p] !== ']' && ++this.#used <= this.#budget; p++) {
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

/** Returns the items whose names match the pattern, or an error if matching exceeds the budget. */
export const filterByGlob = <T>(items: readonly T[], pattern: string, nameOf: (item: T) => string): readonly T[] | Failure => {
  if (pattern === '*') return items;
  const matcher = new GlobMatcher();
  const found: T[] = [];
  for (const item of items) {
    const name = nameOf(item);
    // Allow extra comparisons for long names: work that is linear in their length is no reason to refuse a command.
    const isMatch = matcher.matches(pattern, name, 2 * name.length);
    if (isMatch === undefined) return PATTERN_TOO_SLOW;
    if (isMatch) found.push(item);
  }
  return found;
};
