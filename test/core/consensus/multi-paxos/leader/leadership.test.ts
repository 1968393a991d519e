import { topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { NO_BALLOT } from '../../../../../packages/core/src/consensus/ballot.js';
import { MAX_FOLLOWER_QUIESCE_MS } from '../../../../../packages/core/src/consensus/multi-paxos/leader/election/quiescence.js';
import type { Nack } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { EntryType } from '../../../../../packages/core/src/replication/log/entry.js';
import { ballotOf, changingTo, settledAt } from '../../fixtures.js';
import type { Sent } from '../../role-bench.js';
import { ALL_ACCEPTORS, LeaderBench, requestOf } from './leader-bench.js';

const nack = (ballot: string, promised: string): Nack => ({ kind: 'nack', ballot: ballotOf(ballot), promised: ballotOf(promised) });

describe('a follower', () => {
  test('announces a new leader once, to its own proposer', () => {
    const t = new LeaderBench().follow('3.b', 15).follow('3.b', 16);
    expect(t.take()).toEqual([{ kind: 'leaderIs', node: 'b', to: 'proposer@a' }]);
    expect(t.notices).toEqual([{ event: 'following', leader: 'b', ballot: '3.b' }]);
    expect(t.gauges).toMatchObject({ phase: 'passive', leader: 'b', ballot: '3.b', chosen: 16 });
  });

  test("reports its leader's ballot, and not a higher one that has not won", () => {
    const t = new LeaderBench().receive(nack('1.a', '9.c')).follow('3.b');
    expect(t.notices).toEqual([{ event: 'following', leader: 'b', ballot: '3.b' }]);
  });

  test('switches to a higher ballot, and ignores lower and implausible ones', () => {
    const t = new LeaderBench().follow('3.b');
    expect(['2.c', `${2 ** 34}.c`, '4.c'].map((ballot) => t.follow(ballot).gauges.leader)).toEqual(['b', 'b', 'c']);
  });

  test('keeps the highest commit index that a leader or its learner has reported', () => {
    const t = new LeaderBench();
    expect([t.gauges.chosen, t.follow('1.b', 20).gauges.chosen, t.follow('1.b', 12).gauges.chosen]).toEqual([10, 20, 20]);
  });

  test('forwards queued requests when it learns of a leader', () => {
    const t = new LeaderBench().receive(requestOf(1)).follow('1.b');
    expect(t.take('request')).toEqual([{ ...requestOf(1), hops: 1, to: 'leader@b' }]);
  });

  test('waits for its usual timeout unless the leader announces quiescence', () => {
    const t = new LeaderBench();
    t.alive = ['b'];
    expect([t.follow('1.b').timers.election, t.follow('1.b', 0, true).timers.election]).toEqual([100, MAX_FOLLOWER_QUIESCE_MS]);
  });

  test('does not campaign if the election rule omits it, or once it is no longer a member', () => {
    const omitted = new LeaderBench({ strategies: { election: () => ['b'] } });
    const removed = new LeaderBench().receive({ kind: 'members', membership: settledAt(0, changingTo(['b', 'c'])) });
    for (const t of [omitted, removed]) expect(t.fire('election').take('probe')).toEqual([]);
  });

  test('leaves the first election to a live preferred node', () => {
    const t = new LeaderBench({ strategies: { election: () => ['b', 'a'] } });
    t.alive = ['b'];
    expect(t.fire('election').take('probe')).toEqual([]);
  });
});

describe('a candidate', () => {
  test('probes the acceptors, polls the nodes and locates its learner, and then prepares from the executed slot', () => {
    const t = new LeaderBench().fire('election');
    expect([t.gauges.phase, t.receiversOf('synod:nodeInfoRequest'), t.receiversOf('synod:learnerStateRequest')]).toEqual([
      'probing',
      ALL_ACCEPTORS,
      ['learner@a'],
    ]);
    expect(t.support(ballotOf('6.c')).take('prepare')).toMatchObject(
      ALL_ACCEPTORS.map((to) => ({ to, ballot: ballotOf('7.a'), from: 10 })),
    );
    expect([t.gauges.phase, t.timers]).toEqual(['scouting', { election: 400, scout: 150 }]);
  });

  test('starts no phase 1 without a quorum of supporters, or on replies with an implausible promise', () => {
    const t = new LeaderBench().fire('election');
    const [{ nonce }] = t.take('probe') as [Sent<'probe'>];
    const reply = (node: string, silent: boolean, promised = NO_BALLOT) =>
      t.receive({ kind: 'probed', nonce, silent, promised }, `acceptor@${node}`);
    reply('a', true);
    reply('b', false);
    reply('c', true, ballotOf(`${2 ** 34}.c`));
    expect(t.take('prepare')).toEqual([]);
  });

  test('resends Prepare on its timer, and postpones the next campaign on each promise', () => {
    const t = new LeaderBench();
    const prepare = t.campaign();
    expect(t.fire('scout').receiversOf('prepare')).toEqual(ALL_ACCEPTORS);
    expect([t.timers.election, t.promise(prepare, 'b').timers.election, t.gauges.phase]).toEqual([250, 400, 'scouting']);
  });

  test('allows more time after a phase 1 that timed out, but not after a pre-vote that did', () => {
    const t = new LeaderBench().fire('election');
    t.campaign();
    expect(t.timers.election).toBe(400);
    t.campaign();
    expect(t.timers.election).toBe(600);
  });

  test('yields to a higher promise with a longer timeout, and then uses a higher round', () => {
    const t = new LeaderBench();
    t.campaign();
    t.receive(nack('1.a', '5.b'));
    expect([t.gauges, t.timers]).toEqual([
      expect.objectContaining({ phase: 'passive', leader: undefined, ballot: '5.b' }),
      { election: 600 },
    ]);
    // The preempting node may have lost its election too, but no ballot below its own is followed.
    expect(t.follow('4.c').gauges.leader).toBeUndefined();
    expect(t.campaign().ballot).toEqual(ballotOf('6.a'));
  });

  test('ignores a nack for another ballot, and a leader with a lower ballot', () => {
    const t = new LeaderBench().follow('3.b');
    t.now = 1000;
    t.campaign();
    expect(t.receive(nack('2.a', '9.c')).follow('3.b').gauges.phase).toBe('scouting');
  });

  test('abandons phase 1 for a leader with a higher ballot', () => {
    const t = new LeaderBench();
    const prepare = t.campaign();
    t.follow('2.b').promise(prepare, 'abc');
    expect([t.gauges.phase, t.gauges.leader, t.timers.scout]).toEqual(['passive', 'b', undefined]);
  });

  test('that wins stops its election timers, and announces itself to proposers that no other leader role serves', () => {
    const t = new LeaderBench({ topology: topology({ a: ['*'], b: ['*'], c: ['*'], p: ['proposer'] }) }).elect();
    expect(t.receiversOf('leaderIs')).toEqual(['proposer@a', 'proposer@p']);
    expect([t.timers, t.notices]).toEqual([{ heartbeat: 50 }, [{ event: 'leading', ballot: '1.a', from: 10 }]]);
  });

  test('that wins proposes the requests that it has queued', () => {
    expect(new LeaderBench().receive(requestOf(7)).elect().proposed()).toMatchObject([{ type: EntryType.Barrier }, { seq: 7 }]);
  });

  test('sets its timeout to twice the duration of a slow phase 1', () => {
    const t = new LeaderBench();
    const prepare = t.campaign();
    t.now += 350;
    expect(t.promise(prepare, 'bc').follow('2.b').timers.election).toBe(700);
  });

  test('shortens an increased timeout once the log makes progress', () => {
    const t = new LeaderBench();
    t.campaign();
    t.receive(nack('1.a', '5.b')).follow('5.b', 11).campaign();
    expect(t.timers.election).toBe(580);
  });
});

describe('a leader', () => {
  test('steps down at a higher ballot, keeps its commit index, and stops its timers and heartbeats', () => {
    const t = LeaderBench.active().receive(requestOf(1)).receive(requestOf(2)).receive(nack('0.a', '2.b'));
    expect(t.notices).toEqual([{ event: 'stepped down', ballot: '1.a', reason: 'preempted by 2.b', preemptedBy: 'b' }]);
    expect([t.gauges.phase, t.gauges.chosen, t.timers]).toEqual(['passive', 11, { election: 400 }]);
  });

  test('ignores lower ballots, its own ballot, and a late election timer', () => {
    const t = LeaderBench.active().follow('0.c').receive(nack('1.a', '1.a')).receive({ kind: 'electionTimer' });
    expect([t.gauges.phase, t.take()]).toEqual(['active', []]);
  });

  test('counts only votes for its own ballot', () => {
    const t = new LeaderBench().elect();
    for (const node of 'abc') t.receive({ kind: 'accepted', ballot: ballotOf('1.b'), first: 10, count: 1 }, `acceptor@${node}`);
    expect([t.gauges.chosen, t.vote('ab').gauges.chosen]).toEqual([10, 11]);
  });

  test('steps down with a longer timeout when no quorum has replied for the election timeout', () => {
    const t = LeaderBench.active();
    expect([t.beat(8, 'a').gauges.phase, t.beat(1, 'a').gauges.phase, t.timers.election]).toEqual(['active', 'passive', 600]);
    expect(t.notices).toStrictEqual([{ event: 'stepped down', ballot: '1.a', reason: 'no quorum answers' }]);
  });

  test('steps down when its era is settled as ended, and not before', () => {
    const t = LeaderBench.active();
    const membership = changingTo(['a', 'b', 'd/1']);
    expect(t.receive({ kind: 'members', membership }).gauges.phase).toBe('active');
    expect(t.receiversOf('members')).toEqual(['acceptor@a', 'learner@a', 'proposer@a']);
    expect(t.receive({ kind: 'members', membership: settledAt(5, membership) }).notices).toMatchObject([{ reason: 'its era has ended' }]);
  });

  test('without a learner steps down if no learner has the slots before its first', () => {
    const options = { topology: topology({ a: ['leader', 'acceptor'], b: ['*'], c: ['*'] }) };
    const stalled = new LeaderBench(options).elect({ truncated: 10 }).vote().beat(41).clear().progress('b', 9).beat(1);
    expect(stalled.notices).toMatchObject([{ event: 'stepped down', reason: expect.stringContaining('no learner has the entries') }]);
  });
});

describe('a request to take over', () => {
  const takeOver = (t: LeaderBench, ballot: string) => t.clear().receive({ kind: 'synod:timeoutNow', ballot: ballotOf(ballot) });

  test('starts a pre-vote that needs no silence of the leader', () => {
    const t = takeOver(new LeaderBench().follow('3.b'), '3.b');
    expect([t.take('probe').map(({ silence }) => silence), t.receiversOf('synod:learnerStateRequest')]).toEqual([[0, 0, 0], ['learner@a']]);
  });

  test('is ignored if it is outdated, or if this node leads, is in phase 1, or may not lead', () => {
    const scouting = new LeaderBench();
    scouting.campaign();
    const omitted = new LeaderBench({ strategies: { election: () => ['b'] } });
    for (const t of [new LeaderBench().follow('4.c'), LeaderBench.active(), scouting, omitted])
      expect(takeOver(t, '3.b').take()).toEqual([]);
  });
});

test('a candidate ignores the replies to its previous pre-vote', () => {
  const t = new LeaderBench().fire('election');
  const [{ nonce }] = t.take('probe') as [Sent<'probe'>];
  t.follow('1.b');
  t.now += 1000;
  t.fire('election');
  for (const node of 'abc') t.receive({ kind: 'probed', nonce, silent: true, promised: NO_BALLOT }, `acceptor@${node}`);
  expect(t.gauges.phase).toBe('probing');
});

test("a follower ignores the timers of phase 1 and of a leader, and does not announce the leader to other nodes' proposers", () => {
  const t = new LeaderBench({ topology: topology({ a: ['*'], b: ['*'], c: ['*'], p: ['proposer'] }) }).follow('1.b');
  expect(t.receiversOf('leaderIs')).toEqual(['proposer@a']);
  expect(t.receive({ kind: 'synod:prepareRetryTimer' }).receive({ kind: 'heartbeatTimer' }).take()).toEqual([]);
});
