import { expect, test } from 'vitest';
import { forEachInWindow } from '../../../packages/redis-store/src/transfer/sliding-window.js';

/** Runs items of the given sizes, each until the test ends it. */
const windowOver = (sizes: readonly number[]) => {
  const running = new Map<number, (error?: Error) => void>();
  const done = forEachInWindow(
    sizes.entries(),
    { items: 3, bytes: 10 },
    (index) => new Promise((resolve, reject) => running.set(index, (error) => (error ? reject(error) : resolve()))),
  );
  /** Ends an item, and returns the items that are running afterwards. */
  const end = async (index: number, error?: Error): Promise<readonly number[]> => {
    running.get(index)!(error);
    running.delete(index);
    await new Promise(setImmediate);
    return [...running.keys()];
  };
  return { done, end };
};

test('an item starts as soon as it fits, and one that exceeds the window runs alone', async () => {
  const { done, end } = windowOver([1, 1, 1, 1, 50, 6, 6]);
  const steps = [];
  for (const index of [1, 0, 2, 3, 4, 5, 6]) steps.push(await end(index));
  expect(steps).toEqual([[0, 2, 3], [2, 3], [3], [4], [5], [6], []]);
  await done;
});

test('after a failure no item starts, and the first error is reported once the others have ended', async () => {
  const { done, end } = windowOver([1, 1, 1, 1]);
  let outcome = 'pending';
  done.catch(({ message }) => (outcome = message));
  expect([await end(1, new Error('first')), await end(0, new Error('second')), outcome]).toEqual([[0, 2], [2], 'pending']);
  expect([await end(2), outcome]).toEqual([[], 'first']);
});
