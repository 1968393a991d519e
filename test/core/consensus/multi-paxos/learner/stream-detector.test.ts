import { expect, test } from 'vitest';
import { MAX_STREAM_PAUSE_MS, StreamDetector } from '../../../../../packages/core/src/consensus/multi-paxos/learner/stream-detector.js';
import { MIN_STREAM_SLOTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/stream-limits.js';

const create = () => {
  const detector = new StreamDetector();
  let now = 0;
  /** Records a message after each of the gaps, `rounds` times. Returns the results of the last round. */
  const record = (gapsMs: readonly number[], rounds = 1, slots = 1): boolean[] =>
    Array.from({ length: rounds }, () =>
      gapsMs.map((gapMs) => {
        now += gapMs;
        return detector.record(now, slots);
      }),
    ).at(-1)!;
  record([0]);
  return { record };
};

test('a stream starts with the min number of close slots', () => {
  const { record } = create();
  expect(record([10], MIN_STREAM_SLOTS - 1)).toEqual([false]);
  expect(record([10])).toEqual([true]);
});

test('a stream starts although every fifth slot is late, but a late slot is not batched', () => {
  expect(create().record([1, 1, 1, 1, 200], MIN_STREAM_SLOTS + 1)).toEqual([true, true, true, true, false]);
});

test('no stream starts if every fourth slot is late', () => {
  expect(create().record([1, 1, 1, 11], 1000)).toEqual([false, false, false, false]);
});

test('a message with several slots may arrive proportionally later', () => {
  expect([80, 81].map((gapMs) => create().record([gapMs], MIN_STREAM_SLOTS / 8, 8))).toEqual([[true], [false]]);
});

test('one burst of slots starts no stream', () => {
  expect(create().record([1], 1, 10 * MIN_STREAM_SLOTS)).toEqual([false]);
});

test('a stream ends soon after its slots have become late, however long it has lasted', () => {
  const { record } = create();
  record([1], 10_000);
  record([11], 60);
  expect(record([1])).toEqual([false]);
});

test.each([
  [MAX_STREAM_PAUSE_MS, true],
  [MAX_STREAM_PAUSE_MS + 1, false],
])('after a pause of %i ms, a stream continues: %s', (pauseMs, continues) => {
  const { record } = create();
  record([1], 2 * MIN_STREAM_SLOTS);
  expect(record([pauseMs, 1])).toEqual([false, continues]);
});
