import { msgpack } from '@synod/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Operation } from '../../../../packages/core/src/consensus/register/operation.js';
import { NO_STATE, type RegisterState } from '../../../../packages/core/src/consensus/register/state.js';
import { byTier } from '../../../support/tier.js';
import { versions } from './arbitraries.js';

describe('an operation', () => {
  /** The attempts of `a`: each is either found by the next attempt or lost, and other proposers change the value in between. */
  const attempts = fc.array(fc.record({ found: fc.boolean(), others: fc.integer({ min: 0, max: 12 }) }), { minLength: 1, maxLength: 8 });

  test('changes the value at most once, whichever of its attempts survive', async () => {
    await fc.assert(
      fc.property(attempts, (rounds) => {
        const codec = msgpack<unknown>();
        let runs = 0;
        const own = new Operation({ change: (value) => [...((value ?? []) as string[]), `own ${++runs}`], query: (value) => value }, codec);
        let there = NO_STATE;
        let at = 0;
        for (const { found, others } of rounds) {
          const decision = own.stateToPropose(there, versions.versionAt({ round: ++at, node: 'a' }), versions);
          if (decision === undefined) throw new Error('the outcome must be known: this proposer made no other change in between');
          if (found) there = decision.state;
          for (let i = 0; i < others; i++) {
            const other = new Operation({ change: (value) => [...((value ?? []) as string[]), 'other'], query: () => 0 }, codec);
            there = other.stateToPropose(there, versions.versionAt({ round: ++at, node: i % 2 === 0 ? 'b' : 'c' }), versions)
              ?.state as RegisterState;
          }
        }
        const value = there.value === undefined ? [] : (codec.decode(there.value) as string[]);
        expect(value.filter((word) => word.startsWith('own')).length).toBe(rounds.some(({ found }) => found) ? 1 : 0);
      }),
      { numRuns: byTier(100, 400) },
    );
  });
});
