import { LockClient, lockTable } from '@synod/coordination';
import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, type RunningNode, startNode } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';

const LEASE = 120_000;
const NAMES = ['a', 'b', 'c'];

test('a wait queue keeps its order when the leader dies', async () => {
  const network = new MemoryNetwork();
  const locks = group('locks', multiPaxos(), lockTable());
  const kill = (node: RunningNode): Promise<void> =>
    new Promise((resolve, reject) => node.stop$().subscribe({ complete: resolve, error: reject }));
  const nodes = await Promise.all(
    NAMES.map((self) => startNode({ self, cluster: colocated(NAMES) }, memoryTransport(network), memoryStorage(), locks)),
  );
  onTestFinished(() => Promise.all(nodes.map(kill)).then(() => {}));
  const status = () => nodes[0]!.status().groups.locks;
  await vi.waitFor(() => expect(status()).toMatchObject({ version: 3, leader: expect.any(String) }), { timeout: 60_000, interval: 20 });
  const leader = nodes.find(({ id }) => id === status()?.leader)!;
  const [one, two] = nodes.filter((node) => node !== leader).map((node) => new LockClient(node.of(locks), node.id)) as [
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
    await vi.waitFor(async () => expect(await one.holderOf('x')).toMatchObject({ waiting: i + 1 }), { timeout: 60_000, interval: 5 });
  }
  await kill(leader);
  await one.release(held!, LEASE);
  await Promise.all(waiting);
  expect(turns).toEqual([0, 1, 2, 3, 4, 5]);
});
