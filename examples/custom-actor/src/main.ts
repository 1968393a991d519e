import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from 'synod';
import { tickets } from './tickets.ts';

const cluster = colocated(['a', 'b']);
const network = new MemoryNetwork();
const start = (self: string) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), tickets);
const [a, b] = await Promise.all([start('a'), start('b')]);

const client = a.of(tickets);
console.log((await client.ask({ kind: 'take' })).id); // a-1
console.log((await client.ask({ kind: 'take' }, { node: 'b' })).id); // b-1
client.send({ kind: 'crash' }); // The node logs a warning, and restarts the actor from its checkpoint.
console.log((await client.ask({ kind: 'take' })).id); // a-2
await Promise.all([a.stop(), b.stop()]);
