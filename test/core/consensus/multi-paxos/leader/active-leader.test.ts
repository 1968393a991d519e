import { topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { Proposals } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposals.js';
import { type MultiPaxosMessage, NO_ANSWER } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { EntryType, formatOf, NEWEST_FORMAT, sizeOfEntry } from '../../../../../packages/core/src/replication/log/entry.js';
import { ballotOf, changingTo, entryOf, settledAt } from '../../fixtures.js';
import { ALL_ACCEPTORS, LeaderBench, learnerStateOf, readOf, requestOf } from './leader-bench.js';

const NO_PAYLOAD = new Uint8Array(0);

describe('a new leader', () => {
  test('proposes the recovered entries, no-ops in the gaps and its barrier, and sends heartbeats to acceptors and other leaders', () => {
    const t = new LeaderBench().elect({ votes: [{ slot: 11, ballot: ballotOf('0.b'), entry: entryOf('x') }] });
    expect(t.proposed()).toMatchObject([{ type: EntryType.Noop }, entryOf('x'), { type: EntryType.Barrier, firstBallot: '1.a' }]);
    expect(t.receiversOf('heartbeat')).toEqual(ALL_ACCEPTORS);
    expect(t.take('synod:leaderHeartbeat')).toEqual(
      ['leader@b', 'leader@c'].map((to) => ({ kind: 'synod:leaderHeartbeat', ballot: t.ballot, commit: 10, to })),
    );
    expect(t.receiversOf('synod:leaderTimeInOffice')).toEqual(['leader@b', 'leader@c', 'proposer@a', 'proposer@b', 'proposer@c']);
  });

  test('serves no read and allows no truncation until its barrier is chosen, even if all recovered entries are', () => {
    const t = new LeaderBench({ options: { tail: 0 } }).elect({ votes: [{ slot: 10, ballot: ballotOf('0.b'), entry: entryOf('x') }] });
    for (const node of 'ab')
      t.receive({ kind: 'accepted', ballot: t.ballot, first: 10, count: 1 }, `acceptor@${node}`).progress(node, 50, { snapshot: 50 });
    const truncation = () => t.fire('heartbeat').take('heartbeat').at(-1)?.truncate;
    expect([t.gauges.chosen, t.receive(readOf(1)).beat(1).take('readIndex'), truncation()]).toEqual([11, [], 0]);
    expect(t.vote().acknowledge().take('readIndex')).toEqual([{ kind: 'readIndex', id: 1, index: 12, to: 'proposer@p' }]);
    expect(truncation()).toBe(12);
  });

  test('continues from the log time that the acceptors estimate', () => {
    const t = new LeaderBench();
    const prepare = t.campaign();
    for (const node of 'bc') t.receive({ kind: 'synod:logTimeEstimateReport', time: 70_000 }, `acceptor@${node}`);
    t.now += 30;
    expect(t.promise(prepare, 'bc').proposed()).toMatchObject([{ time: 70_030 }]);
    expect(t.clear().beat(1).notices).toMatchObject([{ event: 'log time ahead' }]);
  });

  describe('of an empty log', () => {
    const waiting = () => new LeaderBench({ learner: { next: 0, format: 1 } }).elect().receive(requestOf(1));

    test('proposes nothing until the nodes have reported their formats', () => {
      const t = waiting().receive({ kind: 'synod:noopFillRequest', slot: 3 });
      expect(t.proposed()).toEqual([]);
      expect(t.supportFormat(NEWEST_FORMAT).proposed()).toMatchObject([{ payload: Uint8Array.of(NEWEST_FORMAT) }, { seq: 1 }]);
    });

    test('proposes its barrier immediately if it knows the formats already', () => {
      const t = new LeaderBench({ learner: { next: 0, format: 1 } }).supportFormat(NEWEST_FORMAT).elect();
      expect(t.proposed().map(formatOf)).toEqual([NEWEST_FORMAT]);
    });

    test('uses format 11 even if the nodes support only an earlier one', () => {
      expect(waiting().supportFormat(1).beat(14).proposed().map(formatOf)[0]).toBe(11);
    });
  });
});

describe('a request', () => {
  test('becomes an entry with its own fields, the log time and the ballot', () => {
    const t = LeaderBench.active();
    const fields = { session: 3, floor: 2, origin: 'q', learner: 'b' };
    t.receive(requestOf(4, fields)).receive(requestOf(0, { session: 0, payload: NO_PAYLOAD }));
    expect(t.proposed()).toEqual([
      { type: EntryType.Batch, time: t.now, seq: 4, payload: Uint8Array.of(4), firstBallot: '1.a', ...fields },
      expect.objectContaining({ type: EntryType.Open, until: undefined }),
    ]);
  });

  test('is not proposed again while its batch is open, unlike the same number of another session', () => {
    const t = LeaderBench.active()
      .receive(requestOf(1))
      .receive(requestOf(1))
      .receive(requestOf(1, { session: 2 }));
    expect(t.proposed().map(({ session }) => session)).toEqual([1, 2]);
    expect(t.vote().receive(requestOf(1)).proposed()).toHaveLength(1);
  });

  test('to open a session is proposed for each proposer', () => {
    const t = new LeaderBench();
    for (const origin of 'pq') t.receive(requestOf(0, { session: 0, origin }));
    expect(
      t
        .elect()
        .proposed()
        .map(({ origin }) => origin),
    ).toEqual(['', 'p', 'q']);
  });

  test('loses its commands after its deadline in log time, and a query for its outcome is always expired', () => {
    const t = LeaderBench.active();
    t.receive(requestOf(1, { until: t.now }))
      .receive(requestOf(2, { until: t.now - 1 }))
      .receive(requestOf(3, { payload: NO_PAYLOAD }));
    expect(t.proposed().map(({ payload, until }) => [payload.length, until])).toEqual([
      [1, t.now],
      [0, t.now - 1],
      [0, 0],
    ]);
  });

  test('with a deadline on the clock of a leader is proposed only by that leader, in time, and without a deadline in the entry', () => {
    const t = LeaderBench.active();
    t.now += 10;
    t.receive(requestOf(1, { ballot: '0.b', until: 999 })).receive(requestOf(2, { ballot: '1.a', until: 10 }));
    expect(t.receive(requestOf(3, { ballot: '1.a', until: 11 })).proposed()).toMatchObject([
      { seq: 3, until: undefined, payload: { length: 1 } },
    ]);
  });

  test('waits while the window is full, and is refused as busy once four more windows are queued', () => {
    const bytes = sizeOfEntry(requestOf(1));
    const t = LeaderBench.active({ options: { window: { slots: 1, bytes } } });
    for (let seq = 1; seq <= 7; seq++) t.receive(requestOf(seq));
    expect([t.proposed().length, t.take('busy')]).toEqual([1, [{ kind: 'busy', session: 1, seq: 7, to: 'proposer@p' }]]);
    expect(t.vote().proposed()).toMatchObject([{ seq: 2 }]);
    expect(t.receive(requestOf(7)).take('busy')).toEqual([]);
  });

  test('is refused as busy while the log is full, or if the guard rejects it', () => {
    const full = LeaderBench.active({ options: { logBytes: 10 } });
    const guarded = LeaderBench.active({ strategies: { guard: () => ({ takes: () => false }) } });
    for (const t of [full, guarded]) expect([t.receive(requestOf(1)).receiversOf('busy'), t.proposed()]).toEqual([['proposer@p'], []]);
  });

  test('that a learner has throttled is proposed at a later heartbeat', () => {
    const t = LeaderBench.active().receive({ kind: 'synod:throttleForSnapshotTransfer', bytes: 10_000 }).receive(requestOf(1));
    expect([t.proposed().length, t.beat(1).proposed().length]).toEqual([0, 1]);
  });
});

describe('a proposal', () => {
  test('is resent after each retry interval to the acceptors that have not voted', () => {
    const t = new LeaderBench().elect().vote('b').clear();
    const resent = Array.from({ length: 12 }, () => t.beat(1).receiversOf('accept').join());
    expect(resent).toEqual([1, 2].flatMap(() => ['', '', '', '', '', 'acceptor@a,acceptor@c']));
  });

  test('carries the commit index and the truncation point, and a chosen one goes to the local learner', () => {
    const t = LeaderBench.active({ options: { tail: 1 } });
    for (const node of 'ab') t.progress(node, 11, { snapshot: 8 });
    expect(t.receive(requestOf(1)).take('accept')[0]).toMatchObject({ ballot: t.ballot, first: 11, commit: 11, truncate: 7 });
    expect(t.fire('commit').take('heartbeat')).toEqual([]);
    expect(t.vote('ab').take('decided')).toMatchObject([{ to: 'learner@a', first: 11, entries: [{ seq: 1 }], answer: true }]);
  });

  test('that is chosen is announced by heartbeat once no proposal has been sent for the commit delay, or on request', () => {
    const t = LeaderBench.active();
    t.now += 3;
    t.receive(requestOf(1)).vote().fire('commit');
    expect(t.take('heartbeat')).toEqual([]);
    expect(t.fire('commit').take('heartbeat')[0]).toMatchObject({ commit: 12, round: NO_ANSWER });
    expect(t.receive(requestOf(2)).vote().receive({ kind: 'announceCommit' }).take('heartbeat')[0]).toMatchObject({ commit: 13 });
  });

  test('that acceptors vote for counts as contact with them', () => {
    const t = LeaderBench.active();
    for (let i = 0; i < 20; i++) t.beat(1, '').vote();
    expect(t.gauges.phase).toBe('active');
  });
});

describe('log time', () => {
  const ticks = (t: LeaderBench) => t.proposed().filter(({ type }) => type === EntryType.Tick);

  test('is written once at the deadline that the learner reported before or after the election', () => {
    const early = LeaderBench.active({ learner: { deadline: 130 } });
    const late = LeaderBench.active().receive(learnerStateOf({ deadline: 130 }));
    for (const t of [early, late])
      expect(ticks(t.fire('tick').receive({ kind: 'synod:logTimeTickTimer' }))).toMatchObject([{ time: 130, firstBallot: '1.a' }]);
  });

  test('follows the deadline of the furthest remote learner only on a node without a learner', () => {
    const remote = LeaderBench.active({ topology: topology({ a: ['leader', 'acceptor'], b: ['*'], c: ['*'] }) });
    const timers = [remote, LeaderBench.active()].map((t) => {
      for (const [applied, ms] of [
        [5, 10],
        [5, 20],
        [4, 30],
      ] as const)
        t.receive({ kind: 'synod:nextDeadlineReport', applied, deadline: t.now + ms });
      return t.timers.tick;
    });
    expect(timers).toEqual([20, undefined]);
  });

  test('steps forward to fresh clock readings on request, and reports that once the entry is chosen', () => {
    const t = LeaderBench.active().receive({ kind: 'synod:resyncLogTime' });
    expect(t.receiversOf('synod:nodeInfoRequest')).toEqual(ALL_ACCEPTORS);
    for (const node of 'abc')
      t.receive({ kind: 'synod:nodeInfoResponse', format: NEWEST_FORMAT, clock: t.now + 60_000 }, `acceptor@${node}`);
    expect([ticks(t.beat(1)), t.notices]).toMatchObject([[{ time: t.now + 60_000 }], []]);
    expect(t.vote().beat(1).notices).toMatchObject([{ event: 'clocks believed' }]);
  });
});

describe('an idle leader', () => {
  const idle = (options?: Parameters<typeof LeaderBench.active>[0]) => Object.assign(LeaderBench.active(options), { alive: ['b', 'c'] });

  test('invites quiescence after eight heartbeats, and stops its heartbeats once the acceptors have acknowledged that', () => {
    const t = idle().beat(8).clear().fire('heartbeat');
    expect(t.take('synod:leaderHeartbeat')).toMatchObject([{ quiesces: true }, { quiesces: true }]);
    expect([t.isQuiescent, t.acknowledge().clear().fire('heartbeat').isQuiescent, t.take('heartbeat')]).toEqual([false, true, []]);
  });

  test('stays active while a proposal is open, a read is recent, or phase 2 is custom', () => {
    expect(idle().receive(requestOf(1)).beat(20).isQuiescent).toBe(false);
    expect(idle().beat(5).receive(readOf(1)).beat(7).isQuiescent).toBe(false);
    expect(idle({ strategies: { phase2: (leader) => new Proposals(leader) } }).beat(20).isQuiescent).toBe(false);
  });

  test.each<MultiPaxosMessage>([
    requestOf(1),
    readOf(1),
    { kind: 'synod:endQuiescence' },
    { kind: 'synod:resyncLogTime' },
    { kind: 'synod:noopFillRequest', slot: 12 },
    { kind: 'synod:nonMemberAvailable', generation: 'x' },
    { kind: 'changeMembers', origin: 'p', hops: 0, id: 1, add: ['d'], remove: [], replace: [], force: false },
  ])('resumes its heartbeats on $kind, and does not count the pause as silence', (message) => {
    const t = idle().quiesce();
    t.now += 10_000;
    t.receive(message, 'acceptor@c');
    expect([t.isQuiescent, t.receiversOf('synod:leaderHeartbeat')]).toEqual([false, ['leader@b', 'leader@c']]);
    expect(t.beat(3, '').gauges.phase).toBe('active');
  });

  test('resumes its heartbeats for a tick, a new truncation point, or the loss of a quorum, and for nothing less', () => {
    expect(
      idle({ learner: { deadline: 5000 } })
        .quiesce()
        .fire('tick').isQuiescent,
    ).toBe(false);
    const t = idle({ options: { tail: 0 } }).quiesce();
    expect([...'ab'].map((node) => t.progress(node, 11, { snapshot: 5 }).isQuiescent)).toEqual([true, false]);
    expect(t.quiesce().progress('c', 11).isQuiescent).toBe(true);
    const afterSilence = (...alive: string[]) =>
      Object.assign(t, { alive }).receive({ kind: 'synod:nodeHeartbeatTimeout', node: 'c', at: 0 }).isQuiescent;
    expect([afterSilence('b'), afterSilence()]).toEqual([true, false]);
    expect(t.beat(3, '').gauges.phase).toBe('active');
  });

  test('confirms its quorum again at the end of the longest pause', () => {
    const t = idle().quiesce().fire('heartbeat');
    expect([t.gauges.phase, t.isQuiescent, t.acknowledge().fire('heartbeat').isQuiescent]).toEqual(['active', false, true]);
  });

  test('releases its lease when it steps down', () => {
    const t = LeaderBench.active({ options: { reads: 'lease' } });
    expect(t.gauges.lease).toBe(false);
    for (const node of 'abc') t.receive({ kind: 'leaseGranted', ballot: t.ballot, asked: t.now }, `acceptor@${node}`);
    expect([t.gauges.lease, t.follow('2.b').receiversOf('synod:leaseRelease')]).toEqual([true, ALL_ACCEPTORS]);
  });
});

describe('an idle leader stays active', () => {
  const idle = () => Object.assign(LeaderBench.active(), { alive: ['b', 'c'] });

  test('while it waits for clock readings', () => {
    expect(idle().receive({ kind: 'synod:resyncLogTime' }).beat(20).isQuiescent).toBe(false);
  });

  test('while an acceptor replies to it but sends no node heartbeats', () => {
    expect(Object.assign(idle(), { alive: ['b'] }).beat(20).isQuiescent).toBe(false);
  });

  test('after a switch of the format', () => {
    const t = LeaderBench.active({ learner: { format: 11 } })
      .quiesce()
      .receive(learnerStateOf({ format: 12 }));
    expect([t.isQuiescent, t.proposed().map(formatOf)]).toEqual([false, [12]]);
  });
});

test('a quiescent leader reports no lease, and a leader that steps down stops its timer for spare acceptors', () => {
  const t = LeaderBench.active({ options: { reads: 'lease' } }).quiesce();
  for (const node of 'abc') t.receive({ kind: 'leaseGranted', ballot: t.ballot, asked: t.now }, `acceptor@${node}`);
  expect(t.gauges.lease).toBe(false);
  t.receive(requestOf(1)).receive(requestOf(2));
  expect([t.timers.spare, t.follow('2.b').timers.spare]).toEqual([5, undefined]);
});

test('a leader counts for truncation only the snapshots of the learners in its own era', () => {
  const t = new LeaderBench({ options: { tail: 0 } }).receive({ kind: 'members', membership: settledAt(0, changingTo(['a', 'b', 'd'])) });
  t.promise(t.campaign('ab'), 'ab').vote('ab');
  const truncationAfter = (node: string) => t.progress(node, 11, { snapshot: 8 }).fire('heartbeat').take('heartbeat').at(-1)?.truncate;
  expect(['a', 'c', 'd'].map(truncationAfter)).toEqual([0, 0, 8]);
});
