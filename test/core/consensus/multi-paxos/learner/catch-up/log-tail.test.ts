import { describe, expect, test } from 'vitest';
import { LogTail } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/log-tail.js';
import { entryOf, payloadOf } from '../../../fixtures.js';

describe('the tail of the log', () => {
  test('keeps the newest entries within its bounds', () => {
    const tail = new LogTail(5, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
    for (const value of ['v', 'w', 'x', 'y']) tail.push(entryOf(value));
    expect(tail.first).toBe(6);
    expect(tail.from(7, 1 << 20).map(payloadOf)).toEqual(['x', 'y']);
    expect(tail.from(6, 1).map(payloadOf)).toEqual(['w']);
    tail.reset(20);
    expect([tail.first, tail.from(20, 100)]).toEqual([20, []]);
  });

  test('finds each retained slot, and no other, through many evictions', () => {
    const tail = new LogTail(5, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
    for (let slot = 5; slot < 25; slot++) {
      tail.push(entryOf(`${slot}`));
      const found = [3, 2, 1, 0, -1].flatMap((age) => tail.get(slot - age) ?? []).map(payloadOf);
      expect(found).toEqual([slot - 2, slot - 1, slot].filter((each) => each >= 5).map(String));
    }
  });

  test('throttles writes, but never to zero, so that it lasts until a receiver has its snapshot', () => {
    const [mebibyte, entry] = [1 << 20, { ...entryOf('v'), payload: new Uint8Array(1 << 20) }];
    const tail = new LogTail(0, { slots: 1, bytes: mebibyte, bytesForReceivers: 256 * mebibyte });
    const grow = (entries: number): void => {
      for (let i = 0; i < entries; i++) tail.push(entry);
    };
    grow(10);
    expect(tail.maxBytesPerSecond(0)).toBeUndefined();
    tail.retainFor('b', 10, 0);
    grow(100);
    expect(tail.maxBytesPerSecond(0)).toBeUndefined();
    grow(50);
    expect((tail.maxBytesPerSecond(0) as number) / mebibyte).toBeCloseTo(106 / 30, 1);
    // Another node refuses a message with a fraction.
    expect(tail.maxBytesPerSecond(0)).toSatisfy(Number.isInteger);
    grow(104);
    expect(tail.maxBytesPerSecond(0)).toBe(mebibyte);
    // The receiver has timed out.
    expect(tail.maxBytesPerSecond(5000)).toBeUndefined();
  });

  test('forgets its entries and their size when a snapshot is installed', () => {
    const tail = new LogTail(0, { slots: 9, bytes: 1000, bytesForReceivers: 1000 });
    for (const value of ['v', 'w']) tail.push(entryOf(value));
    tail.reset(20);
    for (const value of ['x', 'y']) tail.push(entryOf(value));
    expect([tail.get(1), tail.first]).toEqual([undefined, 20]);
  });

  test('keeps retaining for a receiver that requests the oldest entry', () => {
    const tail = new LogTail(0, { slots: 1, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
    tail.retainFor('d', 0, 0);
    for (const value of ['v', 'w']) tail.push(entryOf(value));
    tail.onCatchUpRequest('d', 0, 1, 0);
    tail.push(entryOf('x'));
    expect(tail.first).toBe(0);
  });

  test('does not throttle writes because of entries that no receiver needs', () => {
    const tail = new LogTail(0, { slots: 9, bytes: 1000, bytesForReceivers: 1000 });
    for (const value of ['v', 'w']) tail.push(entryOf(value));
    tail.retainFor('d', 2, 0);
    expect(tail.maxBytesPerSecond(0)).toBeUndefined();
  });

  test('keeps the newest entry however large it is', () => {
    const tail = new LogTail(0, { slots: 3, bytes: 1, bytesForReceivers: 1 });
    for (const value of ['v', 'w']) tail.push(entryOf(value));
    expect([tail.first, tail.from(1, 1).map(payloadOf)]).toEqual([1, ['w']]);
  });

  test('exceeds its slot limit while it is small compared with the state', () => {
    const tail = new LogTail(0, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 }, () => 100_000);
    for (let i = 0; i < 1000; i++) tail.push(entryOf('v'));
    expect(tail.first).toBeGreaterThan(500);
    expect(tail.first).toBeLessThan(900);
  });

  test('retains the entries after a snapshot for its receiver while that keeps fetching, within a byte limit', () => {
    const push = (count: number): void => {
      for (let i = 0; i < count; i++) tail.push(entryOf('v'));
    };
    const tail = new LogTail(0, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
    push(10);
    tail.retainFor('d', 10, 0);
    tail.retainFor('f', 11, 0);
    // This node has not received a snapshot.
    tail.onCatchUpRequest('e', 8, 1, 0);
    push(90);
    expect(tail.first).toBe(10);
    tail.onCatchUpRequest('f', 99, 1, 0);
    tail.onCatchUpRequest('d', 40, 1, 60_000);
    push(1);
    expect(tail.first).toBe(40);
    tail.releaseIdle(180_000);
    push(1);
    expect(tail.first).toBe(40);
    tail.releaseIdle(180_001);
    push(1);
    expect(tail.first).toBe(100);
    tail.retainFor('d', 103, 200_000);
    push(10_000);
    expect(tail.first).toBeGreaterThan(5000);
  });

  test('keeps retaining for a receiver that polls from its position before the snapshot', () => {
    const tail = new LogTail(0, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
    for (let i = 0; i < 10; i++) tail.push(entryOf('v'));
    tail.retainFor('d', 10, 0);
    for (let i = 0; i < 90; i++) tail.push(entryOf('v'));
    tail.onCatchUpRequest('d', 4, 0, 100_000);
    tail.push(entryOf('v'));
    expect(tail.first).toBe(10);
    // Such a poll does not renew the retention.
    tail.releaseIdle(120_001);
    tail.push(entryOf('v'));
    expect(tail.first).toBe(99);
  });

  test('retains nothing extra for a node that has caught up', () => {
    for (const [next, count] of [
      [10, 90],
      [100, 0],
    ] as const) {
      const tail = new LogTail(0, { slots: 3, bytes: 1 << 20, bytesForReceivers: 1 << 20 });
      for (let i = 0; i < 10; i++) tail.push(entryOf('v'));
      tail.retainFor('d', 10, 0);
      for (let i = 0; i < 90; i++) tail.push(entryOf('v'));
      expect(tail.first).toBe(10);
      tail.onCatchUpRequest('d', next, count, 0);
      tail.push(entryOf('v'));
      expect(tail.first).toBe(98);
    }
  });
});
