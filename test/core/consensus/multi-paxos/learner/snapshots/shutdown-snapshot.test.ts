import { describe, expect, test, vi } from 'vitest';
import { ShutdownSnapshot } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/snapshots/shutdown-snapshot.js';
import { RoleBench } from '../../../role-bench.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const stop = (t: ScriptedCluster, node: string): ScriptedCluster => t.trigger(node, 'learner', { kind: 'synod:nodeStopping' });
const isSaving = (t: ScriptedCluster, node: string): unknown => t.gauges(node, 'learner').saving;

test('a stopping node first executes what it has voted for, and then nothing more', () => {
  const t = ScriptedCluster.withLeader('A');
  t.submit('A', 'voted');
  stop(t.deliverAll(), 'B');
  expect([t.applied('B').includes('voted'), isSaving(t, 'B')]).toEqual([false, true]);
  t.commit().deliverAll();
  const { applied, snapshot, saving } = t.gauges('B', 'learner');
  expect([t.applied('B').at(-1), snapshot, saving]).toEqual(['voted', applied, false]);
  const later = t.submit('A', 'later');
  t.runFor(1000);
  expect([t.outcome(later), t.applied('B').at(-1)]).toEqual([3, 'voted']);
});

test('a stopping node does not wait for a vote that is never decided', () => {
  const t = ScriptedCluster.withLeader('A');
  t.submit('A', 'undecided');
  stop(t.lose('*→*'), 'A').runFor(1000, 'A');
  const { applied, snapshot, saving } = t.gauges('A', 'learner');
  expect([snapshot, saving]).toEqual([applied, false]);
});

test('a stopping node waits for a slow snapshot, unless the disk is full', () => {
  const t = ScriptedCluster.withLeader('A');
  t.disk('B').stallsCheckpoints = true;
  expect(isSaving(stop(t, 'B').runFor(5000), 'B')).toBe(true);
  t.disk('B').free = 0;
  expect(isSaving(t.runFor(1000), 'B')).toBe(false);
});

describe('a final snapshot', () => {
  /** Returns the final snapshot of a learner that has executed 1 slot and knows of `chosenEnd`. It checks its progress every 500 ms. */
  const stopping = (chosenEnd: number) => {
    const t = new RoleBench('learner');
    const replica = { next: 1 };
    const snapshots = { request: vi.fn(), isRequested: true, bytesWritten: 0, isDiskSpaceLow: false };
    const final = new ShutdownSnapshot(t.context, t.effects, 500, replica, snapshots, { entryAt: () => undefined });
    t.role = { 'synod:finalSnapshotProgressTimer': () => final.checkProgress() };
    final.begin(chosenEnd, false);
    return { t, replica, snapshots, final };
  };

  test('waits for the chosen slots for as long as their execution makes progress', () => {
    const { t, replica, snapshots, final } = stopping(9);
    for (const next of [2, 3, 3]) {
      replica.next = next;
      t.fire('stop');
      final.startIfDrained(true, false);
    }
    expect([snapshots.request.mock.calls, t.now]).toEqual([[[3]], 1500]);
  });

  test('of an untrusted state is abandoned for good, and nothing more is executed', () => {
    const { snapshots, final } = stopping(1);
    final.startIfDrained(false, false);
    final.begin(1, false);
    final.startIfDrained(true, false);
    expect([final.isDone, final.isFrozen, snapshots.request.mock.calls]).toEqual([true, true, []]);
  });

  test('is abandoned if the state becomes untrusted after the snapshot was requested', () => {
    const { final } = stopping(1);
    const isDoneIf = (isTrusted: boolean): boolean => {
      final.startIfDrained(isTrusted, false);
      return final.isDone;
    };
    expect([true, false].map(isDoneIf)).toEqual([false, true]);
  });

  test('of a disputed state waits for the dispute to end, and is abandoned once the stop stalls', () => {
    const { t, snapshots, final } = stopping(1);
    final.startIfDrained(true, true);
    expect(final.isFrozen).toBe(false);
    t.fire('stop');
    final.startIfDrained(true, true);
    expect([final.isDone, snapshots.request.mock.calls]).toEqual([true, []]);
  });

  test('of a disputed state is abandoned five seconds after its remaining slots, although the log keeps growing', () => {
    const { t, replica, final } = stopping(3);
    for (replica.next = 2; replica.next < 100 && !final.isDone; replica.next++) {
      t.fire('stop');
      final.startIfDrained(true, true);
    }
    expect([final.isDone, t.now]).toEqual([true, 1000 + 5000]);
  });

  test('on a nearly full disk is abandoned one second after its last written bytes', () => {
    const { t, snapshots, final } = stopping(1);
    final.startIfDrained(true, false);
    snapshots.isDiskSpaceLow = true;
    const isDoneAfter = (bytesWritten: number): boolean => {
      snapshots.bytesWritten = bytesWritten;
      t.fire('stop');
      return final.isDone;
    };
    expect([0, 1, 1, 1].map(isDoneAfter)).toEqual([false, false, false, true]);
  });
});
