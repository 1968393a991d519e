import { LockClient } from '@synod/coordination';
import { beforeEach, expect, test, vi } from 'vitest';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';
import { FakeGroup } from './fake-group.js';
import { fakeClocks } from './fake-timers.js';

const LEASE = 10_000;

beforeEach(fakeClocks);

test('a waiter is renewed in commands of bounded size, however many waiters its instance has', async () => {
  const group = new FakeGroup(new LockTableV2());
  const [a, b] = ['a', 'b'].map((holder) => new LockClient(group.client(), holder)) as [LockClient, LockClient];
  const names = Array.from({ length: 450 }, (_, i) => `${'long '.repeat(40)}${i}`);
  for (const name of names) void a.acquire(name, { lease: 6 * LEASE });
  await vi.advanceTimersByTimeAsync(10);
  const waits = Promise.all(names.map((name) => b.acquire(name, { lease: LEASE, timeout: 3 * LEASE })));
  await vi.advanceTimersByTimeAsync(2 * LEASE);
  expect(names.filter((name) => group.table.query(name)?.waiting === 1)).toHaveLength(450);
  const largest = Math.max(...group.submitted.map((command) => JSON.stringify(command).length));
  expect(largest).toBeLessThan(100_000);
  await vi.advanceTimersByTimeAsync(2 * LEASE);
  expect(new Set(await waits)).toEqual(new Set([undefined]));
});
