import { LockClient, lockTable } from '@synod/coordination';
import { group, multiPaxos } from '@synod/core';
import { expect, test } from 'vitest';
import { clusterOnFakeTimers, eventually } from './fake-timers.js';

const LEASE = 120_000;

test('a wait queue keeps its order when the leader dies', async () => {
  const locks = group('locks', multiPaxos(), lockTable());
  const cluster = clusterOnFakeTimers({ parts: [locks] }).startAll();
  await cluster.until(() => cluster.node('a').status().groups.locks?.version === 3);
  const leader = cluster.leader();
  const [one, two] = cluster.running.filter((id) => id !== leader).map((id) => new LockClient(cluster.node(id).of(locks), id)) as [
    LockClient,
    LockClient,
  ];
  const held = await one.acquire('x', { lease: LEASE });
  const turns: number[] = [];
  const waiting: Promise<void>[] = [];
  for (let i = 0; i < 6; i++) {
    const client = i % 2 === 0 ? two : one;
    const turn = async (): Promise<void> => {
      const grant = await client.acquire('x', { lease: LEASE });
      turns.push(i);
      await client.release(grant!);
    };
    waiting.push(turn());
    await eventually(async () => expect(await one.holderOf('x')).toMatchObject({ waiting: i + 1 }));
  }
  cluster.crash(leader);
  await one.release(held!, LEASE);
  await Promise.all(waiting);
  expect(turns).toEqual([0, 1, 2, 3, 4, 5]);
});
