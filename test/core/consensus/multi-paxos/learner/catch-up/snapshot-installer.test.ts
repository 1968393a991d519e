import { describe, expect, test, vi } from 'vitest';
import { feed, largeDonor, outvote, RepairableMachine, startLearner, transfer, upToDate } from '../learner-bench.js';
import { replicaOf } from '../log-fixtures.js';

describe('a complete snapshot that a learner finds on disk at startup', () => {
  /** Returns the stored fragments of a snapshot of the slots below 3. */
  const stored = () => transfer(largeDonor(3), startLearner()).aside;

  /** Returns the records of a learner that needs a snapshot of the slots below `next`. */
  const repairRecords = (next: number) => {
    const replica = replicaOf(new RepairableMachine());
    const t = startLearner({ replica });
    outvote(replica, next);
    return t.aside;
  };

  test('is installed and saved without another transfer', () => {
    const t = startLearner({ aside: stored() });
    expect([t.notices, t.checkpoints.length]).toEqual([[{ event: 'snapshot installed', from: 'b', next: 3 }], 1]);
  });

  test('is deleted if the local snapshot is ahead of it', () => {
    const [checkpoint] = upToDate().receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 }).checkpoints as [Uint8Array[]];
    const t = startLearner({ checkpoint, aside: stored() });
    // Only the record that the state may be a copy remains.
    expect([t.gauges.applied, t.aside]).toEqual([4, [Uint8Array.of(8, 1)]]);
  });

  test('completes an interrupted repair', () => {
    const t = startLearner({ aside: [...repairRecords(3), ...stored()], replica: replicaOf(new RepairableMachine()) });
    expect(t.gauges).toMatchObject({ applied: 3, health: { state: 'serving' } });
  });

  test('is deleted if the interrupted repair needs a later one, and the record of that repair is kept', () => {
    const t = startLearner({ aside: [...repairRecords(4), ...stored()], replica: replicaOf(new RepairableMachine()) });
    expect(t.gauges).toMatchObject({ applied: 0, health: { state: 'repairing' } });
    expect(t.aside).toEqual(repairRecords(4));
  });
});

test('a snapshot ends the quarantine of a slot that it covers', () => {
  const replica = replicaOf();
  const t = feed(startLearner({ replica }), 0, 2, 4);
  replica.health.report({ kind: 'halted', cause: 'crashed', slot: 2, reason: '' });
  expect(transfer(upToDate(), t).gauges).toMatchObject({ applied: 4, health: { state: 'serving' } });
});

test('a snapshot is deleted from disk if the learner has reached its slot during the transfer', () => {
  const t = feed(startLearner().receive({ kind: 'snapshotOffer', next: 4 }, 'learner@b'), 0, 4);
  expect(startLearner({ aside: transfer(largeDonor(), t).aside }).gauges.applied).toBe(0);
});

test('a learner that finds its state damaged during a transfer installs no snapshot until a majority is known to be intact', () => {
  const machine = new RepairableMachine();
  const t = startLearner({ replica: replicaOf(machine) }).receive({ kind: 'snapshotOffer', next: 4 }, 'learner@b');
  machine.damage = new Error('a corrupt page');
  expect(transfer(upToDate(), t).gauges).toMatchObject({ applied: 0, health: { cause: 'damaged' } });
});

test('a learner that needs a snapshot ignores the offer of a node that is no donor', () => {
  const replica = replicaOf();
  const t = startLearner({ replica });
  replica.health.report({ kind: 'confirmed', cause: 'threw', slot: 0, reason: '', donors: ['b'], next: 4 });
  expect(t.receive({ kind: 'snapshotOffer', next: 4 }, 'learner@c').take('snapshotRequest')).toEqual([]);
});

test('after an on-disk state is installed, the buffered entries are executed in a later turn', () => {
  const replica = replicaOf();
  vi.spyOn(replica, 'bytesOnDisk', 'get').mockReturnValue(1);
  const t = transfer(feed(startLearner(), 0, 3), feed(startLearner({ replica }), 3, 4));
  expect([t.gauges.applied, t.fire('busy').gauges.applied]).toEqual([3, 4]);
});
