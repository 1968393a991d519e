import { expect, test } from 'vitest';
import { ChangeLog } from '../../../../packages/core/src/replication/log/change-log.js';
import { decodeBatches, type ExecutedBatch, encodeBatches } from '../../../../packages/core/src/replication/log/executed-batch-codec.js';

const batch = (slot: number, size = 10): ExecutedBatch => ({
  slot,
  time: slot + 0.5,
  commands: new Uint8Array(size).fill(slot),
  results: Uint8Array.of(1),
});
const slots = (batches: readonly ExecutedBatch[]): number[] => batches.map(({ slot }) => slot);

test('the newest batches are kept, and `first` marks the end of the evicted ones', () => {
  const log = new ChangeLog({ batches: 3, bytes: 1e6 });
  expect([log.first, log.last]).toEqual([0, undefined]);
  for (const slot of [2, 5, 6]) log.add(batch(slot));
  expect(log.first).toBe(0);
  for (let slot = 10; slot < 20; slot += 2) log.add(batch(slot));
  expect(log.first).toBe(13);
  expect(log.last).toBe(18);
  expect(slots(log.from(0, 1e6))).toEqual([14, 16, 18]);
  expect(slots(log.from(15, 1e6))).toEqual([16, 18]);
  expect(log.from(19, 1e6)).toEqual([]);
});

test('the change log keeps to its byte limit, but always retains the newest batch', () => {
  const log = new ChangeLog({ batches: 100, bytes: 1000 });
  for (let slot = 0; slot < 5; slot++) log.add(batch(slot, 300));
  expect(slots(log.from(0, 1e6))).toEqual([4]);
  log.add(batch(5, 5000));
  expect(slots(log.from(0, 0))).toEqual([5]);
  expect(log.first).toBe(5);
});

test('a page ends before it becomes too large', () => {
  const log = new ChangeLog();
  for (let slot = 0; slot < 5; slot++) log.add(batch(slot, 800));
  expect(slots(log.from(1, 2500))).toEqual([1, 2]);
});

test('a callback for the next batch is called once', () => {
  const log = new ChangeLog();
  let calls = 0;
  log.onNextBatch(() => calls++);
  log.add(batch(0));
  log.add(batch(1));
  expect(calls).toBe(1);
});

test('restoring a snapshot discards all earlier batches', () => {
  const log = new ChangeLog();
  log.add(batch(0));
  log.restore(100);
  expect([log.first, log.last, log.from(0, 1e6)]).toEqual([100, undefined, []]);
  expect(log.encode()).toBe(undefined);
});

test('retained batches survive a snapshot, up to the limit of the restoring buffer', () => {
  const log = ChangeLog.withRetention(3000);
  for (let slot = 5; slot < 15; slot++) log.add(batch(slot, 300));
  const [whole, small] = [ChangeLog.withRetention(3000), ChangeLog.withRetention(1200)];
  for (const each of [whole, small]) each.restore(17, log.encode());
  expect([whole.first, slots(whole.from(0, 1e6))]).toEqual([log.first, slots(log.from(0, 1e6))]);
  expect(slots(small.from(0, 1e6))).toEqual([13, 14]);
  expect(small.first).toBe(13);
  whole.add(batch(20));
  expect(whole.last).toBe(20);
});

test('batches round-trip through their codec', () => {
  const batches = [batch(3), batch(4, 0)];
  expect(decodeBatches(encodeBatches(batches))).toEqual(batches);
});
