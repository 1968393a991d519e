import { formationSpecification, formationWorld, rulesOf, without } from '@synod/core/specification';
import { test } from 'vitest';
import { byTier } from '../../../support/tier.js';
import { expectSafe, expectViolation } from '../assertions.js';

const names = ['a', 'b', 'c'];
const formation = formationSpecification(names);

const losses = byTier(2, 3);

test(`no two data directories vote under one name, with three acceptors that each lose their disk up to ${losses} times`, () => {
  expectSafe(formation, formationWorld(names, losses), byTier(114_759, 422_921));
});

test.each(rulesOf(formation))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(formation, action, rule), formationWorld(names, 1));
});
