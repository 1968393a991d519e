import { VirtualScheduler } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { LinkQueue } from '../../../packages/core/src/simulation/link-queue.js';

/** A link that carries 1,000 bytes per ms. */
const link = (overtaking = false) => {
  const scheduler = new VirtualScheduler();
  const sender = scheduler.child();
  const queue = new LinkQueue(scheduler);
  const sentAt: Record<number, number> = {};
  const send = (...sizes: number[]): void => {
    for (const bytes of sizes) queue.push(bytes, { mbitPerSecond: 8, overtaking }, sender, () => (sentAt[bytes] = scheduler.now()));
  };
  return { scheduler, sender, queue, sentAt, send };
};

test.each([
  [false, { 600000: 600, 300000: 900, 2000: 902 }],
  [true, { 600000: 602, 300000: 902, 2000: 264.144 }],
])('frames share the bandwidth of a link, with overtaking: %s', (overtaking, expected) => {
  const { scheduler, sentAt, send } = link(overtaking);
  send(600_000, 300_000, 2000);
  scheduler.flush();
  expect(sentAt).toEqual(expected);
});

test('a frame waits for the CPU time that its sender spent before it, but not after it', () => {
  const { scheduler, sender, sentAt, send } = link();
  send(2000);
  sender.spend(30);
  send(3000);
  scheduler.flush();
  expect(sentAt).toEqual({ 2000: 2, 3000: 33 });
});

test('queued frames are lost with their sender', () => {
  const { scheduler, sender, sentAt, send } = link();
  send(2000, 3000);
  sender.kill();
  scheduler.flush();
  expect(sentAt).toEqual({ 2000: 2 });
});

test.each([
  [1000, 700],
  [32, 2 << 20],
])('a queue is full with %i frames of %i bytes, until one has left', (count, bytes) => {
  const { scheduler, queue, send } = link();
  send(...Array<number>(count).fill(bytes));
  expect(queue.hasRoomFor(bytes)).toBe(false);
  scheduler.runUntil(bytes / 1000);
  expect(queue.hasRoomFor(bytes)).toBe(true);
});
