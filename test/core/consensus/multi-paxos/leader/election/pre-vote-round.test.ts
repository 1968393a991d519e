import { expect, test } from 'vitest';
import { beginOf } from '../../../../../../packages/core/src/consensus/ballot.js';
import { BallotAllocator } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/ballot-allocator.js';
import { PreVoteRound } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/pre-vote-round.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { changingTo, membershipViewOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';

const probing = () => {
  const t = new RoleBench('leader');
  const membershipView = membershipViewOf();
  const ballots = new BallotAllocator(t.context, t.effects, membershipView, DEFAULTS);
  const round = new PreVoteRound(t.context, t.effects, membershipView, ballots);
  round.requestVotes(400, 99.5);
  return { t, membershipView, ballots, round };
};

test('a pre-vote probes again only the acceptors that do not support it, and rounds the silence up', () => {
  const { t, round } = probing();
  expect(t.take('probe')).toMatchObject(['a', 'b', 'c'].map((node) => ({ to: `acceptor@${node}`, silence: 100, era: undefined })));
  expect([round.onReply('a', true), round.onReply('b', false)]).toEqual([false, false]);
  round.requestVotes(400, 100);
  expect(t.receiversOf('probe')).toEqual(['acceptor@b', 'acceptor@c']);
});

test.each([
  [400, true],
  [401, false],
])('support that is %i ms old counts: %s', (ms, counts) => {
  const { t, round } = probing();
  round.onReply('a', true);
  t.now = ms;
  expect(round.onReply('b', true)).toBe(counts);
});

test('a pre-vote starts over with the quorums of both eras once it learns of a ballot in the next era', () => {
  const { t, membershipView, ballots, round } = probing();
  round.onReply('a', true);
  membershipView.learn(changingTo(['c', 'd', 'e']));
  ballots.observe({ round: beginOf(1) + 1, node: 'c' });
  t.clear();
  expect(round.onReply('b', true)).toBe(false);
  expect(t.take('probe')).toMatchObject(['c', 'd', 'e'].map((node) => ({ to: `acceptor@${node}`, silence: 100, era: 1 })));
  expect([round.onReply('d', true), round.onReply('e', true)]).toEqual([false, true]);
});
