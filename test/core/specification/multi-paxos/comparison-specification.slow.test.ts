import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import { TIE_BREAK_INTERVAL_MS } from '../../../../packages/core/src/replication/health/health-transition.js';
import {
  comparisonSpecification,
  comparisonWorld,
} from '../../../../packages/core/src/specification/multi-paxos/comparison-specification.js';
import { expectSafe, expectViolation } from '../assertions.js';

const THREE = ['a', 'b', 'c'];

/** At each of three marks, either one replica is outvoted or all states differ. The leader changes, and the last mark is much later. */
const world = comparisonWorld(
  THREE,
  THREE.map((leader, i) => [leader, undefined].map((outlier) => ({ time: i < 2 ? i : TIE_BREAK_INTERVAL_MS, leader, outlier }))),
);

test("replicas copy the majority's state, or else the leader's, and never wait for each other", () => {
  const { dangers } = expectSafe(comparisonSpecification(THREE), world, 3660);
  expect(dangers.map(({ what }) => what)).toEqual(['a second tie is broken']);
});

test.each(rulesOf(comparisonSpecification(THREE)))('removing the rule "%s: %s" violates an invariant', (action, rule) => {
  expectViolation(without(comparisonSpecification(THREE), action, rule), world);
});
