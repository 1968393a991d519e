import { expect, onTestFinished, test, vi } from 'vitest';
import { monotonicScheduler } from '../../../packages/core/src/actor/monotonic-scheduler.js';

test('endless work runs in order, and does not starve the event loop', async () => {
  const over = performance.now() + 20_000;
  let turns = 0;
  const again = (): void => {
    if (++turns < 3) setImmediate(again);
  };
  setImmediate(again);
  const done: number[] = [];
  await new Promise<void>((resolve) => {
    const work = (): void => {
      const first = done.length;
      monotonicScheduler.schedule(() => done.push(first));
      monotonicScheduler.schedule(() => done.push(first + 1));
      monotonicScheduler.schedule(turns < 3 && performance.now() < over ? work : resolve);
    };
    work();
  });
  expect(turns).toBe(3);
  expect(done).toEqual(done.map((_, i) => i));
});

/** Schedules work that requests one shared microtask, as a node requests a turn. Resolves to what each of these turns found waiting. */
const turnsFor = (delays: readonly number[], whenScheduled = (): void => {}): Promise<number[][]> =>
  new Promise((resolve) => {
    const turns: number[][] = [];
    const waiting: number[] = [];
    const turn = (): void => {
      turns.push(waiting.splice(0));
      if (turns.flat().length === delays.length) resolve(turns);
    };
    for (const [i, delay] of delays.entries())
      monotonicScheduler.schedule(() => {
        if (waiting.push(i) === 1) monotonicScheduler.schedule(turn);
      }, delay);
    whenScheduled();
  });

test('work for the next iteration of the event loop shares one turn', async () => {
  expect(await turnsFor([0.001, 1, 0.5])).toEqual([[0, 1, 2]]);
});

test('timers that are due together share one turn', async () => {
  const blockUntilDue = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  expect(await turnsFor([2, 2, 2], blockUntilDue)).toEqual([[0, 1, 2]]);
});

test('work that is scheduled for the next iteration during an iteration waits for another one', async () => {
  const order: string[] = [];
  await new Promise<void>((resolve) =>
    monotonicScheduler.schedule(() => {
      setImmediate(() => order.push('event loop'));
      monotonicScheduler.schedule(() => resolve(void order.push('work')), 1);
    }, 1),
  );
  expect(order).toEqual(['event loop', 'work']);
});

test.each([0, 1, 5, 20_000])('work with a delay of %i ms that throws or is cancelled does not affect other work', async (delay) => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
  const uncaught = vi.spyOn(globalThis, 'queueMicrotask').mockImplementation(() => {});
  onTestFinished(() => {
    uncaught.mockRestore();
    vi.useRealTimers();
  });
  const done: string[] = [];
  const last = new Promise<void>((resolve) => {
    monotonicScheduler.schedule(() => {
      cancelled.unsubscribe();
      throw new Error('broken');
    }, delay);
    const cancelled = monotonicScheduler.schedule(() => done.push('cancelled'), delay);
    monotonicScheduler.schedule(() => resolve(void done.push('last')), delay);
  });
  vi.advanceTimersByTime(delay + 1000);
  await last;
  expect(done).toEqual(['last']);
  expect(uncaught).toHaveBeenCalledTimes(1);
  expect(uncaught.mock.calls[0]?.[0]).toThrow('broken');
});

test('fake timers run a timer and the turn that it requests, and an abandoned fake timer does not block real ones', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const turns = turnsFor([50]);
  await vi.advanceTimersByTimeAsync(50);
  expect(await turns).toEqual([[0]]);
  monotonicScheduler.schedule(() => {}, 5);
  vi.useRealTimers();
  expect(await turnsFor([5])).toEqual([[0]]);
});

test('long delays are coalesced, end at most a second late and never early, and can be cancelled', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  vi.setSystemTime(1_000_000_250);
  const began = Date.now();
  const ended: [delay: number, after: number][] = [];
  const wait = (delay: number) => monotonicScheduler.schedule(() => ended.push([delay, Date.now() - began]), delay);
  const [, , , , cancelled] = [10_700, 10_100, 10_750, 10_751, 10_200].map(wait);
  cancelled?.unsubscribe();
  vi.advanceTimersByTime(10_749);
  expect(ended).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(ended).toEqual([
    [10_700, 10_750],
    [10_100, 10_750],
    [10_750, 10_750],
  ]);
  vi.advanceTimersByTime(1000);
  expect(ended[3]).toEqual([10_751, 11_750]);
  wait(20_000).unsubscribe();
  expect(vi.getTimerCount()).toBe(0);
});

test('a delay beyond the range of platform timers ends on time, and an infinite delay never ends', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const month = 30 * 24 * 60 * 60 * 1000;
  let ended = 0;
  const end = () => void ended++;
  monotonicScheduler.schedule(end, 3 * month);
  const endless = monotonicScheduler.schedule(end, Number.POSITIVE_INFINITY);
  vi.advanceTimersByTime(3 * month - 1);
  expect(ended).toBe(0);
  vi.advanceTimersByTime(1001);
  expect(ended).toBe(1);
  endless.unsubscribe();
  expect(vi.getTimerCount()).toBe(0);
});
