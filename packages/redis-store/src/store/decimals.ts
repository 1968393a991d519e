/**
 * Number of decimal places in the arithmetic of INCRBYFLOAT. It uses exact fixed-point numbers, so that rounding never differs between
 * machines, and 0.1 + 0.2 is 0.3.
 */
const DECIMAL_PLACES = 17;
const FIXED_POINT_SCALE = 10n ** BigInt(DECIMAL_PLACES);
/** Max number of digits before the decimal point. It is far beyond practical use, and bounds the cost of a command. */
const MAX_EXPONENT = 308;

const DECIMAL = /^([+-]?)([0-9]*)(?:\.([0-9]*))?(?:[eE]([+-]?[0-9]{1,5}))?$/;

/** Parses a decimal, in units of 10^-17. Returns undefined if `text` is not a decimal, or is larger than 10^308. */
export const parseDecimal = (text: string): bigint | undefined => {
  const match = text.length > 400 ? null : DECIMAL.exec(text);
  if (match === null) return undefined;
  const [, sign, whole = '', fraction = '', exponent = '0'] = match;
  const digits = whole + fraction;
  if (digits === '') return undefined;
  const shift = DECIMAL_PLACES + Number(exponent) - fraction.length;
  if (whole.length + Number(exponent) > MAX_EXPONENT) return /[1-9]/.test(digits) ? undefined : 0n;
  const exact = shift >= 0 ? BigInt(digits) * 10n ** BigInt(shift) : rounded(digits, -shift);
  return sign === '-' ? -exact : exact;
};

/** True if the string spells infinity, such as `-inf`. Redis accepts that as a number, but INCRBYFLOAT cannot add it. */
export const isInfinite = (text: string): boolean => /^[+-]?inf(inity)?$/i.test(text);

/** Removes the last `dropCount` digits, rounding half up. */
const rounded = (digits: string, dropCount: number): bigint => {
  const kept = BigInt(digits.slice(0, -dropCount) || '0');
  return digits.length >= dropCount && digits.at(-dropCount)! >= '5' ? kept + 1n : kept;
};

/** Formats a fixed-point number (in units of 10^-17) as Redis's INCRBYFLOAT does: without an exponent or trailing zeros. */
export const formatDecimal = (decimal: bigint): string => {
  const size = decimal < 0n ? -decimal : decimal;
  const fraction = (size % FIXED_POINT_SCALE).toString().padStart(DECIMAL_PLACES, '0').replace(/0+$/, '');
  return `${decimal < 0n ? '-' : ''}${size / FIXED_POINT_SCALE}${fraction === '' ? '' : `.${fraction}`}`;
};
