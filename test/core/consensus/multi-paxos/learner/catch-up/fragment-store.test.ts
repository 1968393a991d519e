import { describe, expect, test } from 'vitest';
import { FragmentStore } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/fragment-store.js';
import { RoleBench } from '../../../role-bench.js';

const MIB = 1024 * 1024;
/** A record of another component of the learner. */
const OTHER_RECORD = Uint8Array.of(9);

const storeOn = (aside: Uint8Array[] = [OTHER_RECORD]) => {
  const t = new RoleBench('learner', 'a', { records: [], aside });
  const disk = { freeBytes: Number.POSITIVE_INFINITY };
  const store = new FragmentStore({ recovered: t.context.recovered, freeBytes: () => disk.freeBytes }, t.effects, MIB, [OTHER_RECORD]);
  /** Adds fragments of 1 MiB of a 10 MiB snapshot. Returns for each whether the transfer may continue without waiting for the disk. */
  const add = (...numbers: number[]): boolean[] =>
    numbers.map((fragment) => {
      const bytes = new Uint8Array(MIB);
      return store.add(
        'b',
        { kind: 'snapshotFragment', transfer: 7, cut: 1, next: 5, fragment, ends: false, last: false, bytes },
        10 * MIB,
      );
    });
  return { t, disk, store, add };
};

/** Returns the numbers of the fragments that a restart would recover. */
const stored = ({ aside }: RoleBench): number[] => [...storeOn(aside).store.recovered()].map(({ fragment }) => fragment.fragment);

describe('the fragments of an incoming snapshot', () => {
  test('are stored once they reach 2 MiB, and later ones must wait for the disk', () => {
    const { t, add } = storeOn();
    expect([add(0), stored(t)]).toEqual([[true], []]);
    expect([add(1, 2), stored(t)]).toEqual([
      [true, false],
      [0, 1, 2],
    ]);
  });

  test('are deleted without the other records of the learner', () => {
    const { t, store, add } = storeOn();
    add(0, 1);
    store.clear();
    expect([store.isEmpty, t.aside.map(({ length }) => length)]).toEqual([true, [OTHER_RECORD.length]]);
  });

  test('replace the fragments of an earlier snapshot', () => {
    const { t, store, add } = storeOn();
    add(0, 1, 2);
    store.startNewSnapshot();
    expect([add(0), stored(t)]).toEqual([[true], []]);
    expect([add(1), stored(t)]).toEqual([[true], [0, 1]]);
  });

  test('are appended to the recovered ones after a restart, and deleted with them', () => {
    const before = storeOn();
    before.add(0, 1);
    const { t, store, add } = storeOn(before.t.aside);
    expect([[...store.recovered()].length, store.isEmpty]).toEqual([2, false]);
    store.resume();
    expect([add(2), stored(t)]).toEqual([[false], [0, 1, 2]]);
    store.clear();
    expect(stored(t)).toEqual([]);
  });

  test('are not stored unless the disk can hold the state twice, and two snapshot intervals of log', () => {
    const outcomes = [22 * MIB, 22 * MIB - 1].map((freeBytes) => {
      const { t, disk, add } = storeOn();
      disk.freeBytes = freeBytes;
      add(0, 1);
      return stored(t);
    });
    expect(outcomes).toEqual([[0, 1], []]);
  });

  test('are deleted when disk space runs low, and no later ones are stored', () => {
    const { t, disk, add } = storeOn();
    add(0, 1);
    disk.freeBytes = 0;
    add(2);
    disk.freeBytes = Number.POSITIVE_INFINITY;
    expect([add(3), stored(t)]).toEqual([[true], []]);
  });
});
