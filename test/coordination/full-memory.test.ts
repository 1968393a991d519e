import { LockClient, lockTable } from '@synod/coordination';
import { group, MEMORY, multiPaxos } from '@synod/core';
import { expect, test } from 'vitest';
import { constantPart } from '../support/part.js';
import { clusterOnFakeTimers, sleep } from './fake-timers.js';

const LEASE = 60_000;

test('while the replicas are full, a client renews and releases its lock, but acquires no other', async () => {
  const locks = group('locks', multiPaxos(), lockTable());
  let isFull = false;
  const parts = (id: string) => [locks, constantPart(MEMORY, { isShort: () => isFull && id !== 'web' })];
  const cluster = clusterOnFakeTimers({ parts }).startAll();
  const client = new LockClient(cluster.start('web').of(locks), 'web');
  const held = await client.acquire('x', { lease: LEASE });
  isFull = true;
  await sleep(1500);
  await expect(client.acquire('y', { lease: 1000, timeout: 500 })).rejects.toMatchObject({ code: 'OVERLOADED' });
  expect(await client.renew(held!, LEASE)).toBeTruthy();
  await client.release(held!);
  expect(await client.holderOf('x')).toBeNull();
});

test.each(['a', 'b', 'c'])('a client acquires a lock while only %s is full', async (full) => {
  const locks = group('locks', multiPaxos(), lockTable());
  const parts = (id: string) => [locks, constantPart(MEMORY, { isShort: () => id === full })];
  const client = new LockClient(clusterOnFakeTimers({ parts }).startAll().start('web').of(locks), 'web');
  await sleep(5000);
  expect(await client.acquire('x', { lease: LEASE })).toBeTruthy();
});
