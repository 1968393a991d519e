import type { Grant, LockClient } from '@synod/coordination';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LeaseKeeper, LeaseLostError } from '../../packages/coordination/src/lease-keeper.js';

const LEASE = 10_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** `took`: ms until the first grant was known. */
const hold = (renew: () => Promise<boolean>, took = 0) => {
  const grant = (): Grant => ({ lock: 'x', token: 7, until: performance.now() + 0.8 * LEASE });
  const released: (number | undefined)[] = [];
  const locks = {
    renew: async () => {
      const next = grant();
      return (await renew()) ? next : undefined;
    },
    release: async (_: Grant, _patience: number, run?: number) => released.push(run) > 0,
  };
  return {
    released,
    tenure: new LeaseKeeper(locks as unknown as LockClient, 'x', LEASE, { ...grant(), until: performance.now() + 0.8 * LEASE - took }),
  };
};

test('a lock is held for as long as its work lasts, by renewals', async () => {
  const { tenure, released } = hold(async () => true);
  await vi.advanceTimersByTimeAsync(20 * LEASE);
  expect([tenure.isLost, tenure.signal.aborted]).toEqual([false, false]);
  await tenure.release(5);
  expect(released).toEqual([5]);
  expect(vi.getTimerCount()).toBe(0);
});

test('a lock whose grant took most of the lease is renewed before that is over', async () => {
  const { tenure } = hold(async () => true, 0.7 * LEASE);
  await vi.advanceTimersByTimeAsync(LEASE);
  expect(tenure.isLost).toBe(false);
  await tenure.release();
});

test.each([
  ['nobody answers', () => new Promise<boolean>(() => {}), 0.8 * LEASE],
  ['another has it', async () => false, LEASE / 3],
])('the work is told to end before others may begin if %s', async (_, renew, latest) => {
  const { tenure } = hold(renew);
  await vi.advanceTimersByTimeAsync(latest - 10);
  expect(tenure.signal.aborted).toBe(false);
  await vi.advanceTimersByTimeAsync(20);
  expect(tenure.signal.reason).toBeInstanceOf(LeaseLostError);
  expect(tenure.isLost).toBe(true);
});
