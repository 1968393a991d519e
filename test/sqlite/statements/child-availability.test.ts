import { asyncScheduler } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ChildAvailability } from '../../../packages/sqlite/dist/statements/child-availability.js';

test('the pause after failed starts doubles up to five minutes, and a start resets it and the warning', () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const warn = vi.fn();
  const availability = new ChildAvailability(asyncScheduler, warn);
  const pauseSeconds = (): number => {
    const failedAt = now;
    // Children that started together fail together.
    for (let i = 0; i < 2; i++) availability.onFailure('thread', 'EAGAIN');
    while (!availability.mayStart('thread')) now += 1000;
    return (now - failedAt) / 1000;
  };
  expect(Array.from({ length: 7 }, pauseSeconds)).toEqual([10, 20, 40, 80, 160, 300, 300]);
  expect(warn).toHaveBeenCalledTimes(1);
  availability.onStarted('thread');
  expect(pauseSeconds()).toBe(10);
  expect(warn).toHaveBeenCalledTimes(2);
});
