import { expect, test } from 'vitest';
import { MedianClock } from '../../../packages/speculative-paxos/src/proposer/median-clock.js';

const OWN = 7_000_000;

const timeOf = () => {
  const at = { now: 100 };
  return { at, time: new MedianClock({ now: () => at.now, wallClock: () => OWN }, 2) };
};

test('the time is the lower median of the reported clocks, plus the time elapsed since', () => {
  const { at, time } = timeOf();
  time.recordClock('a', 5000);
  time.recordClock('b', 9_000_000);
  expect(time.now()).toBe(5000);
  at.now += 50;
  time.recordClock('c', 5060);
  expect(time.now()).toBe(5060);
  at.now += 1.5;
  expect(time.now()).toBe(5061);
});

test('the local clock counts too if most members run older versions and report none', () => {
  const { time } = timeOf();
  expect(time.now()).toBe(OWN);
  time.recordClock('a', 5000);
  expect(time.now()).toBe(5000);
  time.recordClock('a', 9_000_000);
  expect(time.now()).toBe(OWN);
});

test('the clock is ready only after a majority has replied, however long that takes', () => {
  const { at, time } = timeOf();
  time.recordReply('a');
  time.recordReply('a');
  at.now += 600_000;
  expect(time.isReady).toBe(false);
  time.recordReply('b');
  expect(time.isReady).toBe(true);
});
