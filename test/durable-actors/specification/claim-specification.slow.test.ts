import { explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { byTier } from '../../support/tier.js';
import { type ClaimBounds, claimModel } from './claim-model.js';
import { claimSpecification } from './claim-specification.js';

const specification = claimSpecification(2, 2);

const MODELS = {
  'two claims': { turns: byTier(2, 3), claims: 2 },
  'a call that is a suspect': { turns: 2, claims: byTier(1, 2), hasSuspects: true },
  'a call that expires': { turns: 2, claims: byTier(1, 2), hasExpiry: true },
  'a lease that lapses': { turns: 2, claims: byTier(2, 3), sessionLoss: 'lapse' },
  'a pause beyond the lease': { turns: 2, claims: byTier(2, 3), sessionLoss: 'broken lease' },
} satisfies Record<string, ClaimBounds>;

/** Returns the model that has the event against which a rule guards. */
const modelFor = (rule: string): ClaimBounds => {
  if (/names/.test(rule)) return MODELS['a call that is a suspect'];
  if (/expired/.test(rule)) return MODELS['a call that expires'];
  if (/confirmRead/.test(rule)) return MODELS['a pause beyond the lease'];
  return MODELS[/session|\blease|lapse/.test(rule) ? 'a lease that lapses' : 'two claims'];
};

test.each(Object.entries(MODELS))('with two hosts and %s, every interleaving keeps the invariants', (_, bounds) => {
  const { violation, exhaustive, states } = explore(specification, claimModel(bounds), { states: 10_000_000 });
  expect({ violation, exhaustive }).toEqual({ violation: undefined, exhaustive: true });
  expect(states).toBeGreaterThan(1000);
});

test.each(rulesOf(specification))('the rule "%s: %s" is necessary', (action, rule) => {
  expect(explore(without(specification, action, rule), claimModel(modelFor(`${action}: ${rule}`))).violation).toBeDefined();
});
