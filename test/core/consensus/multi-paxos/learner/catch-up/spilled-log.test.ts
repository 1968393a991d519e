import { describe, expect, test } from 'vitest';
import { LogTail } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/log-tail.js';
import { SpilledLog } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/spilled-log.js';
import { entryOf } from '../../../fixtures.js';

const MIB = 2 ** 20;
const ENTRY_BYTES = MIB / 8;
const FIRST_SLOT = 7;

/** A tail of 1 MiB that may grow to 8 MiB for receivers, in front of a disk. Each payload begins with its slot. */
const setUp = (stateMib: number, diskMib = 10_000) => {
  const disk = { otherBytes: 0, usedBytes: 0, writes: 0, failsWrites: false, failsReads: false };
  const space = {
    freeBytes: () => diskMib * MIB - disk.usedBytes - disk.otherBytes,
    write(bytes: Uint8Array) {
      if (disk.failsWrites) return undefined;
      disk.writes++;
      disk.usedBytes += bytes.length;
      return { read: () => (disk.failsReads ? undefined : bytes), release: () => void (disk.usedBytes -= bytes.length) };
    },
  };
  const spill = { log: new SpilledLog(space, 3 * ENTRY_BYTES, () => stateMib * MIB), maxBytes: () => (stateMib * MIB) / 8 };
  const tail = new LogTail(FIRST_SLOT, { slots: 1000, bytes: MIB, bytesForReceivers: 8 * MIB }, undefined, spill);
  const write = (mib: number): void => {
    for (let i = 0; i < (mib * MIB) / ENTRY_BYTES; i++) {
      const payload = new Uint8Array(ENTRY_BYTES);
      new DataView(payload.buffer).setUint32(0, tail.next);
      tail.push({ ...entryOf('v'), payload });
    }
  };
  /** Makes the requests of a learner, and returns the slots that it is sent. */
  const catchUp = (from: number, requests = Number.POSITIVE_INFINITY): number[] => {
    const slots: number[] = [];
    for (let count = 1; count > 0 && requests-- > 0;) {
      const entries = tail.from(from + slots.length, 2 * ENTRY_BYTES);
      tail.onCatchUpRequest('b', from + slots.length, (count = entries.length), 0);
      for (const { payload } of entries) slots.push(new DataView(payload.buffer, payload.byteOffset).getUint32(0));
    }
    return slots;
  };
  const slotsFrom = (first: number): number[] => Array.from({ length: tail.next - first }, (_, i) => first + i);
  return { disk, tail, write, catchUp, slotsFrom };
};

describe('the log of an on-disk state', () => {
  test('is retained up to an eighth of the state, and can be read from any slot', () => {
    const { disk, tail, write, catchUp, slotsFrom } = setUp(48);
    write(20);
    expect((tail.next - tail.firstRetained) * ENTRY_BYTES).toSatisfy((bytes: number) => bytes > 5.5 * MIB && bytes <= 6 * MIB);
    expect((tail.next - tail.first) * ENTRY_BYTES).toBeLessThanOrEqual(MIB);
    expect(disk.usedBytes).toBeLessThan(5.5 * MIB);
    for (const slot of slotsFrom(tail.firstRetained)) expect(catchUp(slot)).toEqual(slotsFrom(slot));
    expect(catchUp(tail.firstRetained - 1)).toEqual([]);
  });

  test('is not written if the memory holds an eighth of the state', () => {
    const { disk, tail, write } = setUp(6);
    write(20);
    expect([disk.writes, tail.firstRetained]).toEqual([0, tail.first]);
  });

  test('waits on disk for a receiver of a snapshot, and is released when the receiver has it', () => {
    const { disk, tail, write, catchUp, slotsFrom } = setUp(48);
    tail.retainFor('b', FIRST_SLOT, 0);
    write(25);
    expect(tail.maxBytesPerSecond(0)).toBeUndefined();
    expect((tail.next - tail.first) * ENTRY_BYTES).toBeLessThanOrEqual(MIB);
    write(30);
    expect(tail.maxBytesPerSecond(0)).toBe(MIB);
    expect(catchUp(FIRST_SLOT)).toEqual(slotsFrom(FIRST_SLOT));
    tail.releaseIdle(0);
    expect(disk.usedBytes).toBeLessThan(6 * MIB);
  });

  test('is retained for a slow learner that has begun to read it from the disk', () => {
    const { write, catchUp, slotsFrom } = setUp(48);
    write(4);
    catchUp(FIRST_SLOT + 1, 1);
    write(20);
    expect(catchUp(FIRST_SLOT + 1)).toEqual(slotsFrom(FIRST_SLOT + 1));
  });

  test('leaves three quarters of the free space, and then uses the memory', () => {
    const { disk, tail, write, catchUp, slotsFrom } = setUp(48, 16);
    tail.retainFor('b', FIRST_SLOT, 0);
    write(11);
    expect(disk.usedBytes).toBeLessThanOrEqual(4 * MIB);
    expect(tail.from(FIRST_SLOT, 1)).not.toEqual([]);
    write(2);
    expect(disk.usedBytes).toBeLessThanOrEqual(4 * MIB);
    expect(catchUp(FIRST_SLOT)).toEqual([]);
    expect(catchUp(tail.firstRetained)).toEqual(slotsFrom(tail.firstRetained));
  });

  test('is kept for a receiver while the free space shrinks, until the disk is nearly full', () => {
    const { disk, tail, write } = setUp(48, 24);
    tail.retainFor('b', FIRST_SLOT, 0);
    write(6);
    disk.otherBytes = 12 * MIB;
    write(2);
    expect(tail.firstRetained).toBe(FIRST_SLOT);
    disk.otherBytes = 18 * MIB;
    tail.releaseIdle(0);
    expect(disk.usedBytes).toBeLessThanOrEqual(3 * MIB);
  });

  test('is kept for a learner that only repeats its request, but does not throttle the writes', () => {
    const { tail, write } = setUp(48);
    write(4);
    tail.onCatchUpRequest('b', FIRST_SLOT + 1, 2, 1000);
    write(30);
    tail.onCatchUpRequest('b', FIRST_SLOT + 1, 2, 200_000);
    tail.releaseIdle(200_000);
    expect(tail.maxBytesPerSecond(200_000)).toBeUndefined();
    tail.onCatchUpRequest('b', FIRST_SLOT + 3, 2, 200_100);
    expect(tail.maxBytesPerSecond(200_100)).toBe(MIB);
  });

  test('leaves the memory in steps when a receiver has gone', () => {
    const { disk, tail, write } = setUp(400, 16);
    tail.retainFor('b', FIRST_SLOT, 0);
    write(11);
    tail.releaseIdle(200_000);
    const { first } = tail;
    write(ENTRY_BYTES / MIB);
    expect((tail.first - first) * ENTRY_BYTES).toBeLessThanOrEqual(1.25 * MIB);
    write(1);
    expect((tail.next - tail.first) * ENTRY_BYTES).toBeLessThanOrEqual(MIB);
    expect(disk.usedBytes).toBeLessThanOrEqual(4 * MIB);
  });

  test.each(['failsWrites', 'failsReads'] as const)('has no gap after the disk %s', (fault) => {
    const { disk, tail, write, catchUp, slotsFrom } = setUp(48);
    write(3);
    disk[fault] = true;
    write(1);
    expect(catchUp(FIRST_SLOT)).toEqual([]);
    expect(disk.usedBytes).toBe(0);
    disk[fault] = false;
    write(2);
    expect(tail.firstRetained).toBeLessThan(tail.first);
    expect(catchUp(tail.firstRetained)).toEqual(slotsFrom(tail.firstRetained));
  });

  test('is released when a snapshot is installed', () => {
    const { disk, tail, write } = setUp(48);
    write(5);
    tail.reset(900);
    expect([disk.usedBytes, tail.firstRetained]).toEqual([0, 900]);
  });
});
