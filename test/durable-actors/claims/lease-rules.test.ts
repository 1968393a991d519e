import { VirtualScheduler } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { Claim } from '../../../packages/durable-actors/src/claims/claim.js';
import { Lease } from '../../../packages/durable-actors/src/context/lease.js';
import type { RuntimeContext } from '../../../packages/durable-actors/src/context/runtime-context.js';

const LEASE_MS = 4000;

test('a lease lapses at 80% of its time after the command was sent, however late its result arrives', () => {
  const scheduler = new VirtualScheduler();
  const lease = new Lease(scheduler, LEASE_MS);
  scheduler.runUntil(2000);
  lease.renew(500);
  const isValidAt = (time: number): boolean => {
    scheduler.runUntil(time);
    return lease.isValid;
  };
  expect([isValidAt(3699), isValidAt(3700)]).toEqual([true, false]);
});

test('a claim that the replica shows first is not granted while the lease has lapsed', () => {
  const scheduler = new VirtualScheduler();
  const lease = new Lease(scheduler, LEASE_MS);
  const context = {
    store: {
      session: { id: 'a1', lease, grantedClaims: 0, addClaim: () => 7 },
      queueOperation: (_operation: unknown, _bytes: number, onEnd: (result: 'done') => void) => scheduler.schedule(() => onEnd('done'), 3),
    },
    replica: { tables: { hosts: { isHolder: () => true } } },
  };
  const claim = new Claim(context as unknown as RuntimeContext, 'Order/x', [], 0, { onConfirm() {}, onRefusal() {} });
  lease.renew(1);
  scheduler.runUntil(LEASE_MS);
  expect(claim.tryGrant()).toBe(false);
  lease.renew(LEASE_MS - 20);
  expect(claim.tryGrant()).toBe(true);
});

test('a suspend counts against a lease, even if the result of an earlier command arrives after it', () => {
  const scheduler = new VirtualScheduler();
  let suspendedMs = 0;
  const lease = new Lease(scheduler, LEASE_MS, { totalMs: () => suspendedMs });
  scheduler.runUntil(100);
  lease.renew(50);
  suspendedMs = LEASE_MS;
  lease.renew(90);
  expect(lease.isValid).toBe(false);
  scheduler.runUntil(200);
  lease.renew(150);
  expect(lease.isValid).toBe(true);
});
