import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { threads } from '@synod/threads';
import { parent, payments } from './injected.js';

const node = await startNode(
  { self: 'a', cluster: colocated(['a']) },
  parent,
  memoryTransport(new MemoryNetwork()),
  fileStorage({ directory: process.env.DATA }),
  payments,
  threads(1, new URL('injected.js', import.meta.url)),
);
console.log(await node.of(payments).submit(10, { deadline: 60_000 }));
await node.stop();
