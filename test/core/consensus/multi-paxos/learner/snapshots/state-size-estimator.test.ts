import { expect, test } from 'vitest';
import { StateSizeEstimator } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/snapshots/state-size-estimator.js';

test.each([
  ['by the share of the log that was new data before the last snapshot', 100, 1025, 1125],
  ['by at most the size of the log', 100, 5000, 5400],
  ['not at all if the state was shrinking', 100, 500, 500],
  ['by the size of the log until a growth rate is measured', 0, 1000, 1400],
])('the estimated size of a state grows %s', (_, logBytes, snapshotBytes, expected) => {
  const estimator = new StateSizeEstimator(1000);
  estimator.addExecutedBytes(logBytes);
  estimator.recordSnapshotSize(snapshotBytes);
  estimator.addExecutedBytes(400);
  expect([estimator.measured, estimator.estimated]).toEqual([snapshotBytes, expected]);
});
