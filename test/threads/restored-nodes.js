/**
 * Restores a cluster whose groups run in threads, first from a backup and then from data directories. Prints the totals of each of the three
 * clusters as JSON. Usage: `node restored-nodes.js DIRECTORY`.
 */
import { join } from 'node:path';
import { backupCopy, colocated, MemoryNetwork, memoryTransport, restoreNode, startNode } from '@synod/core';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { threads } from '@synod/threads';
import { CUSTOMERS, notes, orders } from './orders.js';

const cluster = colocated(['a', 'b']);
const placeOf = (name, self) => ({ directory: join(process.argv[2], name, self) });
const totals = [];

/** Runs a cluster for one order of each customer, and returns its backup. */
const run = async (name) => {
  const network = new MemoryNetwork();
  const parts = [orders, notes, threads(1, new URL('./orders.js', import.meta.url))];
  const nodes = await Promise.all(
    cluster.nodes.map((self) => startNode({ self, name, cluster }, memoryTransport(network), fileStorage(placeOf(name, self)), ...parts)),
  );
  const order = (customer) => nodes[1].of(orders).submit(customer, { customer, add: 1 }, { deadline: 100_000 });
  totals.push([...new Set(await Promise.all(CUSTOMERS.map(order)))]);
  const chunks = [];
  for await (const chunk of nodes[0].backup()) chunks.push(chunk.slice());
  await Promise.all(nodes.map((node) => node.stop()));
  return backupCopy('backup', () => chunks);
};
const restore = (name, copies) =>
  restoreNode({ self: 'a', name, cluster, confirm: () => true }, copies, fileStorage(placeOf(name, 'a')), orders, notes);

await restore('second', [await run('first')]);
await run('second');
await restore('third', [fileCopy(placeOf('second', 'a')), fileCopy(placeOf('second', 'b'))]);
await run('third');
console.log(JSON.stringify(totals));
