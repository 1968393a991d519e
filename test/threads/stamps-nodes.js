/** Runs three nodes once, two of them with a worker thread, and prints what they computed as JSON. Usage: `node stamps-nodes.js DIRECTORY`. */
import { join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { threads } from '@synod/threads';
import { stamps } from './stamps.js';

const names = ['a', 'b', 'c'];
const network = new MemoryNetwork();
const start = (self) =>
  startNode(
    { self, cluster: colocated(names) },
    memoryTransport(network),
    fileStorage({ directory: join(process.argv[2], self) }),
    stamps,
    ...(self === 'c' ? [] : [threads(1, new URL('./stamps.js', import.meta.url))]),
  );
const nodes = await Promise.all(names.map(start));
const clients = nodes.map((node) => node.of(stamps));
const deadline = 100_000;
const views = process.env.STAMPS_RELEASE === '2' ? await clients[0].view(undefined, { deadline }) : undefined;
const added = await clients[0].add(undefined, { deadline, idempotencyKey: 'once' });
const local = { deadline, consistency: 'local', atLeast: clients[0].position };
console.log(JSON.stringify({ added, views, all: await Promise.all(clients.map((client) => client.all(undefined, local))) }));
await Promise.all(nodes.map((node) => node.stop()));
