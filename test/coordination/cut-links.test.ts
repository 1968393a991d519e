import { LockClient, lockTable } from '@synod/coordination';
import { group, multiPaxos } from '@synod/core';
import { expect, test } from 'vitest';
import { clusterOnFakeTimers, eventually } from './fake-timers.js';

const LEASE_MS = 60_000;
/** `election.min`, which is the bound for a call while nothing changes. */
const STEADY_BOUND_MS = 400;

test('a waiter on a member that is cut off from the leader gets a released lock without waiting for its next renewal', async () => {
  const locks = group('locks', multiPaxos(), lockTable());
  const cluster = clusterOnFakeTimers({ parts: [locks] }).startAll();
  await cluster.until(() => cluster.node('a').status().groups.locks?.version === 3);
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  const clientOn = (id: string) => new LockClient(cluster.node(id).of(locks), id);
  const [holder, waiter] = [clientOn(leader), clientOn(follower)];
  cluster.network.partition([leader], [follower]);
  const held = await holder.acquire('x', { lease: LEASE_MS });
  const waiting = waiter.acquire('x', { lease: LEASE_MS });
  await eventually(async () => expect(await holder.holderOf('x')).toMatchObject({ waiting: 1 }));
  await cluster.sleep(1000);
  await holder.release(held!);
  const releasedAt = cluster.scheduler.now();
  expect((await waiting)?.token).toBeGreaterThan(held!.token);
  expect(cluster.scheduler.now() - releasedAt).toBeLessThan(STEADY_BOUND_MS);
});
