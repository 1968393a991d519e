/** Redis's integers: 64 bits, signed, written without sign, spaces or zeros that need not be there. */

/** A number where that is exact, otherwise a bigint. `<` and `===` work on any two. */
export type Integer = number | bigint;

const MIN = -(2n ** 63n);
const MAX = 2n ** 63n - 1n;
const CANONICAL = /^(0|-?[1-9][0-9]{0,18})$/;

const ZERO = 48;

/** What most numbers are: up to 15 digits, and no zero before others. Several times as fast as a pattern and `Number`. */
export const parseDigits = (text: string): number | undefined => {
  if (text.length === 0 || text.length > 15) return undefined;
  let value = 0;
  for (let i = 0; i < text.length; i++) {
    const digit = text.charCodeAt(i) - ZERO;
    if (digit < 0 || digit > 9 || (i > 0 && value === 0)) return undefined;
    value = 10 * value + digit;
  }
  return value;
};

/** The integer that `text` is: a number where a number is exact, else a bigint; undefined if it is none or does not fit 64 bits. */
export const parseInteger = (text: string): number | bigint | undefined => {
  const plain = parseDigits(text);
  if (plain !== undefined) return plain;
  if (!CANONICAL.test(text)) return undefined;
  if (text.length <= 15) return Number(text);
  const exact = BigInt(text);
  return exact < MIN || exact > MAX ? undefined : normalized(exact);
};

/** `a + b`, or undefined beyond 64 bits. */
export const add = (a: number | bigint, b: number | bigint): number | bigint | undefined => {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  const exact = BigInt(a) + BigInt(b);
  return exact < MIN || exact > MAX ? undefined : normalized(exact);
};

/** `-a`, or undefined for the one integer whose negation does not fit. */
export const negate = (a: number | bigint): number | bigint | undefined => {
  if (typeof a === 'number') return a === 0 ? 0 : -a;
  return a === MIN ? undefined : normalized(-a);
};

export const normalized = (exact: bigint): number | bigint =>
  exact >= BigInt(Number.MIN_SAFE_INTEGER) && exact <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(exact) : exact;
