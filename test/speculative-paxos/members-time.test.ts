import { expect, test } from 'vitest';
import { MedianClock } from '../../packages/speculative-paxos/src/proposer/median-clock.js';

const OWN = 7_000_000;

const timeOf = () => {
  const at = { now: 100 };
  return { at, time: new MedianClock({ now: () => at.now, wallClock: () => OWN }, 2) };
};

test('commands get the lower median of the clocks that members have told, and what has passed since', () => {
  const { at, time } = timeOf();
  time.told('a', 5000);
  time.told('b', 9_000_000);
  expect(time.now()).toBe(5000);
  at.now += 50;
  time.told('c', 5060);
  expect(time.now()).toBe(5060);
  at.now += 1.5;
  expect(time.now()).toBe(5061);
});

test('where most members are of older versions, the clock of their own node counts, too', () => {
  const { time } = timeOf();
  expect(time.now()).toBe(OWN);
  time.told('a', 5000);
  expect(time.now()).toBe(5000);
  time.told('a', 9_000_000);
  expect(time.now()).toBe(OWN);
});

test('they wait until a majority has answered, however long that takes', () => {
  const { at, time } = timeOf();
  time.answered('a');
  time.answered('a');
  at.now += 600_000;
  expect(time.isKnown).toBe(false);
  time.answered('b');
  expect(time.isKnown).toBe(true);
});
