import { rulesOf, without } from '@synod/core/specification';
import { test } from 'vitest';
import { lateWorkWorld } from '../../../../packages/core/src/specification/calls/late-work-model.js';
import { lateWorkSpecification } from '../../../../packages/core/src/specification/calls/late-work-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

const deadline = 2;
const specification = lateWorkSpecification(deadline);
const model = lateWorkWorld({ deadline, lives: 3 });

test('a node never starts a forwarded request after its caller has timed out', () => {
  expectSafe(specification, model, 3030);
});

test.each(rulesOf(specification))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(specification, action, rule), model);
});
