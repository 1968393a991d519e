import { topology } from '@synod/core';
import { describe, expect, test, vi } from 'vitest';
import { CheckpointScheduler } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/snapshots/checkpoint-scheduler.js';
import type { RoleBench } from '../../../role-bench.js';
import { feed, largeDonor, outvote, RepairableMachine, startLearner, storedAttempt, transfer, upToDate } from '../learner-bench.js';
import { permissionsOf, replicaOf } from '../log-fixtures.js';

/** Returns the gauges of a learner that restarts from the auxiliary records of `t`, without a snapshot. */
const afterRestart = ({ aside }: RoleBench) => startLearner({ aside, replica: replicaOf(new RepairableMachine()) }).gauges;

describe('after a repair, a learner', () => {
  test('writes no snapshot until the digests of the wrong state are durably discarded', () => {
    const replica = replicaOf(new RepairableMachine());
    const t = upToDate({ replica });
    outvote(replica);
    expect([transfer(upToDate(), t).gauges.health, t.checkpoints.length]).toEqual([{ state: 'serving' }, 0]);
    expect(t.receive({ kind: 'synod:divergedDigestsDiscarded' }).checkpoints).toHaveLength(1);
  });

  test('keeps the record of the repair until the new state is durable, even if a snapshot of the wrong state completes first', () => {
    const replica = replicaOf(new RepairableMachine());
    const t = upToDate({ replica }).receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 });
    outvote(replica);
    transfer(upToDate(), t).receive({ kind: 'synod:divergedDigestsDiscarded' });
    expect(afterRestart(t.receive({ kind: 'checkpointed' })).health).toMatchObject({ state: 'repairing' });
    expect(t.checkpoints).toHaveLength(2);
    expect(afterRestart(t.receive({ kind: 'checkpointed' })).health).toEqual({ state: 'serving' });
  });
});

/** The record that the state is a copy. */
const COPY_RECORD = Uint8Array.of(8, 1);

test('the fragments of an installed snapshot stay on disk until that state is durable, even if an older snapshot completes first', () => {
  const t = transfer(largeDonor(), feed(startLearner(), 0, 3, 4).receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 3 }));
  expect(afterRestart(t.receive({ kind: 'checkpointed' })).applied).toBe(4);
  expect(t.receive({ kind: 'checkpointed' }).aside).toEqual([COPY_RECORD]);
});

describe('a learner that replays the log after a restart', () => {
  const placed = topology({ a: ['learner'], b: ['*'] });
  const replaying = () => feed(startLearner({ aside: upToDate({ placed }).fire('report').aside, placed }), 0, 3);

  test('writes no snapshot until it has compared every stored digest', () => {
    const t = replaying().receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 3 }, 'leader@b');
    expect([t.checkpoints.length, feed(t, 3, 4).checkpoints.length]).toEqual([0, 1]);
  });

  test('finishes the replay before it writes its final snapshot', () => {
    const t = replaying().receive({ kind: 'synod:nodeStopping' });
    expect([t.checkpoints.length, feed(t, 3, 4).checkpoints.length]).toEqual([0, 1]);
  });

  test('writes its final snapshot without the remaining slots if they do not arrive', () => {
    const t = replaying().receive({ kind: 'synod:nodeStopping' }).fire('stop');
    expect(t.receive({ kind: 'checkpointed' }).gauges).toMatchObject({ snapshot: 3, saving: false });
  });
});

test.each([
  ['is not written', false, 'running', 0],
  ['is written if the state was installed and is not durable yet', true, 'running', 1],
  ['is written if it is the final one and has been requested', false, 'writing', 1],
  ['is not written after the final one was abandoned', false, 'abandoned', 0],
])('a due snapshot of a disputed state %s', (_, isInstalled, phase, writes) => {
  const isFrozen = phase !== 'running';
  const snapshots = { next: 0, onStateInstalled: () => {}, writeIfDue: vi.fn() };
  const replica = Object.defineProperty(replicaOf(), 'next', { value: 4 });
  const permissions = permissionsOf(replica, {
    disputed: () => true,
    stopped: () => isFrozen,
    finalSnapshotRequested: () => phase === 'writing',
    copyNotDurable: () => scheduler.isInstallUnsaved,
  });
  const parts = { permissions, snapshots, repair: { checkDamage: () => false }, catchUp: { behind: 0 } };
  const finalSnapshot = { isFrozen, startIfDrained: () => {} };
  const scheduler: CheckpointScheduler = new CheckpointScheduler({ replica } as never, { ...parts, finalSnapshot } as never);
  if (isInstalled) scheduler.installed();
  scheduler.writeIfDue();
  expect(snapshots.writeIfDue).toHaveBeenCalledTimes(writes);
});

test('an orderly stop clears the crash record of a batch, so that the next start retries it', () => {
  const crashed = feed(startLearner().receive({ kind: 'synod:logRecovered', end: 4, marked: new Map() }), 0, 4);
  const t = startLearner({ aside: crashed.aside });
  expect([storedAttempt(t), storedAttempt(t.receive({ kind: 'synod:nodeStopping' }))]).toEqual(['attempting', 'replaying']);
});
