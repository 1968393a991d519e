import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { threads } from '@synod/threads';
import { orders } from './groups.js';
import type { Asked, Done } from './measure.js';

/** The measured process: a cluster of one node, with all its callers. */
const { directory, count, clients, seconds, warmup, micros } = JSON.parse(process.argv[2]!) as Asked;
const inThreads = count === 0 ? [] : [threads(count, new URL('./groups.js', import.meta.url))];
const node = await startNode(
  { self: 'a', cluster: colocated(['a']) },
  memoryTransport(new MemoryNetwork()),
  fileStorage({ directory }),
  orders,
  ...inThreads,
);
const client = node.of(orders);
const CUSTOMERS = 512;

const load = async (seconds: number): Promise<Done> => {
  const [begun, before] = [performance.now(), process.cpuUsage()];
  let commands = 0;
  const call = async (caller: number): Promise<void> => {
    for (let i = caller; performance.now() - begun < 1000 * seconds; i++, commands++) {
      const customer = `customer ${i % CUSTOMERS}`;
      await client.submit(customer, { customer, micros });
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, caller) => call(caller)));
  const { user, system } = process.cpuUsage(before);
  return { commandsPerSecond: (1000 * commands) / (performance.now() - begun), cpuMicroseconds: (user + system) / commands };
};

await load(warmup);
const done = await load(seconds);
await node.stop();
process.send!(done, () => process.exit(0));
