import { expect, test } from 'vitest';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';

test('truncation requires snapshots on a majority of the voters, or on all learners if they are fewer', () => {
  const placed = (acceptors: string[], learners: string[]) =>
    placementOf({ playing: (role) => (role === 'acceptor' ? acceptors : role === 'learner' ? learners : ['a']) }).snapshots;
  expect(placed(['a', 'b', 'c'], ['a', 'b', 'c', 'd'])).toEqual({ learners: ['a', 'b', 'c'], needed: 2 });
  expect(placed(['a', 'b', 'c'], ['a', 'x'])).toEqual({ learners: ['a', 'x'], needed: 2 });
});
