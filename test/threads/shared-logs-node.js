/** Runs a node whose shared logs are in worker threads, and prints the total of each partition. */
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { threads } from '@synod/threads';
import { shards } from './shared-logs.js';

const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), shards, threads(2, new URL('shared-logs.js', import.meta.url))];
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
const { all } = node.of(shards);
await Promise.all(all.map((partition) => partition.submit(10, { deadline: 100_000 })));
console.log(JSON.stringify(await Promise.all(all.map((partition) => partition.query(undefined, { deadline: 100_000 })))));
await node.stop();
