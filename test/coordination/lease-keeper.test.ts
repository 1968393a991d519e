import type { Grant, LockClient } from '@synod/coordination';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LeaseKeeper, LeaseLostError } from '../../packages/coordination/src/lease-keeper.js';

const LEASE = 10_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] }));
afterEach(() => void vi.useRealTimers());

/** `took` is the time in ms until the first grant arrived. */
const hold = (renew: () => Promise<boolean>, took = 0) => {
  const grant = (): Grant => ({ lock: 'x', token: 7, until: performance.now() + 0.8 * LEASE });
  const released: (number | undefined)[] = [];
  const locks = {
    renew: async () => {
      const next = grant();
      return (await renew()) ? next : undefined;
    },
    release: async (_: Grant, _timeoutMs: number, run?: number) => released.push(run) > 0,
  };
  return {
    released,
    keeper: new LeaseKeeper(locks as unknown as LockClient, 'x', LEASE, { ...grant(), until: performance.now() + 0.8 * LEASE - took }),
  };
};

test('renewals keep a lock for as long as its work runs', async () => {
  const { keeper, released } = hold(async () => true);
  await vi.advanceTimersByTimeAsync(20 * LEASE);
  expect([keeper.isLost, keeper.signal.aborted]).toEqual([false, false]);
  await keeper.release(5);
  expect(released).toEqual([5]);
  expect(vi.getTimerCount()).toBe(0);
});

test('a lock whose grant arrived late is renewed before its lease ends', async () => {
  const { keeper } = hold(async () => true, 0.7 * LEASE);
  await vi.advanceTimersByTimeAsync(LEASE);
  expect(keeper.isLost).toBe(false);
  await keeper.release();
});

test.each([
  ['renewals get no reply', () => new Promise<boolean>(() => {}), 0.8 * LEASE],
  ['another caller holds the lock', async () => false, LEASE / 3],
])('the work is aborted before another caller can start if %s', async (_, renew, latest) => {
  const { keeper } = hold(renew);
  await vi.advanceTimersByTimeAsync(latest - 10);
  expect(keeper.signal.aborted).toBe(false);
  await vi.advanceTimersByTimeAsync(20);
  expect(keeper.signal.reason).toBeInstanceOf(LeaseLostError);
  expect(keeper.isLost).toBe(true);
});

test.each([
  ['within the lease, so the lease had ended early', 0.5 * LEASE, true],
  ['only after the lease, which the work did not need', 1.1 * LEASE, false],
])('a release finds the lock expired %s', async (_, delayMs, isLost) => {
  const locks = { release: () => new Promise((resolve) => setTimeout(resolve, delayMs, false)) };
  const keeper = new LeaseKeeper(locks as unknown as LockClient, 'x', LEASE, {
    lock: 'x',
    token: 7,
    until: performance.now() + 0.8 * LEASE,
  });
  await Promise.all([keeper.release(), vi.advanceTimersByTimeAsync(delayMs)]);
  expect(keeper.isLost).toBe(isLost);
});

test('a lock is lost if the machine was suspended during a renewal, and a late release finds the lock expired', async () => {
  const locks = {
    renew: async (grant: Grant) => {
      // A suspension stops the monotonic clock only.
      vi.setSystemTime(Date.now() + 6 * LEASE);
      return { ...grant, until: performance.now() + 0.8 * LEASE };
    },
    release: () => new Promise((resolve) => setTimeout(resolve, 0.9 * LEASE, false)),
  };
  const keeper = new LeaseKeeper(locks as unknown as LockClient, 'x', LEASE, {
    lock: 'x',
    token: 7,
    until: performance.now() + 0.8 * LEASE,
  });
  await vi.advanceTimersByTimeAsync(0.4 * LEASE);
  await Promise.all([keeper.release(), vi.advanceTimersByTimeAsync(LEASE)]);
  expect(keeper.isLost).toBe(true);
});
