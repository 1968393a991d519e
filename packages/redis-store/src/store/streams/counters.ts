import { type Integer, normalized } from '../integers.js';
import { hasLegacyRules } from '../rules.js';

/**
 * Converts a value for a delivery or entry counter, which clients can set to any 64-bit integer. Version 1 of the rules stores such
 * counters as doubles.
 */
export const asCounter = (value: Integer): Integer => (hasLegacyRules() ? Number(value) : value);

/** Adds two counters. The sum wraps around at 64 bits, as in Redis. */
export const plus = (one: Integer, other: Integer): Integer => {
  const sum = Number(one) + Number(other);
  if (hasLegacyRules() || (typeof one === 'number' && typeof other === 'number' && Number.isSafeInteger(sum))) return sum;
  return normalized(BigInt.asIntN(64, BigInt(one) + BigInt(other)));
};
