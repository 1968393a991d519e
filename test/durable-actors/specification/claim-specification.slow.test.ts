import { explore, rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { byTier } from '../../support/tier.js';
import { type ClaimBounds, claimModel } from './claim-model.js';
import { claimSpecification } from './claim-specification.js';

const specification = claimSpecification(2, 3);

const MODELS = {
  'three turns': { turns: 3, claims: byTier(1, 2) },
  'a call that is retried and expires': { turns: 2, claims: byTier(1, 2), hasRetries: true, hasExpiry: true },
  'a call that is retried': { turns: 2, claims: 2, hasRetries: true },
  'a lease that lapses': { turns: 2, claims: byTier(2, 3), sessionLoss: 'lapse' },
  'a pause beyond the lease': { turns: 2, claims: byTier(2, 3), sessionLoss: 'broken lease' },
} satisfies Record<string, ClaimBounds>;

/** Returns the model that has the event against which a rule guards. */
const modelFor = (rule: string): ClaimBounds => {
  if (/expired/.test(rule)) return MODELS['a call that is retried and expires'];
  if (/confirmRead/.test(rule)) return MODELS['a pause beyond the lease'];
  return MODELS[/session|\blease|lapse/.test(rule) ? 'a lease that lapses' : 'a call that is retried'];
};

test.each(Object.entries(MODELS))('with two hosts and %s, every interleaving keeps the invariants', (_, bounds) => {
  const { violation, exhaustive, states } = explore(specification, claimModel(bounds), { states: 10_000_000 });
  expect({ violation, exhaustive }).toEqual({ violation: undefined, exhaustive: true });
  expect(states).toBeGreaterThan(1000);
});

test.each(rulesOf(specification))('the rule "%s: %s" is necessary', (action, rule) => {
  expect(explore(without(specification, action, rule), claimModel(modelFor(`${action}: ${rule}`))).violation).toBeDefined();
});
