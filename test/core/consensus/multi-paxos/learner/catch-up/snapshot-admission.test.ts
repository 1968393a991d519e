import { expect, test, vi } from 'vitest';
import { SnapshotAdmission } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-admission.js';

test.each([
  [100, true],
  [3_600_000, false],
])('two offers that are %i ms apart allow deleting the own state to make room: %s', (gapMs, mayDelete) => {
  let now = 5000;
  const makeRoomForCopy = vi.fn(() => false);
  const healthContext = {
    context: { now: () => now },
    peers: ['b', 'c'],
    membershipView: { learners: ['a', 'b', 'c'] },
    replica: { next: 7, lostNext: 0, makeRoomForCopy },
  };
  const catchUp = { sizeAtStart: () => 900, abandonSnapshot: () => {} };
  const admission = new SnapshotAdmission(healthContext as never, { catchUp } as never);
  const learnerOn = (node: string) => ({ node, group: 'kv', role: 'learner' });
  admission.admitsOffer(40, learnerOn('b'));
  now += gapMs;
  admission.admitsOffer(45, learnerOn('c'));
  admission.receive({} as never, learnerOn('c'));
  expect(makeRoomForCopy.mock.calls).toEqual([[900, mayDelete]]);
});
