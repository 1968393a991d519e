import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RECENT_CHANGES_PER_PROPOSER } from '../../../../packages/core/src/consensus/register/version-allocator.js';
import { ballot, PROPOSERS, state, versions } from './arbitraries.js';

test('versions are ordered like their ballots', async () => {
  await fc.assert(
    fc.property(ballot, ballot, (one, other) => {
      const order = one.round - other.round || (one.node < other.node ? -1 : one.node > other.node ? 1 : 0);
      expect(Math.sign(versions.versionAt(one) - versions.versionAt(other))).toBe(Math.sign(order));
    }),
  );
});

test('a state records a bounded number of recent changes per proposer, in order', async () => {
  await fc.assert(
    fc.property(state, ({ applied }) => {
      for (let i = 0; i < PROPOSERS.length; i++)
        expect(applied.filter((version) => version % PROPOSERS.length === i).length).toBeLessThanOrEqual(RECENT_CHANGES_PER_PROPOSER);
      expect(applied).toEqual(applied.toSorted((one, other) => one - other));
    }),
  );
});
