import { getEventListeners } from 'node:events';
import { Coordinator, LockClient } from '@synod/coordination';
import { silentLogger } from '@synod/core';
import { beforeEach, expect, test, vi } from 'vitest';
import { anySignal, whenAborted } from '../../packages/coordination/src/abort-signals.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';
import { FakeGroup } from './fake-group.js';
import { fakeClocks } from './fake-timers.js';

beforeEach(fakeClocks);

const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const listeners = ({ signal }: AbortController): number => getEventListeners(signal, 'abort').length;

test('lock calls that share a signal add one listener to it, and remove it once they are granted or aborted', async () => {
  const group = new FakeGroup(new LockTableV2());
  const coordinator = new Coordinator(new LockClient(group.client(), 'a'), silentLogger);
  const [shared, end] = [new AbortController(), new AbortController()];
  const work = () => new Promise<void>((resolve) => end.signal.addEventListener('abort', () => resolve(), { once: true }));
  const holding = coordinator.lock('x', work);
  await advance(10);
  const waiting = Array.from({ length: 30 }, () => coordinator.lock('x', () => 'mine', { signal: shared.signal }));
  const settled = Promise.allSettled(waiting);
  await advance(2_000);
  expect(listeners(shared)).toBe(1);
  shared.abort(new Error('the request is over'));
  await advance(10);
  expect(new Set((await settled).map((each) => each.status === 'rejected' && each.reason.message))).toEqual(
    new Set(['the request is over']),
  );
  expect(listeners(shared)).toBe(0);
  end.abort();
  await advance(10);
  await holding;
  const long = new AbortController();
  const held = coordinator.lock('y', () => listeners(long), { signal: long.signal });
  await advance(10);
  // The signal only cancels the wait, so its listener is gone once the work starts.
  expect(await held).toBe(0);
});

test('a removed abort callback is not called, and the others are', () => {
  const controller = new AbortController();
  const called: string[] = [];
  const free = whenAborted(controller.signal, () => called.push('first'));
  whenAborted(controller.signal, () => called.push('second'));
  free();
  free();
  controller.abort();
  whenAborted(controller.signal, () => called.push('late'));
  expect(called).toEqual(['second', 'late']);
});

test('anySignal aborts with the reason of the first signal that aborts', () => {
  const [a, b] = [new AbortController(), new AbortController()];
  const first = anySignal(a.signal, undefined, b.signal);
  b.abort('b');
  a.abort('a');
  expect(first.signal.reason).toBe('b');
  first.free();
  expect([listeners(a), listeners(b)]).toEqual([0, 0]);
  expect(anySignal(a.signal).signal.reason).toBe('a');
});
