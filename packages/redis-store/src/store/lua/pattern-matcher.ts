import { hasLegacyRules } from '../behaviour-version.js';

/** Special values for a capture's length: the capture is still open, or it is a position capture. */
const [OPEN, POSITION] = [-1, -2];

/** Max recursion depth of a match. Quantifiers and captures each add a level. */
const MAX_DEPTH = 200;

const ATTEMPT_STEPS = 2;

/** An invalid pattern in a script. The message is the one that Lua uses. */
export class PatternError extends Error {}

const isIn = (code: number, first: string, last: string): boolean => code >= first.charCodeAt(0) && code <= last.charCodeAt(0);
const isDigit = (code: number): boolean => isIn(code, '0', '9');
const isLower = (code: number): boolean => isIn(code, 'a', 'z');
const isUpper = (code: number): boolean => isIn(code, 'A', 'Z');
const isAlpha = (code: number): boolean => isLower(code) || isUpper(code);
const isPrintable = (code: number): boolean => code > 32 && code < 127;

/** The character classes such as `%a`, in ASCII regardless of the locale. */
const CLASSES: Readonly<Record<string, (code: number) => boolean>> = {
  a: isAlpha,
  c: (code) => code < 32 || code === 127,
  d: isDigit,
  l: isLower,
  p: (code) => isPrintable(code) && !isAlpha(code) && !isDigit(code),
  s: (code) => code === 32 || (code >= 9 && code <= 13),
  u: isUpper,
  w: (code) => isAlpha(code) || isDigit(code),
  x: (code) => isDigit(code) || isIn(code, 'a', 'f') || isIn(code, 'A', 'F'),
  z: (code) => code === 0,
};

/**
 * Lua's pattern matching, reimplemented so that its work can be limited. Lua's own C code can backtrack for hours on a short string, and no
 * hook can interrupt it; here every attempt costs one step of the script's budget.
 */
export class PatternMatcher {
  #captures: { start: number; length: number }[] = [];
  #depth = 0;

  constructor(
    private readonly text: string,
    private readonly pattern: string,
    private readonly spend: (steps: number) => void,
  ) {}

  /**
   * Matches the Lua pattern against the text at offset `start`, and returns where the match ends, or -1. `from` is the offset at which to
   * start in the pattern, after any `^` anchor.
   */
  matchAt(start: number, from: number): number {
    this.#captures = [];
    this.#depth = 0;
    this.#charge(ATTEMPT_STEPS);
    return this.#match(start, from);
  }

  /**
   * Returns the captures of the last match, as strings or 1-based positions. If there are none and `whole` is set, returns the whole match.
   */
  captures(start: number, end: number, whole: boolean): (string | number)[] {
    if (this.#captures.length === 0 && whole) return [this.text.slice(start, end)];
    return this.#captures.map((_, i) => this.#capture(i));
  }

  /** Log entries with legacy behaviour (`behaviour-version.ts`) are exempt, because earlier releases did not count this work. */
  #charge(steps: number): void {
    if (steps > 0 && !hasLegacyRules()) this.spend(steps);
  }

  #capture(index: number): string | number {
    const { start, length } = this.#captures[index]!;
    if (length === OPEN) throw new PatternError('unfinished capture');
    return length === POSITION ? start + 1 : this.text.slice(start, start + length);
  }

  #match(start: number, from: number): number {
    if (++this.#depth > MAX_DEPTH) throw new PatternError('pattern too complex');
    const end = this.#matchElements(start, from);
    this.#depth--;
    return end;
  }

  #matchElements(start: number, from: number): number {
    const { text, pattern } = this;
    let [s, p] = [start, from];
    for (;;) {
      this.spend(1);
      if (p === pattern.length) return s;
      const here = pattern[p];
      if (here === '(') return pattern[p + 1] === ')' ? this.#open(s, p + 2, POSITION!) : this.#open(s, p + 1, OPEN!);
      if (here === ')') return this.#close(s, p + 1);
      if (here === '$' && p + 1 === pattern.length) return s === text.length ? s : -1;
      if (here === '%' && /[bf0-9]/.test(pattern[p + 1] ?? '')) {
        [s, p] = this.#special(s, p + 1);
        if (s < 0) return -1;
        continue;
      }
      const end = this.#classEnd(p);
      const quantifier = pattern[end];
      if (quantifier === '*') return this.#greedy(s, p, end, 0);
      if (quantifier === '+') return this.#greedy(s, p, end, 1);
      if (quantifier === '-') return this.#lazy(s, p, end);
      const matches = this.#single(s, p, end);
      if (quantifier === '?') {
        const longer = matches ? this.#match(s + 1, end + 1) : -1;
        if (longer >= 0) return longer;
        p = end + 1;
      } else if (matches) {
        s++;
        p = end;
      } else return -1;
    }
  }

  #open(s: number, p: number, length: number): number {
    if (this.#captures.length === 32) throw new PatternError('too many captures');
    this.#captures.push({ start: s, length });
    const count = this.#captures.length;
    const end = this.#match(s, p);
    if (end < 0) this.#captures.length = count - 1;
    return end;
  }

  #close(s: number, p: number): number {
    const capture = this.#captures.findLast(({ length }) => length === OPEN);
    if (capture === undefined) throw new PatternError('invalid pattern capture');
    capture.length = s - capture.start;
    const end = this.#match(s, p);
    if (end < 0) capture.length = OPEN!;
    return end;
  }

  /**
   * Matches `%bxy`, `%f[set]` or a back reference such as `%1`. Returns the next offsets in the text and the pattern; the text offset is -1
   * if there is no match.
   */
  #special(s: number, p: number): [number, number] {
    const { text, pattern } = this;
    if (pattern[p] === 'b') return [this.#balance(s, p + 1), p + 3];
    if (pattern[p] === 'f') {
      if (pattern[p + 1] !== '[') throw new PatternError("missing '[' after '%f' in pattern");
      const end = this.#classEnd(p + 1);
      const before = s === 0 ? 0 : text.charCodeAt(s - 1);
      const after = s === text.length ? 0 : text.charCodeAt(s);
      return [!this.#inSet(before, p + 1, end - 1) && this.#inSet(after, p + 1, end - 1) ? s : -1, end];
    }
    const index = Number(pattern[p]) - 1;
    if (this.#captures[index] === undefined || this.#captures[index].length === OPEN) throw new PatternError('invalid capture index');
    const captured = String(this.#capture(index));
    this.#charge(captured.length >> 3);
    return [text.startsWith(captured, s) ? s + captured.length : -1, p + 1];
  }

  #balance(s: number, p: number): number {
    const { text, pattern } = this;
    if (p + 1 >= pattern.length) throw new PatternError('unbalanced pattern');
    if (text[s] !== pattern[p]) return -1;
    let open = 1;
    for (let at = s + 1; at < text.length; at++) {
      this.spend(1);
      if (text[at] === pattern[p + 1]) {
        if (--open === 0) return at + 1;
      } else if (text[at] === pattern[p]) open++;
    }
    return -1;
  }

  #greedy(s: number, p: number, end: number, minCount: number): number {
    let count = 0;
    while (this.#single(s + count, p, end)) count++;
    this.spend(count);
    for (; count >= minCount; count--) {
      const rest = this.#match(s + count, end + 1);
      if (rest >= 0) return rest;
    }
    return -1;
  }

  #lazy(start: number, p: number, end: number): number {
    for (let s = start; ; s++) {
      const rest = this.#match(s, end + 1);
      if (rest >= 0) return rest;
      if (!this.#single(s, p, end)) return -1;
    }
  }

  /** Returns the end of the single-char pattern element at `p`. */
  #classEnd(p: number): number {
    const { pattern } = this;
    if (pattern[p] === '%') {
      if (p + 1 === pattern.length) throw new PatternError("malformed pattern (ends with '%')");
      return p + 2;
    }
    if (pattern[p] !== '[') return p + 1;
    let at = pattern[p + 1] === '^' ? p + 2 : p + 1;
    do {
      if (at >= pattern.length) throw new PatternError("malformed pattern (missing ']')");
      at += pattern[at] === '%' ? 2 : 1;
    } while (pattern[at] !== ']');
    this.#charge((at - p) >> 3);
    return at + 1;
  }

  #single(s: number, p: number, end: number): boolean {
    const { text, pattern } = this;
    if (s >= text.length) return false;
    const code = text.charCodeAt(s);
    if (pattern[p] === '.') return true;
    if (pattern[p] === '%') return isOfClass(code, pattern[p + 1]!);
    return pattern[p] === '[' ? this.#inSet(code, p, end - 1) : pattern.charCodeAt(p) === code;
  }

  /** True if the char is in the set that extends from the `[` at `open` to the `]` at `close`. */
  #inSet(code: number, open: number, close: number): boolean {
    const { pattern } = this;
    const negated = pattern[open + 1] === '^';
    this.#charge((close - open) >> 3);
    for (let p = negated ? open + 2 : open + 1; p < close; p++) {
      if (pattern[p] === '%') {
        if (isOfClass(code, pattern[++p]!)) return !negated;
      } else if (pattern[p + 1] === '-' && p + 2 < close) {
        if (code >= pattern.charCodeAt(p) && code <= pattern.charCodeAt(p + 2)) return !negated;
        p += 2;
      } else if (pattern.charCodeAt(p) === code) return !negated;
    }
    return negated;
  }
}

/** True if the char matches `%name`. An upper-case letter negates its class, and any char that is not a class name matches itself. */
const isOfClass = (code: number, name: string): boolean => {
  const predicate = CLASSES[name.toLowerCase()];
  if (predicate === undefined) return name.charCodeAt(0) === code;
  return predicate(code) === isLower(name.charCodeAt(0));
};

/** Max needle length that V8 searches for in linear time. A longer needle can take the product of both lengths. */
const MAX_NEEDLE_CHARS = 64;

/** `text.indexOf(needle, start)`, charging for the characters that it compares. */
export const findPlain = (text: string, needle: string, start: number, spend: (steps: number) => void): number => {
  if (hasLegacyRules()) {
    spend((text.length - start) >> 3);
    return text.indexOf(needle, start);
  }
  const head = needle.slice(0, MAX_NEEDLE_CHARS);
  for (let from = start; ;) {
    const at = text.indexOf(head, from);
    spend(((at < 0 ? text.length : at) - from + needle.length) >> 3);
    if (at < 0 || text.startsWith(needle, at)) return at;
    from = at + 1;
  }
};
