import { expect, test } from 'vitest';
import { beginOf } from '../../../../../../packages/core/src/consensus/ballot.js';
import { BallotAllocator } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/ballot-allocator.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { ballotOf, changingTo, membershipViewOf, settledAt } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';

const ballotsOf = (records: readonly Uint8Array[] = []) => {
  const t = new RoleBench('leader', 'a', { records });
  const membershipView = membershipViewOf();
  return { t, membershipView, ballots: new BallotAllocator(t.context, t.effects, membershipView, DEFAULTS) };
};

test('a ballot is above every ballot that was seen, and is not used again after a restart', () => {
  const { t, ballots } = ballotsOf();
  for (const seen of ['7.b', '3.c']) ballots.observe(ballotOf(seen));
  expect([ballots.hasTaken, ballots.allocate(), ballots.hasTaken, ballots.highest]).toEqual([
    false,
    ballotOf('8.a'),
    true,
    ballotOf('8.a'),
  ]);
  expect(ballotsOf(t.records).ballots.allocate()).toEqual(ballotOf('9.a'));
});

test('an implausibly high ballot is ignored', () => {
  const { ballots } = ballotsOf();
  expect([ballots.observe(ballotOf(`${2 ** 34}.b`)), ballots.allocate()]).toEqual([false, ballotOf('1.a')]);
});

test('the era is that of the highest ballot, or the settled one if that is later', () => {
  const [bySeen, bySettled] = [ballotsOf(), ballotsOf()];
  bySeen.membershipView.learn(changingTo(['a', 'b']));
  expect(bySeen.ballots.era).toBe(0);
  bySeen.ballots.observe({ round: beginOf(1) + 1, node: 'b' });
  bySettled.membershipView.learn(settledAt(0, changingTo(['a', 'b'])));
  expect([bySeen.ballots.era, bySettled.ballots.era, bySettled.ballots.allocate()?.round]).toEqual([1, 1, beginOf(1) + 1]);
});

test('no ballot is taken in an unknown era, even if this node used one there before a restart', () => {
  const { t, membershipView, ballots } = ballotsOf();
  expect(ballots.allocate(1)).toBeUndefined();
  membershipView.learn(changingTo(['a', 'b']));
  expect(ballots.allocate(1)?.round).toBe(beginOf(1) + 1);
  expect(ballotsOf(t.records).ballots.allocate()).toBeUndefined();
});
