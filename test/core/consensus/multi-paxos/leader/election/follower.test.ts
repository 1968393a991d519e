import { describe, expect, test } from 'vitest';
import { ElectionTimeout } from '../../../../../../packages/core/src/consensus/election/election-timeout.js';
import { ElectionTimer } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/election-timer.js';
import { Follower } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/follower.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { ballotOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';

/** Returns a follower that received a heartbeat of ballot 1.b at time 0. */
const following = () => {
  const t = Object.assign(new RoleBench('leader'), { alive: ['b'] });
  const timer = new ElectionTimer(t.context, t.effects, DEFAULTS, () => [], new ElectionTimeout(400, 5000, t.context.random));
  const follower = new Follower(t.context, timer, DEFAULTS);
  follower.onLeaderHeartbeat(ballotOf('1.b'));
  const at = (now: number): Follower => Object.assign(t, { now }) && follower;
  return { t, follower, at };
};

test('a leader counts as fresh until it has missed four heartbeats', () => {
  const { at } = following();
  expect([at(199).freshLeader, at(200).freshLeader, at(200).leader]).toEqual(['b', undefined, 'b']);
  expect([at(300).onLeaderHeartbeat(ballotOf('1.b')), at(499).freshLeader]).toEqual([false, 'b']);
  expect([at(499).onLeaderHeartbeat(ballotOf('2.c')), at(499).freshLeader]).toEqual([true, 'c']);
});

test('the election timer is extended until the leader has been silent for the timeout, plus the local lag', () => {
  const { t, at } = following();
  t.lagMs = 20;
  expect([at(419).onElectionTimeout(), t.timers.election]).toEqual([false, 1]);
  expect([at(420).onElectionTimeout(), at(420).leader, t.timers.election]).toEqual([true, undefined, 140]);
});

test('a preempting ballot names no leader, but delays the next campaign', () => {
  const { at } = following();
  at(1000).yieldTo(ballotOf('2.c'));
  expect([at(1000).leader, at(1000).ballot, at(1399).onElectionTimeout()]).toEqual([undefined, ballotOf('2.c'), false]);
  expect(at(1399).onLeaderHeartbeat(ballotOf('2.c'))).toBe(true);
});

describe('a lost connection', () => {
  test('to the leader ends its freshness and its timeout immediately, and one to another node does not', () => {
    const { t, follower } = following();
    follower.onConnectionLost({ node: 'c' });
    expect([follower.freshLeader, t.timers]).toEqual(['b', {}]);
    follower.onConnectionLost({ node: 'b' });
    expect([follower.freshLeader, t.timers.election, follower.onElectionTimeout()]).toEqual([undefined, 50, true]);
  });

  test('is forgotten at the next heartbeat or preemption', () => {
    for (const recover of ['onLeaderHeartbeat', 'yieldTo'] as const) {
      const { follower } = following();
      follower.onConnectionLost({ node: 'b' });
      follower[recover](ballotOf('1.b'));
      expect(follower.onElectionTimeout()).toBe(false);
    }
  });
});

describe('a quiescent leader', () => {
  const quiescent = () => {
    const bench = following();
    bench.follower.onLeaderQuiesced();
    return bench;
  };

  test('stays fresh without heartbeats, but only if its node is alive', () => {
    expect(quiescent().at(10_000).freshLeader).toBe('b');
    const { t, follower, at } = following();
    t.alive = [];
    follower.onLeaderQuiesced();
    expect([at(10_000).freshLeader, t.timers]).toEqual([undefined, {}]);
  });

  test.each<[string, (follower: Follower) => unknown]>([
    ['a wake-up', (follower) => follower.endQuiescence()],
    ['a heartbeat', (follower) => follower.onLeaderHeartbeat(ballotOf('1.b'))],
    ['a preemption', (follower) => follower.yieldTo(ballotOf('2.c'))],
  ])('gets a full timeout from %s on', (_, wake) => {
    const { t, at } = quiescent();
    wake(at(10_000));
    expect([t.timers.election, at(10_200).freshLeader, at(10_399).onElectionTimeout()]).toEqual([400, undefined, false]);
  });

  test('times out from its last node heartbeat once its node is silent', () => {
    const { t, at } = quiescent();
    expect([at(10_000).nodeSilent('c', 9700), at(10_000).nodeSilent('b', 9700), at(10_000).nodeSilent('b', 0)]).toEqual([
      false,
      true,
      false,
    ]);
    expect([t.timers.election, at(10_000).freshLeader, at(10_099).onElectionTimeout(), at(10_100).onElectionTimeout()]).toEqual([
      100,
      undefined,
      false,
      true,
    ]);
  });

  test('is the only kind whose timeout a wake-up restarts', () => {
    const { at } = following();
    at(300).endQuiescence();
    expect(at(400).onElectionTimeout()).toBe(true);
  });
});

test('a follower whose timer has expired treats the next leader as connected and not quiescent', () => {
  const { t, follower, at } = following();
  follower.onLeaderQuiesced();
  expect(at(1000).onElectionTimeout()).toBe(true);
  expect(follower.nodeSilent('b', 0)).toBe(false);
  follower.endQuiescence();
  expect(t.timers.election).toBe(100);
});
