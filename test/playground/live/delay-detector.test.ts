import { expect, test } from 'vitest';
import { DelayDetector } from '../../../packages/playground/src/live/delay-detector.js';
import type { StatusMessage } from '../../../packages/playground/src/live/feed-messages.js';

const statusOf = (node: string, answered: number) => ({ node, asked: answered, answered }) as StatusMessage;

test.each([-60_000, 0, 60_000])('a queued status is detected if the clocks differ by %i ms', (offset) => {
  const detector = new DelayDetector();
  const isDelayed = (node: string, answered: number, received: number) => detector.isDelayed(statusOf(node, answered), received + offset);
  expect(isDelayed('a', 10_000, 10_010)).toBe(false);
  // The first status of a node may be an old one.
  expect(isDelayed('b', 4_000, 10_010)).toBe(false);
  expect(isDelayed('b', 11_000, 12_500)).toBe(false);
  expect(isDelayed('b', 12_000, 22_000)).toBe(true);
});

test('a queued report that a node does not respond is detected too', () => {
  const detector = new DelayDetector();
  const problem = { code: 'NO_RESPONSE', message: 'nothing listens there' };
  expect(detector.isDelayed({ node: 'b', answered: 10_000, problem }, 10_010)).toBe(false);
  expect(detector.isDelayed({ node: 'b', answered: 11_000, problem }, 16_000)).toBe(true);
});
