import { explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { byTier } from '../../support/tier.js';
import { taskModel } from './task-model.js';
import { taskSpecification } from './task-specification.js';

const model = taskModel({ tasks: 3, claims: byTier(4, 6) });

test('every interleaving of three tasks of one name and their restarts keeps the invariants', () => {
  const { violation, exhaustive, states } = explore(taskSpecification, model, { states: 10_000_000 });
  expect({ violation, exhaustive }).toEqual({ violation: undefined, exhaustive: true });
  expect(states).toBeGreaterThan(1000);
});

test.each(rulesOf(taskSpecification))('the rule "%s: %s" is necessary', (action, rule) => {
  expect(explore(without(taskSpecification, action, rule), model).violation).toBeDefined();
});
