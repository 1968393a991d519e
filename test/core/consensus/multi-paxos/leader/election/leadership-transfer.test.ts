import { topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import type { ActiveLeader } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/active-leader.js';
import { LeaderPreference } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/leader-preference.js';
import { LeadershipTransfer } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/leadership-transfer.js';
import type { PeerTracker } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/peer-tracker.js';
import type { TransferLeadership } from '../../../../../../packages/core/src/wiring/protocol.js';
import { ballotOf, membershipViewOf } from '../../../fixtures.js';
import { RoleBench } from '../../../role-bench.js';
import { LeaderBench, learnerStateOf, requestOf } from '../leader-bench.js';

const transferTo = (to: string | undefined, otherwise: 'stay' | 'leave' = 'stay'): TransferLeadership => ({
  kind: 'synod:transferLeadership',
  to,
  within: 200,
  otherwise,
});

/** Returns a leader with commit index 11 that has received the request. */
const transferring = (request: TransferLeadership, alive = ['b', 'c'], options?: Parameters<typeof LeaderBench.active>[0]) =>
  Object.assign(LeaderBench.active(options), { alive }).receive(request);

const blockedReason = (t: LeaderBench, request: TransferLeadership): unknown =>
  (t.gauges['synod:transferBlockedReason'] as (request: TransferLeadership) => unknown)(request);

describe('a requested transfer', () => {
  test('polls the named node until it has caught up, and then passes on the ballot and the queued requests', () => {
    const t = transferring(transferTo('c'), ['b', 'c'], { options: { window: { slots: 1, bytes: 1000 } } });
    expect([t.receiversOf('synod:progressReportRequest'), t.beat(1).receiversOf('synod:progressReportRequest')]).toEqual([
      ['learner@c'],
      ['learner@c'],
    ]);
    expect(t.receive(requestOf(1)).receive(requestOf(2)).progress('b', 11).progress('c', 10).clear().gauges.phase).toBe('active');
    expect(t.progress('c', 11).take()).toEqual([
      { kind: 'synod:timeoutNow', ballot: t.ballot, to: 'leader@c' },
      { ...requestOf(2), hops: 1, to: 'leader@c' },
    ]);
    expect(t.gauges.phase).toBe('passive');
  });

  test('polls every other live node that the election rule allows', () => {
    expect(transferring(transferTo(undefined)).receiversOf('synod:progressReportRequest')).toEqual(['learner@b', 'learner@c']);
    expect(transferring(transferTo(undefined), ['c']).receiversOf('synod:progressReportRequest')).toEqual(['learner@c']);
    expect(
      transferring(transferTo(undefined), ['b', 'c'], { strategies: { election: () => ['a', 'c'] } }).receiversOf(
        'synod:progressReportRequest',
      ),
    ).toEqual(['learner@c']);
  });

  test('goes immediately to a node without a learner', () => {
    const placed = topology({ a: ['*'], b: ['leader', 'acceptor'], c: ['*'] });
    expect(transferring(transferTo('b'), ['b'], { topology: placed }).receiversOf('synod:timeoutNow')).toEqual(['leader@b']);
  });

  test.each([
    [9, 8, 'leader@b'],
    [8, 9, 'leader@c'],
  ])('that must leave goes to the furthest node at its deadline: of %i and %i slots, %s', (b, c, successor) => {
    const t = transferring(transferTo(undefined, 'leave')).progress('b', b).progress('c', c);
    expect([t.beat(3).receiversOf('synod:timeoutNow'), t.beat(1).receiversOf('synod:timeoutNow')]).toEqual([[], [successor]]);
  });

  test('that may stay ends at its deadline, and reports how far the node lags', () => {
    const request = transferTo('b');
    const t = transferring(request).progress('b', 4);
    expect(blockedReason(t.beat(3), request)).toBeUndefined();
    expect(blockedReason(t.beat(1), request)).toBe('b lacks 7 slots of the log. Wait until it is ready, and try again');
    expect(t.progress('b', 11).gauges.phase).toBe('active');
  });

  test.each([
    [undefined, 'no other eligible node responds'],
    ['b', 'b does not respond'],
    ['x', 'x is not eligible to lead'],
  ])('to %s ends immediately if there is no candidate: %s', (to, reason) => {
    const request = transferTo(to, 'leave');
    expect(blockedReason(transferring(request, []), request)).toBe(reason);
  });

  test('ends when another is requested, and does not outlive its ballot', () => {
    const [first, second] = [transferTo('b'), transferTo('c')];
    const t = transferring(first).receive(second);
    expect(blockedReason(t, first)).toBe('another leadership transfer was requested');
    t.follow('2.b').elect().vote().progress('c', 11);
    expect([t.gauges.phase, blockedReason(t, second)]).toEqual(['active', 'it was elected again']);
    expect(blockedReason(new LeaderBench().receive(first), first)).toBe('it was elected again');
  });

  test('keeps an idle leader active, and raises the goal as more slots are chosen', () => {
    const t = LeaderBench.active()
      .quiesce()
      .receive({ ...transferTo('b'), within: 5000 });
    expect(t.isQuiescent).toBe(false);
    expect(t.receive(requestOf(1)).vote().beat(21).progress('b', 11).gauges.phase).toBe('active');
    expect(t.progress('b', 12).gauges.phase).toBe('passive');
  });
});

describe('rebalancing', () => {
  const preferring = (...order: string[]) =>
    LeaderBench.active({ view: Object.assign(membershipViewOf(), { preferredLeaders: () => order }) });

  test('moves an idle group to the preferred node once that has caught up, unless this node lags', () => {
    const t = preferring('b', 'a').quiesce();
    expect(t.progress('b', 10).take('synod:timeoutNow')).toEqual([]);
    expect(Object.assign(t, { lagMs: 50 }).progress('b', 11).take('synod:timeoutNow')).toEqual([]);
    expect(Object.assign(t, { lagMs: 49 }).progress('b', 11).receiversOf('synod:timeoutNow')).toEqual(['leader@b']);
  });

  test('waits until the group is idle, and leaves a preferred leader in place', () => {
    const t = Object.assign(preferring('b', 'a'), { alive: ['b', 'c'] }).progress('b', 11);
    expect([t.beat(5).receiversOf('synod:timeoutNow'), t.beat(10).receiversOf('synod:timeoutNow')]).toEqual([[], ['leader@b']]);
    expect(preferring('a', 'b').quiesce().progress('a', 11).take('synod:timeoutNow')).toEqual([]);
  });

  test('is not repeated within a minute if leadership returns', () => {
    const t = preferring('b', 'a').quiesce().progress('b', 11);
    const transferredAt = t.now;
    Object.assign(t, { alive: [] }).elect().vote().quiesce();
    const after = (ms: number) =>
      Object.assign(t, { now: transferredAt + ms })
        .progress('b', 11)
        .receiversOf('synod:timeoutNow');
    expect([after(59_999), after(60_000)]).toEqual([[], ['leader@b']]);
  });
});

describe('a preferred follower', () => {
  const following = () =>
    Object.assign(new LeaderBench({ strategies: { election: () => ['a', 'b'] } }), { alive: ['b'] }).follow('1.b', 10);
  const requests = (t: LeaderBench) =>
    t.fire('leadership request').fire('leadership request').clear().fire('leadership request').take('leadershipRequest');

  test('requests leadership, with the time for which it has been ready', () => {
    expect(requests(following())).toMatchObject([{ to: 'leader@b', node: 'a', readyMs: 1000 }]);
  });

  test.each<[string, (t: LeaderBench) => LeaderBench]>([
    ['stops', (t) => t.receive(transferTo(undefined, 'leave'))],
    ['lags', (t) => t.follow('1.b', 11)],
    ['is being repaired', (t) => t.receive(learnerStateOf({ isRepairing: true }))],
    ['reaches no quorum', (t) => Object.assign(t, { alive: [] })],
  ])('requests nothing while it %s', (_, impair) => {
    expect(requests(impair(following()))).toEqual([]);
  });
});

test('a retiring leader passes leadership to the furthest other node that the election rule allows, and redirects its proposer', () => {
  const retire = (...preferred: string[]) => {
    const t = new RoleBench('leader');
    const learners = { executedBy: (node: string) => ({ a: 9, b: 5, c: 7 })[node] };
    const peers = { membershipView: membershipViewOf(), learners } as unknown as PeerTracker;
    const leading = { takeQueuedRequests: () => [], ballot: ballotOf('1.a') } as unknown as ActiveLeader;
    new LeadershipTransfer(
      t.context,
      t.effects,
      peers,
      new LeaderPreference(t.context, peers.membershipView, () => preferred),
      () => {},
    ).transferAfterRemoval(leading);
    return [t.receiversOf('synod:timeoutNow'), t.take('leaderIs')[0]?.node];
  };
  expect([retire(), retire('a', 'b'), retire('a')]).toEqual([
    [['leader@c'], 'c'],
    [['leader@b'], 'b'],
    [[], ''],
  ]);
});
