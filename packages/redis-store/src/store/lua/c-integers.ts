/** Conversions of a Lua number to C's integer types, with the results of x86-64, on which Redis usually runs. */

const MIN_LONG = -(2n ** 63n);

/**
 * Converts a Lua number as C's `(long)` cast does on x86-64: truncates it, and gives the min 64-bit integer if it is out of range or NaN.
 */
export const toLong = (value: number): bigint => (Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : MIN_LONG);

/** Converts a Lua number as C's `(unsigned long)` cast does on x86-64, including for negative and out-of-range values. */
export const toUnsignedLong = (value: number): bigint => {
  if (value >= 2 ** 63) return value < 2 ** 64 ? BigInt(value) : 0n;
  return BigInt.asUintN(64, toLong(value));
};

/** `luaL_checkint`: the low 32 bits of a long. */
export const toInt = (value: number): number => (Math.abs(value) < 2 ** 63 ? value | 0 : 0);

/** Converts a number to a string position, clamped to fit in 32 bits. No string is long enough for the clamping to be visible. */
export const toPosition = (value: number): number =>
  Math.abs(value) < 2 ** 63 ? Math.max(-(2 ** 30), Math.min(2 ** 30, Math.trunc(value))) : -(2 ** 30);
