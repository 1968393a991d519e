import { outcomeSpecification, outcomeWorld, rulesOf, without } from '@synod/core/specification';
import { test } from 'vitest';
import { expectSafe, expectViolation } from '../assertions.js';

test('every caller receives the true outcome of its command, in every interleaving', () => {
  expectSafe(outcomeSpecification, outcomeWorld, 36);
});

test.each(rulesOf(outcomeSpecification))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(outcomeSpecification, action, rule), outcomeWorld);
});
