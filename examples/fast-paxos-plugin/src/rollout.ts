import { setTimeout as sleep } from 'node:timers/promises';
import { type GroupStatus, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, startNode } from 'synod';
import { whyNotReady } from 'synod/operator';
import { cluster, shopAt } from './trial/deployment.ts';

const KEYS = Array.from({ length: 20 }, (_, i) => `counter ${i}`);
/** A leader needs this long to be elected, to measure the round trips, and to open the fast path. */
const WARM_UP_MS = 3000;

const network = new MemoryNetwork();
const start = (self: string, data: MemoryStorage, stage: string) =>
  startNode({ self, cluster }, memoryTransport(network), memoryStorage(data), shopAt(self, stage));
const machines = await Promise.all(
  cluster.nodes.map(async (self) => {
    const data = new MemoryStorage();
    return { self, data, node: await start(self, data, 'classic') };
  }),
);
const statuses = (): GroupStatus[] => machines.flatMap(({ node }) => node.status().groups.actors ?? []);
const until = async (isReached: () => boolean): Promise<void> => {
  while (!isReached()) await sleep(50);
};

// The client keeps its first program, and writes throughout.
const shop = shopAt('web', 'classic');
const client = await startNode({ self: 'web', cluster }, memoryTransport(network), shop);
const latencies: number[] = [];
let isWriting = true;
const writing = (async () => {
  for (let round = 1; isWriting; round++)
    for (const key of KEYS) {
      const startedAt = performance.now();
      const count = await client.of(shop).Counter(key, { deadline: 120_000 }).add();
      if (count !== round) throw new Error(`a write was lost or repeated: counted ${count} in round ${round}`);
      latencies.push(performance.now() - startedAt);
    }
})();

const measure = async (stage: string): Promise<void> => {
  await sleep(WARM_UP_MS);
  const first = latencies.length + 1;
  await until(() => latencies.length >= first + KEYS.length);
  const totalMs = latencies.slice(first, first + KEYS.length).reduce((sum, ms) => sum + ms);
  console.log(`${stage}: ${statuses()[0]?.activeProtocol ?? 'multiPaxos'}, mean ${Math.round(totalMs / KEYS.length)} ms`);
};

/** Restarts one node at a time on its data, and waits until the group has switched. */
const roll = async (stage: string): Promise<void> => {
  for (const machine of machines) {
    await machine.node.stop();
    machine.node = await start(machine.self, machine.data, stage);
    await until(() => machines.every(({ node }) => whyNotReady(node.status()) === undefined));
  }
  await until(() => statuses().every(({ wantedQuorums, change }) => wantedQuorums === undefined && change === undefined));
};

await measure('classic');
for (const stage of ['fast', 'home']) {
  await roll(stage);
  await measure(stage);
}
await until(() => statuses().some((status) => cluster.nodes.every((id) => status[`lag of ${id}`] !== undefined)));
console.log('the leader has lag reports from all nodes');
await roll('classic');
await measure('classic');

isWriting = false;
await writing;
console.log(`${latencies.length} writes checked`);
await client.stop();
for (const { node } of machines) await node.stop();
