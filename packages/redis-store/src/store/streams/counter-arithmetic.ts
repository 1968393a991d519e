import { hasLegacyRules } from '../behaviour-version.js';
import { type Integer, normalized } from '../integers.js';

/**
 * Prepares a 64-bit integer for storage in one of a stream's counters of deliveries or entries. Log entries with legacy behaviour
 * (`behaviour-version.ts`) round it to a double, as earlier releases did.
 */
export const asCounter = (value: Integer): Integer => (hasLegacyRules() ? Number(value) : value);

/** Adds to one of a stream's counters of deliveries or entries. The sum wraps around at 64 bits, as in Redis. */
export const plus = (one: Integer, other: Integer): Integer => {
  const sum = Number(one) + Number(other);
  if (hasLegacyRules() || (typeof one === 'number' && typeof other === 'number' && Number.isSafeInteger(sum))) return sum;
  return normalized(BigInt.asIntN(64, BigInt(one) + BigInt(other)));
};
