import { rulesOf, without } from '@synod/core/specification';
import { test } from 'vitest';
import { formationWorld } from '../../../../packages/core/src/specification/enrolment/model.js';
import { formationSpecification } from '../../../../packages/core/src/specification/enrolment/specification.js';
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

const recording = formationSpecification(names, { recordsLosses: true });

test('if acceptors record their losses, no two data directories vote under one name, although all lose their disks', () => {
  expectSafe(recording, formationWorld(names, 1), 89_178);
});

test('acceptors that have all lost their disks form again, unless only formed acceptors count for them', () => {
  const rule = 'after a recorded loss, only a majority of formed acceptors counts';
  expectViolation(without(recording, 'form', rule), formationWorld(names, 1));
});
