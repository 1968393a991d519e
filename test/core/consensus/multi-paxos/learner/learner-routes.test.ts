import { colocated, msgpack, StorageError, type Topology, topology } from '@synod/core';
import { describe, expect, test, vi } from 'vitest';
import { divergedCommandsIn } from '../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-record.js';
import { SlotDigests } from '../../../../../packages/core/src/consensus/multi-paxos/learner/replay/slot-digests.js';
import type { MultiPaxosMessage, Reply } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { PROGRESS_REPORT_INTERVAL_MS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/report-intervals.js';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import type { Entry } from '../../../../../packages/core/src/replication/log/entry.js';
import { NONCE_BYTES } from '../../../../../packages/core/src/replication/log/session-table.js';
import { skippedCommandsEntry } from '../../../../../packages/core/src/replication/log/skipped-commands.js';
import type { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { addressOf, changingTo, kindsOf, settledAt } from '../../fixtures.js';
import { ListMachine } from '../../list-machine.js';
import type { RoleBench } from '../../role-bench.js';
import {
  dormantLearner,
  feed,
  type LearnerSetup,
  LOG,
  largeDonor,
  outvote,
  RepairableMachine,
  startLearner,
  transfer,
  upToDate,
} from './learner-bench.js';
import { begun, command, learning, noop, opened } from './learner-fixtures.js';
import { NOOP, replicaOf } from './log-fixtures.js';

test('each applied command is traced as executed, repeated, late or refused', () => {
  const { learner, traced, machine } = learning();
  const late = { ...command('late', 2), firstBallot: '0.a' };
  const refused = { ...command('refused'), session: 7 };
  learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a'), opened, command('x'), command('x'), late, refused], commit: 6 });
  const nothing = { repeated: false, late: false, refused: false };
  expect(traced.filter(({ event }) => event === 'apply')).toMatchObject([
    nothing,
    nothing,
    nothing,
    { ...nothing, repeated: true },
    { ...nothing, late: true },
    { ...nothing, refused: true },
  ]);
  expect(machine.applied).toEqual(['x']);
});

describe('a learner replies', () => {
  const replies = (sent: readonly { kind: string }[]) => sent.filter(({ kind }) => kind === 'reply');

  test('to commands that the local leader has decided, even if they arrive out of order', () => {
    const { learner, sent } = learning();
    learner.decided({ kind: 'decided', first: 2, entries: [command('x')], answer: true });
    learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), opened], answer: true });
    expect(replies(sent)).toMatchObject([{ status: 'opened' }, { status: 'executed', seq: 1 }]);
  });

  test('to no command that a remote leader has decided', () => {
    const { learner, sent } = learning();
    learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), opened, command('x')], answer: false });
    expect(replies(sent)).toEqual([]);
  });

  test('with the status "late" only to clients that support it', () => {
    for (const [marked, expected] of [
      [0, ['opened']],
      [1, ['opened', 'late']],
    ] as const) {
      const { learner, sent } = learning();
      const open = { ...opened, payload: new Uint8Array(NONCE_BYTES + marked) };
      const late = { ...command('x'), firstBallot: '0.a' };
      learner.decided({ kind: 'decided', first: 0, entries: [begun('1.a'), open, late], answer: true });
      expect(replies(sent).map((reply) => (reply as Reply).status)).toEqual(expected);
    }
  });
});

describe('a learner whose log has skip entries for a command', () => {
  const without = (ballot: string): Entry => skippedCommandsEntry(0, ballot, { slot: 2, commands: [0] });

  test('waits for the last skip entry, regardless of earlier leaders and other learners', () => {
    const { learner, machine, gauges } = learning();
    learner['synod:logRecovered']({ kind: 'synod:logRecovered', end: 6, marked: new Map([[2, 5]]) });
    const entries = [begun('1.a'), opened, command('x'), begun('2.b'), without('1.a')];
    learner.chosen({ kind: 'chosen', first: 0, entries, commit: 6 });
    learner['synod:throwReport']({ kind: 'synod:throwReport', slot: 2, commands: [0], found: true }, addressOf('b', 'learner'));
    learner['synod:peerExecutedBatch']({ kind: 'synod:peerExecutedBatch', slot: 2, answered: true }, addressOf('c', 'learner'));
    expect([gauges.applied, machine.applied]).toEqual([2, []]);
    learner.chosen({ kind: 'chosen', first: 5, entries: [without('2.b')], commit: 6 });
    expect([gauges.applied, machine.applied]).toEqual([6, []]);
  });

  test('in format 9, stops immediately if another command of that batch throws, which the other learners have executed', () => {
    const { learner } = learning({ isBad: (word) => word === 'y' });
    const entries = [begun('1.a', 9), opened, command('x y'), without('1.a')];
    learner['synod:logRecovered']({ kind: 'synod:logRecovered', end: 4, marked: new Map([[2, 3]]) });
    expect(() => learner.chosen({ kind: 'chosen', first: 0, entries, commit: 4 })).toThrow(
      expect.objectContaining({ code: 'THREW_ALONE', message: expect.stringMatching(/slot 2, command 1/) }),
    );
  });

  test('executes the command if the skip was abandoned, and stops without saving a snapshot if a later skip is valid', () => {
    const { learner, machine, gauges, snapshots } = learning();
    const entries = [begun('1.a'), opened, command('x'), begun('2.b'), without('1.a')];
    learner.chosen({ kind: 'chosen', first: 0, entries, commit: 5 });
    expect([gauges.applied, machine.applied]).toEqual([5, ['x']]);
    learner.chosen({ kind: 'chosen', first: 5, entries: [without('2.b')], commit: 6 });
    learner['synod:reconfigurationSnapshotRequest']({ kind: 'synod:reconfigurationSnapshotRequest', below: 5 }, addressOf('b', 'leader'));
    expect([gauges.applied, snapshots.begun]).toEqual([5, 0]);
    expect(() => learner['synod:healthRecordDurable']()).toThrow(expect.objectContaining({ code: 'EXECUTED_ALONE' }));
  });
});

test('in format 9, a learner that throws stops once too few others could still throw, even if one that reported success has crashed', () => {
  const { learner } = learning({ isBad: (word) => word === 'x' });
  learner['synod:logRecovered']({ kind: 'synod:logRecovered', end: 0, marked: new Map() });
  learner.chosen({ kind: 'chosen', first: 0, entries: [begun('1.a', 9), opened, command('x')], commit: 3 });
  const executed = (node: string): void =>
    learner['synod:peerExecutedBatch']({ kind: 'synod:peerExecutedBatch', slot: 2, answered: false }, addressOf(node, 'learner'));
  executed('b');
  learner['synod:throwReportTimer']();
  executed('c');
  // It has recorded the throw, and stops once the withdrawal of that record is durable.
  learner['synod:healthRecordDurable']();
  expect(() => learner['synod:healthRecordDurable']()).toThrow(expect.objectContaining({ code: 'THREW_ALONE' }));
});

describe('the progress reports of a learner', () => {
  test('back off while it is idle, return to their interval with the next entry, and are not postponed by further entries', () => {
    const { learner, timers } = learning();
    const pauses = Array.from({ length: 6 }, () => {
      learner['synod:progressReportTimer']();
      return (timers.get('report') as number) / PROGRESS_REPORT_INTERVAL_MS;
    });
    expect(pauses).toEqual([1, 4, 16, 64, 64, 64]);
    learner.chosen({ kind: 'chosen', first: 0, entries: [noop], commit: 1 });
    expect(timers.get('report')).toBe(PROGRESS_REPORT_INTERVAL_MS);
    timers.clear();
    learner.chosen({ kind: 'chosen', first: 1, entries: [noop], commit: 2 });
    expect(timers.has('report')).toBe(false);
  });

  test.each([
    ['it is behind', colocated(['a', 'b', 'c']), 5],
    ['no local acceptor feeds it', topology({ a: ['learner'], b: ['*'], c: ['*'], d: ['*'] }), 0],
    ['a leader depends on the learners of others', topology({ a: ['*'], b: ['proposer', 'leader', 'acceptor'], c: ['*'] }), 0],
  ])('keep their interval if %s', (_, placed, commit) => {
    const { learner, timers } = learning({ placed: placementOf(placed) });
    learner.chosen({ kind: 'chosen', first: 0, entries: [], commit });
    for (let i = 0; i < 6; i++) learner['synod:progressReportTimer']();
    expect(timers.get('report')).toBe(PROGRESS_REPORT_INTERVAL_MS);
  });
});

test('a learner refuses to start on a record of a newer release', () => {
  expect(() => divergedCommandsIn([Uint8Array.of(2)])).toThrow(expect.objectContaining({ code: 'UNKNOWN_FORMAT' }));
});

describe('a learner', () => {
  test('writes a requested snapshot, and reports it to its acceptor and the leaders only once it is durable', () => {
    const t = upToDate().receive({ kind: 'synod:acceptorAdmitted' });
    expect(t.take('synod:progressReport')).toMatchObject(
      ['a', 'b', 'c'].map((node) => ({ to: `leader@${node}`, applied: 4, snapshot: 0 })),
    );
    t.receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 }, 'leader@x');
    expect([t.checkpoints.length, t.take('synod:snapshotSaved', 'synod:progressReport')]).toMatchObject([
      1,
      [{ to: 'leader@x', snapshot: 0 }],
    ]);
    t.receive({ kind: 'checkpointed' });
    expect([t.take('synod:snapshotSaved'), t.take('synod:progressReport')[0]]).toMatchObject([[{ next: 4 }], { snapshot: 4 }]);
  });

  test('writes a snapshot after the configured number of bytes, and the next one once that is durable', () => {
    const t = startLearner({ options: { snapshot: { slots: 1e6, bytes: 1 } } });
    expect([
      feed(t, 0, 2).checkpoints.length,
      feed(t, 2, 4).receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 }).checkpoints.length,
    ]).toEqual([1, 1]);
    expect(t.receive({ kind: 'checkpointed' }).checkpoints).toHaveLength(2);
  });

  test('writes no snapshot of a state that is in doubt, and catches up on that at its next report', () => {
    const replica = replicaOf();
    const t = upToDate({ replica });
    replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 4, reason: '' });
    expect(t.receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 }).checkpoints).toEqual([]);
    expect(t.receive({ kind: 'snapshotOffer', next: 9 }, 'learner@b').take('snapshotRequest')).toEqual([]);
    replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    expect(t.fire('report').checkpoints).toHaveLength(1);
  });

  test('restarts from its snapshot, and reports that position', () => {
    const [checkpoint] = upToDate().receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 }).checkpoints as [Uint8Array[]];
    const machine = new ListMachine();
    const t = startLearner({ checkpoint, replica: replicaOf(machine) });
    expect([machine.applied, t.timers.report, t.gauges.catchingUp]).toEqual([['x', 'y'], DEFAULTS.retry, undefined]);
    expect(t.take('synod:resumeLearnerFeed', 'learnerState', 'synod:snapshotSaved')).toMatchObject([{ next: 4 }, { next: 4 }, { next: 4 }]);
  });

  test('whose state is lost waits for a snapshot if there are other learners, and fails on any other error', () => {
    const restoring = (error: Error, placed?: Topology) => () => {
      const replica = replicaOf();
      vi.spyOn(replica, 'restore').mockImplementation(() => {
        throw error;
      });
      return startLearner({ checkpoint: [], replica, ...(placed && { placed }) }).gauges.catchingUp;
    };
    const lost = new StorageError('STATE_LOST', 'the file is gone');
    expect(restoring(lost, colocated(['a', 'b']))()).toContain('the file is gone');
    expect(restoring(lost, colocated(['a']))).toThrow(lost);
    expect(restoring(new StorageError('UNKNOWN_FORMAT', 'too new'))).toThrow('too new');
  });

  test('reports its position on request, to a remote leader with its membership, and to the local one when it falls behind', () => {
    const t = upToDate();
    expect(t.receive({ kind: 'synod:learnerStateRequest' }).take('learnerState')).toMatchObject([{ next: 4, behind: 0 }]);
    expect(t.receive({ kind: 'synod:progressReportRequest' }, 'leader@b').take('synod:progressReport')).toMatchObject([
      { to: 'leader@b', applied: 4 },
    ]);
    const membership = changingTo(['a', 'b']);
    expect(
      ['leader@a', 'leader@b'].map((from) => t.receive({ kind: 'members', membership }, from).take('synod:progressReport').length),
    ).toEqual([0, 3]);
    expect(feed(t, 4, 4, 9).take('learnerState')).toMatchObject([{ behind: 5 }]);
  });

  test.each<MultiPaxosMessage>([
    { kind: 'synod:newLeaderCommitIndex', commit: 3 },
    { kind: 'chosen', first: 0, entries: [], commit: 3 },
    { kind: 'query', origin: 'b', id: 1, index: 3, queries: [] },
  ])('requests the missing entries after $kind reveals a higher commit index', (message) => {
    expect(startLearner().receive(message).fire('catchUp').take('synod:catchUpRequest')).toEqual([
      { kind: 'synod:catchUpRequest', next: 0, to: 'learner@b' },
    ]);
  });

  test('requests entries that did not fit in its buffer from its own acceptor', () => {
    const t = startLearner().receive({ kind: 'chosen', first: 1, entries: new Array<Entry>(8193).fill(NOOP), commit: 9000 });
    expect(t.fire('catchUp').receiversOf('synod:catchUpRequest')).toEqual(['acceptor@a']);
  });

  test('that has fetched entries resumes its acceptor, stops requesting, and saves a snapshot, since its local log has a gap', () => {
    const caughtUp = (from: string, placed?: Topology) =>
      startLearner(placed && { placed })
        .clear()
        .receive({ kind: 'synod:catchUpResponse', first: 0, entries: [NOOP, NOOP], commit: 2 }, from);
    expect(caughtUp('learner@b').take('synod:resumeLearnerFeed', 'synod:catchUpRequest')).toEqual([
      { kind: 'synod:resumeLearnerFeed', next: 2, format: 1, to: 'acceptor@a' },
    ]);
    const duplicate = upToDate().receive({ kind: 'synod:catchUpResponse', first: 0, entries: LOG, commit: 4 }, 'learner@b');
    const benches = [
      caughtUp('learner@b'),
      caughtUp('acceptor@a'),
      caughtUp('learner@b', topology({ a: ['learner'], b: ['*'] })),
      duplicate,
    ];
    expect(benches.map((t) => t.fire('report').checkpoints.length)).toEqual([1, 0, 0, 0]);
  });

  test('serves executed entries to a peer, and answers a held query once its index is executed', () => {
    const t = startLearner().receive({ kind: 'query', origin: 'b', id: 1, index: 4, queries: [msgpack().encode(0)] });
    expect([feed(t, 0, 3).take('synod:queryResults').length, feed(t, 3, 4).take('synod:queryResults').length]).toEqual([0, 1]);
    expect(t.receive({ kind: 'synod:catchUpRequest', next: 2 }, 'learner@b').take('synod:catchUpResponse')).toMatchObject([
      { first: 2, entries: LOG.slice(2) },
    ]);
  });

  test('installs a snapshot, saves it, executes the buffered entries after it, and continues from the donor', () => {
    const machine = new ListMachine();
    const t = feed(startLearner({ replica: replicaOf(machine) }), 3, 4).clear();
    transfer(feed(startLearner(), 0, 3), t);
    expect([machine.applied, t.notices.at(-1)]).toEqual([['x', 'y'], { event: 'snapshot installed', from: 'b', next: 3 }]);
    expect(t.take('synod:resumeLearnerFeed', 'synod:catchUpRequest')).toMatchObject([
      { to: 'acceptor@a', next: 4 },
      { to: 'learner@b', next: 4 },
    ]);
    expect(t.fire('report').checkpoints).toHaveLength(1);
  });

  test.each<[string, (t: RoleBench, replica: Replica) => unknown]>([
    ['is in doubt', (_, replica) => replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 4, reason: '' })],
    ['is stopping', (t) => t.receive({ kind: 'synod:nodeStopping' })],
  ])('that %s neither starts a transfer nor completes one', (_, change) => {
    const outcomes = [false, true].map((hasStarted) => {
      const replica = replicaOf();
      const t = startLearner({ replica, placed: topology({ a: ['learner'], b: ['*'] }) });
      if (hasStarted) t.receive({ kind: 'snapshotOffer', next: 4 }, 'learner@b');
      change(t, replica);
      return transfer(upToDate(), t).notices.flatMap(({ event }) => (event === 'replica health' ? [] : [event]));
    });
    expect(outcomes).toEqual([[], ['snapshot transfer']]);
  });

  test('does not install a snapshot of the slot that it has reached', () => {
    const t = feed(startLearner().receive({ kind: 'snapshotOffer', next: 4 }, 'learner@b'), 0, 4);
    expect(transfer(upToDate(), t).notices.map(({ event }) => event)).toEqual(['snapshot transfer']);
  });

  test('that is stopping executes up to the known commit index, saves its state, and then fetches no snapshot', () => {
    const t = feed(startLearner({ placed: topology({ a: ['learner'], b: ['*'] }) }), 0, 3, 4).receive({ kind: 'synod:nodeStopping' });
    expect([t.checkpoints.length, feed(t, 3, 4).checkpoints.length, t.gauges.saving]).toEqual([0, 1, true]);
    expect(t.receive({ kind: 'checkpointed' }).gauges).toMatchObject({ saving: false, snapshot: 4 });
    expect(t.receive({ kind: 'snapshotOffer', next: 9 }, 'learner@b').take('snapshotRequest')).toEqual([]);
  });

  test.each([
    ['no peer if its local acceptor delivers the decisions', startLearner, []],
    ['a peer if it has no local acceptor', () => startLearner({ placed: topology({ a: ['learner'], b: ['*'] }) }), ['learner@b']],
    [
      'a peer during a membership change',
      () => startLearner().receive({ kind: 'members', membership: changingTo(['a', 'b']) }),
      ['learner@b'],
    ],
    [
      'no peer once that change is settled',
      () => startLearner().receive({ kind: 'members', membership: settledAt(0, changingTo(['a', 'b'])) }),
      [],
    ],
    ['no peer while it is dormant', dormantLearner, []],
  ])('at each report polls %s', (_, learner, polled) => {
    expect(learner().clear().fire('report').receiversOf('synod:catchUpRequest')).toEqual(polled);
  });

  describe('persists replay digests', () => {
    const slotsIn = (aside: readonly Uint8Array[]): number[] => new SlotDigests(aside).entries().map(([slot]) => slot);

    test.each<[string, MultiPaxosMessage, LearnerSetup, number[]]>([
      [
        'at its next report, if no local acceptor writes',
        { kind: 'synod:progressReportTimer' },
        { placed: topology({ a: ['learner'], b: ['*'] }) },
        [2, 3],
      ],
      ['without a write of their own, if a local acceptor writes', { kind: 'synod:progressReportTimer' }, {}, []],
      ['before its final snapshot is durable', { kind: 'synod:nodeStopping' }, {}, [2, 3]],
    ])('%s', (_, message, setup, slots) => {
      expect(slotsIn(upToDate(setup).receive(message).aside)).toEqual(slots);
    });

    test('only for the slots after its last durable snapshot', () => {
      const t = feed(startLearner(), 0, 3).receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 3 });
      feed(t, 3, 4).receive({ kind: 'checkpointed' });
      expect(slotsIn(t.aside)).toEqual([3]);
    });

    test('and discards the digests of the slots after an installed snapshot before it saves another', () => {
      const diverged = Object.assign(new ListMachine(), { applied: ['extra'] });
      const { aside } = upToDate({ replica: replicaOf(diverged) }).receive({ kind: 'synod:nodeStopping' });
      const machine = new ListMachine();
      const t = transfer(feed(startLearner(), 0, 3), startLearner({ aside, replica: replicaOf(machine) }));
      expect(slotsIn(t.aside)).toEqual([2]);
      feed(t, 3, 4).receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 });
      expect([machine.applied, t.checkpoints.length]).toEqual([['x', 'y'], 0]);
      expect(t.receive({ kind: 'synod:divergedDigestsDiscarded' }).checkpoints).toHaveLength(1);
    });
  });

  const OUTVOTED = { cause: 'outvoted', slot: 3, reason: '' } as const;
  const suspect = ({ health }: Replica): void => health.report({ kind: 'suspected', ...OUTVOTED });
  const confirmWrong = ({ health }: Replica): void => health.report({ kind: 'confirmed', donors: ['b'], ...OUTVOTED });

  describe('that has persisted fragments of an incoming snapshot', () => {
    /** Returns a learner that writes its own snapshot of 3 slots, while its transfer waits for a fragment to become durable. */
    const fetching = () => {
      const replica = replicaOf(new RepairableMachine());
      const t = feed(startLearner({ replica }), 0, 3, 4).receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 3 });
      transfer(largeDonor(), t, { hasStalledDisk: true });
      const resumedAt = () => startLearner({ aside: t.aside }).take('snapshotRequest')[0]?.fragment;
      return { t, replica, resumedAt };
    };

    test('keeps them when its own snapshot releases the replay digests', () => {
      const { t, resumedAt } = fetching();
      const before = resumedAt();
      expect(before).toBeGreaterThan(0);
      t.receive({ kind: 'checkpointed' });
      expect(resumedAt()).toBe(before);
    });

    test('keeps them when it needs a snapshot although its state is correct', () => {
      const { replica, resumedAt } = fetching();
      const before = resumedAt();
      replica.health.report({ kind: 'confirmed', cause: 'threw', slot: 3, reason: '', donors: ['b'], next: 4 });
      expect([replica.health.needsSnapshot, resumedAt()]).toEqual([true, before]);
    });

    test('deletes them when its state turns out to be wrong, because their donor may be wrong too', () => {
      const { replica, resumedAt } = fetching();
      confirmWrong(replica);
      expect(resumedAt()).toBeUndefined();
    });
  });

  test('reports the start and the end of a repair to the local leader, and asks the donor for its position', () => {
    const replica = replicaOf(new RepairableMachine());
    const t = upToDate({ replica });
    confirmWrong(replica);
    expect([t.take('learnerState'), t.fire('repair').receiversOf('synod:catchUpRequest')]).toMatchObject([
      [{ isRepairing: true }],
      ['learner@b'],
    ]);
    expect(transfer(upToDate(), t).receiversOf('synod:localReplicaRepaired')).toEqual(['leader@a']);
  });

  test.each<MultiPaxosMessage>([
    { kind: 'synod:reconfigurationSnapshotRequest', below: 4 },
    { kind: 'query', origin: 'b', id: 1, index: 4, queries: [msgpack().encode(0)] },
    { kind: 'snapshotRequest', transfer: 1, fragment: 0 },
  ])('checks its state for damage before it handles $kind', (message) => {
    const readsOfState = (error?: Error): number => {
      const machine = new RepairableMachine();
      const t = upToDate({ replica: replicaOf(machine) });
      machine.damage = error;
      return t.receive(message, 'learner@c').take('synod:queryResults', 'snapshotFragment').length + t.checkpoints.length;
    };
    expect([readsOfState(), readsOfState(new Error('a corrupt page'))]).toEqual([1, 0]);
  });

  test('refuses a snapshot that is older than the slot which its repair needs', () => {
    const positionAfter = (next: number): unknown => {
      const replica = replicaOf();
      const t = startLearner({ replica });
      replica.health.report({ kind: 'confirmed', cause: 'threw', slot: 0, reason: '', donors: ['b'], next });
      return transfer(upToDate(), t).gauges.applied;
    };
    expect([4, 5].map(positionAfter)).toEqual([4, 0]);
  });

  describe('as a donor', () => {
    /** Asks for the window after the first fragment of transfer 1, and returns true if the donor reports that its snapshot is gone. */
    const isGone = (t: RoleBench): boolean =>
      t
        .clear()
        .receive({ kind: 'synod:snapshotWindow', transfer: 1, from: 1, end: 2 }, 'learner@c')
        .take('synod:snapshotSizeOrGone')
        .some(({ bytes }) => bytes === 0);

    test.each([
      ['is suspected', suspect],
      ['turns out to be wrong', confirmWrong],
    ])('aborts its transfers when its state %s', (_, change) => {
      const replica = replicaOf(new RepairableMachine());
      const t = upToDate({ replica });
      expect(isGone(t.receive({ kind: 'snapshotRequest', transfer: 1, fragment: 0 }, 'learner@c'))).toBe(false);
      change(replica);
      expect(isGone(t)).toBe(true);
    });

    test('keeps serving entries and its snapshot when it needs a snapshot although its state is correct', () => {
      const replica = replicaOf();
      const t = upToDate({ replica }).receive({ kind: 'snapshotRequest', transfer: 1, fragment: 0 }, 'learner@c');
      replica.health.report({ kind: 'confirmed', cause: 'threw', slot: 4, reason: '', donors: ['b'], next: 5 });
      expect([isGone(t), t.receive({ kind: 'synod:catchUpRequest', next: 2 }, 'learner@c').receiversOf('synod:catchUpResponse')]).toEqual([
        false,
        ['learner@c'],
      ]);
    });

    test('refuses a snapshot of a suspected state', () => {
      const replica = replicaOf();
      const t = upToDate({ replica });
      suspect(replica);
      expect(t.receive({ kind: 'snapshotRequest', transfer: 1, fragment: 0 }, 'learner@c').take('snapshotFragment')).toEqual([]);
    });

    test.each([
      ['active', upToDate],
      ['dormant', dormantLearner],
    ])('while %s, releases the snapshot of a receiver that has been silent for two minutes', (_, learner) => {
      const isGoneAt = (now: number): boolean => {
        const t = learner().receive({ kind: 'snapshotRequest', transfer: 1, fragment: 0 }, 'learner@c');
        return isGone(Object.assign(t, { now }).fire('report'));
      };
      expect([120_000, 120_001].map(isGoneAt)).toEqual([false, true]);
    });

    test('serves no snapshot while its state is suspected, and no entries either once it is known to be wrong', () => {
      const replica = replicaOf(new RepairableMachine());
      const t = upToDate({ replica });
      const served = [() => {}, suspect, confirmWrong].map((change) => {
        change(replica);
        t.receive({ kind: 'synod:catchUpRequest', next: 2 }, 'learner@c').receive(
          { kind: 'snapshotRequest', transfer: 1, fragment: 0 },
          'learner@c',
        );
        return kindsOf(t.take('synod:catchUpResponse', 'snapshotFragment'));
      });
      expect(served).toEqual([['synod:catchUpResponse', 'snapshotFragment'], ['synod:catchUpResponse'], []]);
    });
  });
});

describe('a dormant learner', () => {
  test('sends the membership to a proposer that queries it, but answers at a read index from a leader', () => {
    const responsesTo = (sender: string): string[] =>
      kindsOf(
        dormantLearner()
          .receive({ kind: 'query', origin: 'b', id: 1, index: 0, queries: [] }, sender)
          .take('members', 'synod:queryResults'),
      );
    expect(['proposer@b', 'leader@b'].map(responsesTo)).toEqual([['members'], ['synod:queryResults']]);
  });

  test('sends no reports, and does not count as lagging', () => {
    const t = dormantLearner()
      .receive({ kind: 'synod:newLeaderCommitIndex', commit: 9 })
      .receive({ kind: 'synod:versionAnnouncementTimer' })
      .fire('report');
    expect([t.take(), t.gauges.behind, t.timers]).toMatchObject([[], 0, { report: 60_000 }]);
  });

  test('starts to catch up, and reports early, when a leader requests a snapshot from it', () => {
    const t = dormantLearner().receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 }, 'leader@b');
    expect([t.gauges.isDormant, t.receiversOf('synod:catchUpRequest'), t.timers.report]).toEqual([
      false,
      ['learner@b'],
      DEFAULTS.retry / 3,
    ]);
  });
});

describe('a stopping learner', () => {
  test('starts its final snapshot as soon as its acceptor reports that all votes are executed', () => {
    const t = upToDate().receive({ kind: 'synod:nodeStopping' });
    expect([t.checkpoints.length, t.receive({ kind: 'synod:votedEndAtShutdown', end: 4 }).checkpoints.length]).toEqual([0, 1]);
  });

  test('does not wait for its health record on a nearly full disk', () => {
    const replica = replicaOf(new RepairableMachine());
    const t = upToDate({ replica });
    outvote(replica);
    Object.assign(t.context, { freeBytes: () => 0 });
    expect(t.receive({ kind: 'synod:nodeStopping' }).gauges.saving).toBe(false);
  });

  test('waits until its health record is durable, even if it has abandoned its final snapshot', () => {
    const replica = replicaOf(new RepairableMachine());
    const t = upToDate({ replica });
    outvote(replica);
    // The replica has recorded both its repair and the loss of its vote.
    t.receive({ kind: 'synod:healthRecordDurable' });
    expect([
      t.receive({ kind: 'synod:nodeStopping' }).gauges.saving,
      t.receive({ kind: 'synod:healthRecordDurable' }).gauges.saving,
    ]).toEqual([true, false]);
  });
});

test('a learner whose damaged state throws is repaired instead of stopping its node', () => {
  const machine = new RepairableMachine();
  const replica = replicaOf(machine);
  const t = feed(startLearner({ replica }), 0, 2);
  vi.spyOn(replica, 'execute').mockImplementation(() => {
    machine.damage = new Error('a corrupt page');
    throw machine.damage;
  });
  expect(feed(t, 2, 3).gauges.health).toMatchObject({ state: 'checking', cause: 'damaged' });
});

test('a learner that has caught up counts its probation from its last entry, however late its status is read', () => {
  const t = startLearner().receive({ kind: 'synod:newLeaderCommitIndex', commit: 20 });
  t.now = 100;
  t.receive({ kind: 'chosen', first: 0, entries: new Array<Entry>(20).fill(NOOP), commit: 20 });
  t.now = 200;
  expect(t.gauges.catchingUp).toBeUndefined();
});

test('a failed learner stops only once the digests of its wrong state are durably discarded', () => {
  const replica = replicaOf();
  const t = upToDate({ replica });
  replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 2, reason: '' });
  replica.health.report({ kind: 'fatal', cause: 'outvoted', slot: 2, reason: '', error: new Error('diverged') });
  expect(() => t.receive({ kind: 'synod:divergedDigestsDiscarded' })).toThrow('diverged');
});
