import { colocated } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import type { ProgressReport } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { Disk } from '../../../disk.js';
import { lastEra, repeatUntil } from '../../../membership-helpers.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

/** Returns three members and a possible newcomer. The invariants are off, because several machines will share one name. */
const three = (tail?: number): ScriptedCluster =>
  new ScriptedCluster({ topology: colocated([...'ABC']), newcomers: ['D'], invariants: [], ...(tail && { options: { tail } }) })
    .deliverAll()
    .elect('A')
    .runFor(300);

/** Wipes the disk of C and replaces that member. Returns a copy of the new disk. */
const replaced = (t: ScriptedCluster): Disk => {
  t.wipe('C').runFor(3000);
  const change = t.changeMembers('A', { replace: ['C'] });
  t.runFor(8000);
  expect(t.outcome(change)).toBe('done');
  return t.disk('C').copy();
};

describe('among the machines that have had one name', () => {
  test.each([
    ['none', 0],
    ['the first', 1],
    ['the second', 2],
  ])('an old copy of the last is detected after %s of the earlier ones ran for two seconds', (_, between) => {
    const t = three();
    t.submit('C', 'begun');
    t.runFor(300);
    const disks = [t.disk('C').copy(), replaced(t)];
    const old = replaced(t);
    for (let i = 0; i < 4; i++) {
      t.submit('A', `x${i}`);
      t.runFor(35_000);
    }
    const z = t.submit('A', 'z');
    t.runFor(1000, 'A', 'C');
    expect(t.outcome(z)).toEqual(expect.any(Number));
    t.crash('A').crash('C');
    if (between > 0)
      t.restoreDisk('C', disks[between - 1] as Disk)
        .runFor(2000)
        .crash('C');
    expect(() => t.restoreDisk('C', old).runFor(10_000, 'B', 'C')).toThrow('is an old copy');
  });

  test('the snapshot of a replaced machine does not count for its successor', () => {
    const t = three();
    t.submit('A', 'begun');
    t.runFor(1500);
    const first = t.disk('C').copy();
    t.wipe('C').runFor(3000);
    // The new members vote, and only A has the state on disk.
    const change = t.mute('A→*', 'prepare').changeMembers('A', { replace: ['C'] });
    repeatUntil(
      () => lastEra(t, 'A', 'stand') === 1,
      () => t.runFor(5),
    );
    t.heal().mute('A→B,C', 'synod:reconfigurationSnapshotRequest').mute('B,C→A', 'synod:progressReport').runFor(5000);
    expect(t.leads('A')).toBe(true);
    expect(t.outcome(change)).toBeUndefined();
    const last = t.crash('C').disk('C').copy();
    t.heal().mute('A→B', 'synod:reconfigurationSnapshotRequest').mute('B→A', 'synod:progressReport').restoreDisk('C', first).runFor(20_000);
    expect(t.applied('C')).toEqual(t.applied('A'));
    expect(t.outcome(change)).toBeUndefined();
    t.heal().restoreDisk('C', last).runFor(20_000);
    expect(t.outcome(change)).toBe('done');
  });
});

test('a node with an empty disk is not admitted before it has caught up, although its predecessor had', () => {
  const t = three(5);
  for (let i = 0; i < 30; i++) {
    t.submit('A', `${i}`);
    t.runFor(20);
  }
  t.runFor(3000);
  const late = t.trigger('C', 'learner', { kind: 'synod:progressReportTimer' }).hold('C→*', 'synod:progressReport');
  t.crash('C');
  // The operator requests the change and then starts the machine, which receives no state yet.
  const change = t.changeMembers('A', { replace: ['C'] });
  t.runFor(500)
    .mute('*→C', 'synod:catchUpResponse', 'snapshotOffer', 'snapshotFragment', 'decided', 'chosen')
    .restoreDisk('C', new Disk('C#2'))
    .runFor(2000);
  // The progress report of the previous machine arrives late.
  t.release(late).runFor(10_000);
  expect(t.applied('C')).toEqual([]);
  expect(t.outcome(change)).toBeUndefined();
  t.heal().runFor(10_000);
  expect(t.outcome(change)).toBe('done');
  expect(t.applied('C')).toEqual(t.applied('A'));
});

test('the progress of a machine with an empty disk under the name of a member allows no truncation, since the member may return', () => {
  const snapshot = { slots: 5, bytes: 200 };
  const t = new ScriptedCluster({ invariants: [], options: { tail: 1, snapshot } }).deliverAll().elect('A').runFor(300);
  // B writes no snapshot yet, but its acceptor has truncated its log on disk as far as allowed.
  t.configure({ snapshot: { slots: 1e6, bytes: 40_000 } })
    .restart('B')
    .configure({ snapshot })
    .runFor(1000);
  const volume = t.disk('C').copy();
  t.wipe('C').runFor(1000);
  const commands = Array.from({ length: 300 }, (_, i) => `${i}`);
  for (const command of commands) {
    t.submit('A', command);
    t.runFor(5);
  }
  t.runFor(10_000);
  expect(t.applied('C').slice(-300)).toEqual(commands);
  // The volume is mounted again, and then the first disk is lost.
  t.crash('A').crash('B').crash('C').restoreDisk('C', volume).start('B').runFor(20_000);
  expect(t.applied('B').slice(-300)).toEqual(commands);
});

test('a learner reports its durable progress to a leader that does not yet know that it was removed', () => {
  const t = new ScriptedCluster({ topology: colocated([...'ABCD']), newcomers: [], invariants: [] }).deliverAll().elect('A').runFor(300);
  t.submit('A', 'x');
  const change = t.changeMembers('A', { remove: ['D'] });
  t.runFor(8000);
  expect(t.outcome(change)).toBe('done');
  t.lose('*→*').send('D→B', 'leader', 'learner', { kind: 'synod:reconfigurationSnapshotRequest', below: 1 } as Message);
  const snapshots = t.hold('B→D', 'synod:progressReport').map(({ message }) => (message as ProgressReport).snapshot);
  expect(snapshots).toEqual([expect.any(Number)]);
  expect(snapshots[0]).toBeGreaterThan(0);
});
