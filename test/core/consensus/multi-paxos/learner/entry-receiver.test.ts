import { describe, expect, test } from 'vitest';
import type { MultiPaxosMessage } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ANNOUNCEMENT_TTL_MS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/report-intervals.js';
import { MIN_STREAM_SLOTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/stream-limits.js';
import { dormantLearner, feed, LOG, outvote, RepairableMachine, startLearner, storedAttempt, upToDate } from './learner-bench.js';
import { batchOf, NOOP, replicaOf } from './log-fixtures.js';

/** A stream of single commands from slot 2 on is detected at the slot before this one. */
const END = 2 + MIN_STREAM_SLOTS;

const commandAt = (slot: number) => ({ first: slot, entries: [batchOf('x', slot - 1, { floor: slot - 1 })] });

test('a stream of commands is not deferred while the acceptor reports later chosen slots', () => {
  const t = feed(startLearner(), 0, 2);
  for (let slot = 2; slot < END; slot++) t.receive({ kind: 'chosen', ...commandAt(slot), commit: slot + 2 });
  expect(t.gauges).toMatchObject({ applied: END, behind: 1 });
});

test.each([
  ['at the batch timer on the learner that replies', true, 0],
  ['at once on any other learner', false, 1],
])('during a stream of commands from a leader, a due snapshot starts %s', (_, answer, atOnce) => {
  const t = startLearner().receive({ kind: 'synod:reconfigurationSnapshotRequest', below: END });
  t.receive({ kind: 'decided', first: 0, entries: LOG.slice(0, 2), answer });
  for (let slot = 2; slot < END; slot++) t.receive({ kind: 'decided', ...commandAt(slot), answer });
  expect([t.checkpoints.length, t.receive({ kind: 'synod:deferredExecutionTimer' }).checkpoints.length]).toEqual([atOnce, 1]);
});

describe('a slot whose execution is deferred', () => {
  test.each<MultiPaxosMessage>([
    { kind: 'synod:deferredExecutionTimer' },
    { kind: 'catchUpTimer' },
    { kind: 'decided', first: END, entries: [], answer: false },
    { kind: 'chosen', first: END, entries: [], commit: END + 1 },
    { kind: 'synod:catchUpResponse', first: END, entries: [], commit: END },
    { kind: 'synod:newLeaderCommitIndex', commit: END },
    { kind: 'query', origin: 'b', id: 1, index: END, queries: [] },
    { kind: 'synod:progressReportRequest' },
    { kind: 'synod:reconfigurationSnapshotRequest', below: END },
    { kind: 'synod:nodeStopping' },
  ])('is executed before the learner handles $kind', (message) => {
    const t = feed(startLearner(), 0, 2);
    for (let slot = 2; slot < END; slot++) t.receive({ kind: 'chosen', ...commandAt(slot), commit: slot + 1 });
    expect([t.gauges.applied, t.receive(message, 'leader@b').gauges.applied]).toEqual([END - 1, END]);
  });
});

describe('a dormant learner', () => {
  test('ignores entries, unless they keep arriving for longer than an announcement lasts', () => {
    const t = dormantLearner();
    const appliedAt = (now: number): unknown => feed(Object.assign(t, { now }), 0, 4).gauges.applied;
    expect([0, ANNOUNCEMENT_TTL_MS, ANNOUNCEMENT_TTL_MS + 1].map(appliedAt)).toEqual([0, 0, 4]);
  });

  test('executes the entries that the leader on its own node has decided', () => {
    const appliedFrom = (leader: string): unknown =>
      dormantLearner().receive({ kind: 'decided', first: 0, entries: LOG, answer: false }, leader).gauges.applied;
    expect(['leader@b', 'leader@a'].map(appliedFrom)).toEqual([0, 4]);
  });
});

describe('a catch-up response', () => {
  const firstAfterStart = () =>
    feed(startLearner(), 0, 2).receive({ kind: 'synod:catchUpResponse', first: 2, entries: LOG.slice(2), commit: 4 }, 'learner@b');

  test('that is the first since the start is executed under a durable crash record, which is then cleared', () => {
    const t = firstAfterStart();
    expect([t.gauges.applied, storedAttempt(t)]).toEqual([2, 'replaying']);
    expect([t.receive({ kind: 'synod:healthRecordDurable' }).gauges.applied, storedAttempt(t)]).toEqual([4, 'idle']);
  });

  test('leads to a snapshot even if its execution is delayed, because the local log lacks its entries', () => {
    expect(firstAfterStart().receive({ kind: 'synod:healthRecordDurable' }).checkpoints).toHaveLength(1);
  });

  test('is followed by another request while a skip entry is awaited, unless it is a duplicate or reaches the commit index', () => {
    const t = feed(startLearner().receive({ kind: 'synod:logRecovered', end: 0, marked: new Map([[2, 9]]) }), 0, 4);
    const requestsAfter = (first: number): number[] =>
      t
        .receive({ kind: 'synod:catchUpResponse', first, entries: [NOOP], commit: 6 }, 'learner@b')
        .take('synod:catchUpRequest')
        .map(({ next }) => next);
    expect([4, 4, 5].map(requestsAfter)).toEqual([[5], [], []]);
  });

  test('from a donor that is far enough ahead starts the transfer of a repair', () => {
    const replica = replicaOf(new RepairableMachine());
    const t = upToDate({ replica });
    outvote(replica);
    const donorsAfter = (commit: number, from: string): string[] =>
      t.receive({ kind: 'synod:catchUpResponse', first: 3, entries: [], commit }, from).receiversOf('snapshotRequest');
    expect([donorsAfter(3, 'learner@b'), donorsAfter(4, 'acceptor@b'), donorsAfter(4, 'learner@c')]).toEqual([[], [], []]);
    expect([donorsAfter(4, 'learner@b'), donorsAfter(4, 'learner@b')]).toEqual([['learner@b'], []]);
  });
});
