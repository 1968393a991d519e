import { colocated } from '@synod/core';
import { expect, test } from 'vitest';
import { CheckQuorum } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/check-quorum.js';
import { placementOf } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';

test('a quorum must have replied within the timeout, and the local acceptor within four timeouts', () => {
  const check = new CheckQuorum('a', placementOf(colocated(['a', 'b', 'c'])), 0);
  expect([check.stepDownReason(100, 100), check.stepDownReason(101, 100)]).toEqual([undefined, 'quorum']);
  for (const node of 'bc') check.markSeen(node, 400);
  expect([check.stepDownReason(400, 100), check.stepDownReason(401, 100)]).toEqual([undefined, 'disk']);
});
