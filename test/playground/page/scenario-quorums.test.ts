import { describeCurrentQuorums, quorumIn } from '@synod/playground/page/scenario-quorums';
import { expect, test } from 'vitest';

const NODES = ['a', 'b', 'c'];

test('any majority is called a quorum, except while the members change', () => {
  const quorum = quorumIn({ protocol: 'multi-paxos', nodes: 3, seed: 1, acts: [] }, NODES);
  const memberships = [undefined, { eras: [NODES, NODES], isSettled: false }, { eras: [NODES, NODES], isSettled: true }];
  expect(memberships.map((members) => describeCurrentQuorums(quorum, members))).toEqual([
    'any 2 of 3 are a quorum',
    'the members are changing',
    'any 2 of 3 are a quorum',
  ]);
});
