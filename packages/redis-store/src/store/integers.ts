/** Redis's integers: signed 64-bit, written without a plus sign, spaces or leading zeros. */

/** An integer as a `number` if that is exact, otherwise as a `bigint`. `<` and `===` work on any two. */
export type Integer = number | bigint;

const MIN_INT64 = -(2n ** 63n);
export const MAX_INT64 = 2n ** 63n - 1n;
const CANONICAL = /^(0|-?[1-9][0-9]{0,18})$/;

const ZERO_CHAR_CODE = 48;

/**
 * Fast path for most integers: parses up to 15 digits without leading zeros. Several times as fast as a regular expression and `Number`.
 */
export const parseDigits = (text: string): number | undefined => {
  if (text.length === 0 || text.length > 15) return undefined;
  let value = 0;
  for (let i = 0; i < text.length; i++) {
    const digit = text.charCodeAt(i) - ZERO_CHAR_CODE;
    if (digit < 0 || digit > 9 || (i > 0 && value === 0)) return undefined;
    value = 10 * value + digit;
  }
  return value;
};

/**
 * Parses an integer, as a `number` if that is exact and otherwise as a `bigint`. Returns undefined if `text` is not an integer or does not
 * fit in 64 bits.
 */
export const parseInteger = (text: string): number | bigint | undefined => {
  const plain = parseDigits(text);
  if (plain !== undefined) return plain;
  if (!CANONICAL.test(text)) return undefined;
  if (text.length <= 15) return Number(text);
  const exact = BigInt(text);
  return exact < MIN_INT64 || exact > MAX_INT64 ? undefined : normalized(exact);
};

/** Returns `a + b`, or undefined on 64-bit overflow. */
export const add = (a: number | bigint, b: number | bigint): number | bigint | undefined => {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  const exact = BigInt(a) + BigInt(b);
  return exact < MIN_INT64 || exact > MAX_INT64 ? undefined : normalized(exact);
};

/** Returns `-a`, or undefined for the min 64-bit integer, whose negation overflows. */
export const negate = (a: number | bigint): number | bigint | undefined => {
  if (typeof a === 'number') return a === 0 ? 0 : -a;
  return a === MIN_INT64 ? undefined : normalized(-a);
};

/** Converts a `bigint` to a `number` if it is a safe integer. */
export const normalized = (exact: bigint): number | bigint =>
  exact >= BigInt(Number.MIN_SAFE_INTEGER) && exact <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(exact) : exact;
