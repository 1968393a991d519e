import { getEventListeners } from 'node:events';
import { Coordinator, LockClient } from '@synod/coordination';
import { silentLogger } from '@synod/core';
import { beforeEach, expect, test, vi } from 'vitest';
import { anySignal, whenAborted } from '../../packages/coordination/src/abort-signals.js';
import { LockTableV2 } from '../../packages/coordination/src/lock-table-v2.js';
import { FakeGroup, fakeClocks } from './fake-group.js';

beforeEach(fakeClocks);

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const listeners = ({ signal }: AbortController): number => getEventListeners(signal, 'abort').length;

test('many locks that share a signal have one listener on it, and none once they are held or given up', async () => {
  const group = new FakeGroup(new LockTableV2());
  const coordinator = new Coordinator(new LockClient(group.client(), 'a'), silentLogger);
  const [shared, end] = [new AbortController(), new AbortController()];
  const work = () => new Promise<void>((resolve) => end.signal.addEventListener('abort', () => resolve(), { once: true }));
  const holding = coordinator.lock('x', work);
  await pass(10);
  const waiting = Array.from({ length: 30 }, () => coordinator.lock('x', () => 'mine', { signal: shared.signal }));
  const settled = Promise.allSettled(waiting);
  await pass(2_000);
  expect(listeners(shared)).toBe(1);
  shared.abort(new Error('the request is over'));
  await pass(10);
  expect(new Set((await settled).map((each) => each.status === 'rejected' && each.reason.message))).toEqual(
    new Set(['the request is over']),
  );
  expect(listeners(shared)).toBe(0);
  end.abort();
  await pass(10);
  await holding;
  const long = new AbortController();
  const held = coordinator.lock('y', () => listeners(long), { signal: long.signal });
  await pass(10);
  // From then on the signal has no say: it ends the wait.
  expect(await held).toBe(0);
});

test('whoever takes back his wish is not told, and others are', () => {
  const controller = new AbortController();
  const told: string[] = [];
  const free = whenAborted(controller.signal, () => told.push('first'));
  whenAborted(controller.signal, () => told.push('second'));
  free();
  free();
  controller.abort();
  whenAborted(controller.signal, () => told.push('late'));
  expect(told).toEqual(['second', 'late']);
});

test('the first of some signals to abort gives its reason', () => {
  const [a, b] = [new AbortController(), new AbortController()];
  const first = anySignal(a.signal, undefined, b.signal);
  b.abort('b');
  a.abort('a');
  expect(first.signal.reason).toBe('b');
  first.free();
  expect([listeners(a), listeners(b)]).toEqual([0, 0]);
  expect(anySignal(a.signal).signal.reason).toBe('a');
});
