import { rulesOf, without } from '@synod/core/specification';
import { test } from 'vitest';
import { outcomeWorld } from '../../../../packages/core/src/specification/calls/outcome-model.js';
import { outcomeSpecification } from '../../../../packages/core/src/specification/calls/outcome-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

test('every caller receives the true outcome of its command, in every interleaving', () => {
  expectSafe(outcomeSpecification, outcomeWorld, 36);
});

test.each(rulesOf(outcomeSpecification))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(outcomeSpecification, action, rule), outcomeWorld);
});
