import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { healthSpecification, healthWorld } from '../../../../packages/core/src/specification/multi-paxos/health-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

const THREE = ['a', 'b', 'c'];

test('replicas agree on a batch whose error may be local, and only wrong states are replaced', () => {
  const { dangers } = expectSafe(healthSpecification(THREE), healthWorld(THREE), 3876);
  expect(dangers.map(({ what }) => what).sort()).toEqual(['a skip overrules a silent replica', 'both verdicts are requested']);
});

test('a batch that its own node may answer is not skipped without that node', () => {
  expectSafe(healthSpecification(THREE, 'a'), healthWorld(THREE), 3236);
});

test.each(rulesOf(healthSpecification(THREE)))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(healthSpecification(THREE, rule.includes('own node') ? 'a' : undefined), action, rule), healthWorld(THREE));
});
