import { type Topology, topology } from '@synod/core';
import { expect, test, vi } from 'vitest';
import { ProgressReporter } from '../../../../../packages/core/src/consensus/multi-paxos/learner/progress-reporter.js';
import { NEWEST_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import type { Membership } from '../../../../../packages/core/src/replication/log/membership.js';
import type { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { addressOf, changingTo, membershipViewOf, settledAt } from '../../fixtures.js';
import { RoleBench } from '../../role-bench.js';

const LEARNER_ONLY = topology({ a: ['learner'], b: ['*'], c: ['leader', 'acceptor'], d: ['*'] });

const reportsOf = (placed?: Topology) => {
  const t = new RoleBench('learner');
  const replica = {
    ...{ next: 5, time: 9, format: NEWEST_FORMAT, barrier: '1.b' },
    ...{ deadline: undefined as number | undefined, membership: undefined as Membership | undefined },
    health: { current: { isCopy: false } },
    chain: {},
    digestLog: { takeReport: vi.fn(() => 'digests'), discard: vi.fn() },
  };
  const catchUp = { behind: 0, transferProgress: 0, hasLargeResponses: false, isCopying: false };
  const reports = new ProgressReporter(t.context, t.effects, membershipViewOf(placed), replica as unknown as Replica, catchUp);
  const progress = (snapshot = 0) => {
    reports.broadcastProgress(snapshot);
    return t.take('synod:progressReport')[0];
  };
  return { t, replica, catchUp, reports, progress };
};

test('a starting learner reports its position and its snapshot to the local acceptor and leader, if they exist', () => {
  const [full, alone] = [reportsOf(), reportsOf(LEARNER_ONLY)].map(({ t, reports }) => {
    reports.start();
    reports.reportSnapshot(3);
    return t.take();
  });
  expect(full).toEqual([
    { kind: 'synod:resumeLearnerFeed', next: 5, format: NEWEST_FORMAT, to: 'acceptor@a' },
    { kind: 'learnerState', next: 5, behind: 0, fetched: 0, time: 9, format: NEWEST_FORMAT, ballot: '1.b', to: 'leader@a' },
    { kind: 'synod:snapshotSaved', next: 3, to: 'acceptor@a' },
  ]);
  expect(alone).toEqual([]);
});

test('the local leader is notified once of each change of the deadline, the format or the lag', () => {
  const { t, replica, catchUp, reports } = reportsOf();
  reports.start();
  const changes = [() => {}, () => (replica.deadline = 50), () => (replica.format = 3), () => (catchUp.behind = 2)];
  const counts = changes.map((change) => {
    t.clear();
    change();
    for (let i = 0; i < 2; i++) reports.reportChanges();
    return t.take().length;
  });
  expect(counts).toEqual([0, 1, 1, 1]);
});

test('a snapshot counts only once the local acceptor is admitted, because its data may be an old copy', () => {
  const { reports, progress } = reportsOf();
  expect([progress(3)?.snapshot, reportsOf(LEARNER_ONLY).progress(3)?.snapshot]).toEqual([0, 3]);
  reports.admitted();
  expect(progress(3)?.snapshot).toBe(3);
});

test('only every fourth repeated report is sent after three, until the position or the snapshot changes, or the learner lags', () => {
  const { replica, catchUp, reports, progress } = reportsOf();
  reports.admitted();
  const sent = (count: number, snapshot = 0): string => Array.from({ length: count }, () => (progress(snapshot) ? 'x' : '.')).join('');
  expect([sent(10), sent(6, 1)]).toEqual(['xxxxx...x.', 'xxxxx.']);
  expect(reports.isOverdue).toBe(false);
  replica.next++;
  expect([progress(1)?.answers, progress(1)?.answers, sent(4, 1)]).toEqual(['digests', undefined, 'xxx.']);
  catchUp.behind = 1;
  expect(sent(2, 1)).toBe('xx');
});

test('leaders without a learner receive the deadline, rounded up', () => {
  const { t, replica, progress } = reportsOf(LEARNER_ONLY);
  replica.deadline = 7.2;
  progress();
  expect(t.take('synod:nextDeadlineReport')).toEqual([{ kind: 'synod:nextDeadlineReport', applied: 5, deadline: 8, to: 'leader@c' }]);
});

test('only a leader that is no longer a member gets a direct reply', () => {
  const { t, reports } = reportsOf();
  for (const node of 'bx') reports.replyToFormerLeader(addressOf(node, 'leader'), 0);
  expect(t.receiversOf('synod:progressReport')).toEqual(['leader@x']);
});

test('an executed membership is passed once to the local roles and to leaders without a learner, also at startup', () => {
  for (const step of ['start', 'reportChanges'] as const) {
    const { t, replica, reports } = reportsOf();
    replica.membership = settledAt(0, changingTo(['a', 'b']));
    reports[step]();
    reports.reportChanges();
    expect(t.receiversOf('members')).toEqual(['acceptor@a', 'leader@a', 'proposer@a', 'leader@c']);
    expect([t.take('synod:resumeLearnerFeed').length, t.notices.length]).toEqual(step === 'start' ? [2, 0] : [1, 1]);
  }
});

test('a repair is reported at its start and end, and its pending result digests are discarded', () => {
  const { t, replica, reports, progress } = reportsOf();
  progress();
  reports.repairing();
  reports.repaired(0);
  expect(t.take('learnerState').map(({ isRepairing }) => isRepairing)).toEqual([true, undefined]);
  expect([t.receiversOf('synod:localReplicaRepaired'), t.take('synod:progressReport')[0]?.answers]).toEqual([['leader@a'], 'digests']);
  expect(replica.digestLog.discard).toHaveBeenCalledOnce();
});
