import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeData, encodeData } from '../../../../packages/core/src/replication/values/compatible-data-encoding.js';
import { deepCopy } from '../../../../packages/core/src/replication/values/deep-copy.js';
import { byTier, FIRST_SEED } from '../../../support/tier.js';

const kept = <Data>(data: Data): Data => decodeData(encodeData(data)) as Data;

/** Any JavaScript data, except invalid dates, which are never equal. */
const data = fc
  .anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withNullPrototype: true,
    withSet: true,
    withSparseArray: true,
    withTypedArray: true,
    withUnicodeString: true,
    key: fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('__proto__', 'constructor', '\ud800', '7', '')),
  })
  .filter((value) => isDeepStrictEqual(value, value) && !hasInvalidDate(value));

const hasInvalidDate = (value: unknown): boolean => !isDeepStrictEqual(structuredClone(value), value);

test('any JavaScript data survive a snapshot unchanged', () => {
  fc.assert(
    fc.property(data, (value) => {
      expect(isDeepStrictEqual(kept(value), value)).toBe(true);
      expect(isDeepStrictEqual(deepCopy(value).copy, value)).toBe(true);
    }),
    { numRuns: byTier(3000, 12000), seed: FIRST_SEED },
  );
});
