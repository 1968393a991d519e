import { SeededRandom } from '@synod/core/simulation';
import { explore, randomWalk, rulesOf, without } from '@synod/core/specification';
import { forgettingSpecification, forgettingWorld } from '@synod/epaxos/specification';
import { expect, test } from 'vitest';
import { byTier } from '../support/tier.js';

test('of three members, any two can catch up with each other after any truncation', () => {
  const { exhaustive, violation } = explore(forgettingSpecification(3), forgettingWorld(3, 2));
  expect(violation).toBeUndefined();
  expect(exhaustive).toBe(true);
});

test.each([
  [3, 3],
  [4, 2],
  [5, 3],
])('of %i members, any majority can catch up, in histories of %i commands', (members, commands) => {
  const random = new SeededRandom(1);
  const world = forgettingWorld(members, commands);
  const { violation } = randomWalk(forgettingSpecification(members), world, (bound) => random.below(bound), {
    states: byTier(25_000, 100_000),
  });
  expect(violation).toBeUndefined();
});

test.each(rulesOf(forgettingSpecification(3)).filter(([action]) => action === 'forget'))(
  'without the rule "%s: %s", a majority cannot catch up',
  (action, rule) => {
    expect(explore(without(forgettingSpecification(3), action, rule), forgettingWorld(3, 2)).violation).toBeDefined();
  },
);
