import { setTimeout as sleep } from 'node:timers/promises';
import { colocated, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, replicated, startNode } from 'synod';
import type { Plugin } from 'synod/core/multi-paxos';
import { fastPaxos } from 'synod/fast-paxos';
import { lagReports } from './lag-reports.js';

const countersWith = (...plugins: Plugin[]) =>
  replicated(
    { name: 'counters', protocol: fastPaxos(), initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } },
    ...plugins,
  );
const plain = countersWith();
const withPlugin = countersWith(lagReports);

const cluster = colocated(['a', 'b', 'c']);
const network = new MemoryNetwork();
const start = (self: string, data: MemoryStorage, counters: typeof plain) =>
  startNode({ self, cluster }, memoryTransport(network), memoryStorage(data), counters);
const machines = await Promise.all(
  cluster.nodes.map(async (self) => {
    const data = new MemoryStorage();
    return { self, data, node: await start(self, data, plain) };
  }),
);
for (const { node } of machines) await node.of(plain).add(1, { deadline: 60_000 });

/** Restarts one node at a time on its data, and writes through it. */
const deploy = async (counters: typeof plain): Promise<void> => {
  for (const machine of machines) {
    await machine.node.stop();
    machine.node = await start(machine.self, machine.data, counters);
    const total = await machine.node.of(counters).add(1, { deadline: 60_000 });
    console.log(`${machine.self} runs ${machine.node.status().groups.counters?.protocol}, total ${total}`);
  }
};

await deploy(withPlugin);
while (!machines.some(({ node }) => cluster.nodes.every((id) => node.status().groups.counters?.[`lag of ${id}`] !== undefined)))
  await sleep(100);
console.log('the leader has lag reports from all nodes');
await deploy(plain);
for (const { node } of machines) await node.stop();
