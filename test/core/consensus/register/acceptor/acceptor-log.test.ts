import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  erase,
  recoverAcceptor,
  registerRecord,
  storeRegister,
} from '../../../../../packages/core/src/consensus/register/acceptor/acceptor-log.js';
import { ballot, bytes, versions } from '../arbitraries.js';

test('an acceptor recovers its persisted records in write order', async () => {
  const register = fc.record({ promised: ballot, accepted: ballot, state: bytes });
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.string({ maxLength: 3 }), register), { maxLength: 20 }), (kept) => {
      const records = kept.map(([key, held]) => registerRecord(key, held));
      const state = recoverAcceptor({ records });
      expect(state.registers).toEqual(new Map(kept));
      expect(state.round).toBe(Math.max(0, ...kept.map(([, { promised }]) => promised.round)));
    }),
  );
});

test('a key is erased only if both its promise and its vote are at the ballot of the tombstone', async () => {
  // Few ballots, so that they are often equal.
  const few = fc.record({ round: fc.constantFrom(1, 2), node: fc.constant('a') });
  await fc.assert(
    fc.property(few, few, few, (promised, accepted, tombstone) => {
      const state = recoverAcceptor({ records: [] });
      storeRegister(state, 'k', { promised, accepted, state: new Uint8Array() });
      const same =
        versions.versionAt(promised) === versions.versionAt(tombstone) && versions.versionAt(accepted) === versions.versionAt(tombstone);
      expect(erase(state, 'k', tombstone, [{ node: 'a', age: 2 }])).toBe(same);
      expect(state.ages.get('a')).toBe(2);
    }),
  );
});
