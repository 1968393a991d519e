/** Matches a floating-point number in decimal notation, such as `-1.5e3`. This file parses and formats doubles as Redis 7.2 does. */

const DECIMAL = /^[+-]?([0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:e[+-]?[0-9]+)?$/i;
const HEXADECIMAL = /^([+-]?)0x(?=\.?[0-9a-f])([0-9a-f]*)(?:\.([0-9a-f]*))?(?:p([+-]?[0-9]+))?$/i;
const INFINITY = /^([+-]?)inf(?:inity)?$/i;

/** Max number of significant digits that are read from a hexadecimal number. Further digits are below the precision of a double. */
const MAX_HEX_DIGITS = 32;

interface ParsedDouble {
  readonly value: number;
  /** True if the number fits in a double: it neither overflowed to infinity nor underflowed to zero. */
  readonly isInRange: boolean;
}

const rounded = (value: number, digits: string): ParsedDouble => ({
  value,
  isInRange: Number.isFinite(value) && (value !== 0 || !/[^0.]/.test(digits)),
});

/** Parses the whole string like C's `strtod`, but rejects leading whitespace and NaN. */
export const readDouble = (text: string): ParsedDouble | undefined => {
  const decimal = DECIMAL.exec(text);
  if (decimal !== null) return rounded(Number(text), decimal[1]!);
  const infinity = INFINITY.exec(text);
  if (infinity !== null) return { value: infinity[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY, isInRange: true };
  const hexadecimal = HEXADECIMAL.exec(text);
  if (hexadecimal === null) return undefined;
  const [, sign, whole, fraction = '', exponent = '0'] = hexadecimal;
  const digits = (whole + fraction).replace(/^0+/, '');
  const kept = digits.slice(0, MAX_HEX_DIGITS);
  const power = Math.max(-2000, Math.min(2000, Number(exponent) + 4 * (digits.length - kept.length - fraction.length)));
  // Scale in two steps, because `2 ** power` itself may be out of range.
  const size = Number(BigInt(`0x0${kept}`)) * 2 ** (power >> 1) * 2 ** (power - (power >> 1));
  return rounded(sign === '-' ? -size : size, digits);
};

/** Formats a double: integers up to 2^62 with all their digits, other numbers with the fewest digits that identify them. */
export const doubleText = (value: number): string => {
  if (Number.isSafeInteger(value)) return Object.is(value, -0) ? '-0' : String(value);
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  const size = Math.abs(value);
  if (Number.isInteger(value) && size <= 2 ** 62) return String(BigInt(value));
  if (size >= 1e-3 && size < 1e4) return String(value);
  const scientific = value.toExponential();
  const [mantissa, exponent] = scientific.split('e') as [string, string];
  const digits = mantissa.replace(/[-.]/g, '');
  const zeros = Number(exponent) + 1 - digits.length;
  if (zeros > 7 || zeros <= -7) return scientific;
  return zeros < 0 ? String(value) : `${value < 0 ? '-' : ''}${digits}${'0'.repeat(zeros)}`;
};
