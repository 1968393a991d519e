import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { forgettingSpecification, forgettingWorld } from '../../../packages/epaxos/src/specification/compaction.js';
import { expectSafe, expectViolation, sampleViolation } from '../../core/specification/assertions.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';

test('any two of three members can catch up with each other after any truncation', () => {
  expectSafe(forgettingSpecification(3), forgettingWorld(3, 2), 25_903);
});

test.each([
  [3, 3],
  [4, 2],
  [5, 3],
])('any majority can catch up, in random walks with %i members and %i commands', (members, commands) => {
  const search = { seed: FIRST_SEED, states: byTier(25_000, 100_000) };
  expect(sampleViolation(forgettingSpecification(members), forgettingWorld(members, commands), search)).toBeUndefined();
});

test.each(rulesOf(forgettingSpecification(3)).filter(([action]) => action === 'forget'))(
  'without the rule "%s: %s", a majority cannot catch up',
  (action, rule) => {
    expectViolation(without(forgettingSpecification(3), action, rule), forgettingWorld(3, 2));
  },
);
