import { explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { byTier } from '../../support/tier.js';
import { commitModel } from './commit-model.js';
import { commitSpecification } from './commit-specification.js';

const specification = commitSpecification(2, 2);
const model = commitModel({ turns: 3, loads: byTier(2, 3) });

test('with two owners, every interleaving of three turns keeps the invariants', () => {
  const { violation, exhaustive, states } = explore(specification, model, { states: 10_000_000 });
  expect({ violation, exhaustive }).toEqual({ violation: undefined, exhaustive: true });
  expect(states).toBeGreaterThan(10_000);
});

test.each(rulesOf(specification))('the rule "%s: %s" is necessary', (action, rule) => {
  expect(explore(without(specification, action, rule), model).violation).toBeDefined();
});
