/**
 * Runs three nodes once, and prints a summary as JSON. Usage: `node three-nodes.js DIRECTORY THREADS…`, with one thread count for each
 * node.
 */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { threads } from '@synod/threads';
import { CUSTOMERS, notes, orders } from './orders.js';

const [directory, ...counts] = process.argv.slice(2);
const names = ['a', 'b', 'c'];
const network = new MemoryNetwork();
const start = (self, count) =>
  startNode(
    { self, cluster: colocated(names) },
    memoryTransport(network),
    fileStorage({ directory: join(directory, self) }),
    orders,
    notes,
    ...(count === 0 ? [] : [threads(count, new URL('./orders.js', import.meta.url))]),
  );
const nodes = await Promise.all(names.map((self, i) => start(self, Number(counts[i]))));
const [first, second, third] = nodes;

const LONG_DEADLINE = { deadline: 100_000 };
const totals = await Promise.all(CUSTOMERS.map((customer) => first.of(orders).submit(customer, { customer, add: 1 }, LONG_DEADLINE)));
await second.of(notes).add('a run', LONG_DEADLINE);
const all = await third.of(notes).all(undefined, LONG_DEADLINE);
let backup = 0;
for await (const { length } of first.backup()) backup += length;
const leads = (node) => Object.entries(node.status().groups).flatMap(([group, { leader }]) => (leader === node.id ? [group] : []));
const led = leads(first);
const handedOver = led.length === 0 ? new Map() : await first.transferLeadership({ groups: led, ...LONG_DEADLINE });
// A worker reports its gauges and metrics up to a second late.
for (const end = Date.now() + 60_000; Date.now() < end && !(first.status().groups['orders-6-0'].applied > 0);) await delay(20);
const measured = first.measures().durations.some(({ name }) => name === 'turn');
console.log(
  JSON.stringify({
    totals,
    notes: all.length,
    backup: backup > 0,
    handedOver: led.every((group) => names.includes(handedOver.get(group)) && handedOver.get(group) !== 'a'),
    roles: first.status().groups['orders-6-0'].roles,
    applied: first.status().groups['orders-6-0'].applied > 0,
    measured,
  }),
);
await Promise.all(nodes.map((node) => node.stop()));
