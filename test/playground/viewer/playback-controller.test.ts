import { expect, test } from 'vitest';
import { PlaybackController } from '../../../packages/playground/src/viewer/playback-controller.js';
import { withWords } from '../../../packages/playground/src/viewer/transcript-lines.js';

const linesAt = (...times: readonly number[]) => times.map((at) => ({ at, text: String(at) }));

/** A recording that may still grow. */
const shown = (end: number) => ({ recording: { end } as never, from: 0 });

test('playback takes the same time from each line to the next, however far apart they are', () => {
  const replay = new PlaybackController(shown(1000));
  replay.setRecording(shown(1000), linesAt(10, 900));
  replay.toggle();
  replay.advance(1000);
  expect(replay.time).toBe(10);
  replay.advance(500);
  expect(replay.time).toBe(455);
  replay.advance(500);
  expect(replay.time).toBe(900);
});

test('steps move to the next or previous line, and jump there with reduced motion', () => {
  const replay = new PlaybackController(shown(1000));
  replay.setRecording(shown(1000), linesAt(10, 900));
  replay.step();
  replay.advance(100);
  expect(replay.time).toBeGreaterThan(0);
  expect(replay.time).toBeLessThan(10);
  replay.advance(10_000);
  expect(replay.time).toBe(10);
  replay.isReducedMotion = true;
  replay.step();
  expect(replay.time).toBe(900);
  replay.back();
  expect(replay.time).toBe(10);
});

test('a viewer at the end of a growing recording follows it, and a viewer at an earlier time stays there', () => {
  const replay = new PlaybackController(shown(100), Number.POSITIVE_INFINITY);
  replay.setRecording(shown(100), []);
  expect(replay.time).toBe(100);
  replay.setRecording(shown(200), linesAt(150));
  expect([replay.time, replay.isAtEnd]).toEqual([200, true]);
  replay.back();
  replay.setRecording(shown(300), linesAt(150));
  expect([replay.time, replay.isAtEnd]).toEqual([150, false]);
  // The start of the recording has been evicted.
  replay.setRecording({ ...shown(900), from: 400 }, linesAt(150));
  expect(replay.time).toBe(400);
});

test('the filter matches words, and treats a single letter as a node id', () => {
  const lines = ['a was elected', 'b lost the connection to a', 'b started'].map((text, at) => ({ at, text }));
  const found = (words: string): readonly number[] => withWords(lines, words).map(({ at }) => at);
  expect([found(''), found('a'), found('B connect'), found('c')]).toEqual([[0, 1, 2], [0, 1], [1], []]);
});
