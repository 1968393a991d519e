import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deepCopy } from '../../../../packages/core/src/replication/legacy/deep-copy.js';
import { decodeData, encodeData } from '../../../../packages/core/src/replication/values/compatible-data-encoding.js';
import { plainCopy } from '../../../../packages/core/src/replication/values/plain-copy.js';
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
    stringUnit: 'binary',
    key: fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('__proto__', 'constructor', '\ud800', '7', '')),
  })
  .filter((value) => isDeepStrictEqual(value, value) && !hasInvalidDate(value));

const hasInvalidDate = (value: unknown): boolean => !isDeepStrictEqual(structuredClone(value), value);

test('any JavaScript data survive a snapshot unchanged', async () => {
  await fc.assert(
    fc.property(data, (value) => {
      expect(isDeepStrictEqual(kept(value), value)).toBe(true);
      expect(isDeepStrictEqual(plainCopy(value).copy, value)).toBe(true);
    }),
    { numRuns: byTier(3000, 12000), seed: FIRST_SEED },
  );
});

test('plainCopy copies shared objects, instances and non-data as the recursive copier of earlier releases does', async () => {
  class Point {
    x = 1;
    move = (): void => {};
  }
  const shared = { list: [new Date(1)] };
  const cyclic: unknown[] = [];
  cyclic.push(cyclic);
  const odd = [
    shared,
    cyclic,
    new Point(),
    new URL('http://127.0.0.1'),
    new Error('e'),
    () => {},
    { f: () => {} },
    Symbol.iterator,
    /b/.exec('ab'),
  ];
  const values = [
    ...odd,
    Object.assign(new Array(2), { named: 1 }),
    Buffer.from('x'),
    new DataView(new ArrayBuffer(2)),
    new Map([[shared, shared]]),
  ];
  await fc.assert(
    fc.property(
      fc.anything({ values: [fc.constantFrom<unknown>(...values), data], withMap: true, withSet: true, maxKeys: 3 }),
      fc.boolean(),
      (value, unshares) => {
        const [now, before] = [plainCopy(value, { unshares, legacy: 'state' }), deepCopy(value, unshares ? 'own' : 'as it is')];
        expect([encodeData(now.copy), now.lost?.found]).toEqual([encodeData(before.copy), before.lost?.found]);
        expect(now.instance).toBe(before.instance);
      },
    ),
    { numRuns: byTier(300, 3000), seed: FIRST_SEED },
  );
});
