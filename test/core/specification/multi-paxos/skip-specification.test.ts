import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { skipSpecification, skipWorld } from '../../../../packages/core/src/specification/multi-paxos/skip-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

const THREE = ['a', 'b', 'c'];

test.each<[readonly string[], number]>([
  [['a'], 9],
  [THREE, 549],
])('a batch that was executed is never skipped (replicas: %j)', (replicas, states) => {
  const { dangers } = expectSafe(skipSpecification(replicas), skipWorld(replicas), states);
  expect(dangers.map(({ what }) => what)).toEqual(['the batch is skipped without force']);
});

test.each(rulesOf(skipSpecification(THREE)))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(skipSpecification(THREE), action, rule), skipWorld(THREE));
});
