import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from 'synod';
import { createApp } from './app.ts';
import { ledger } from './ledger.ts';

const { container, parts } = createApp();
const cluster = colocated(['a', 'b', 'c']);
const network = new MemoryNetwork();
const start = (self: string) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), ...parts);
const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);

console.log('a deposits 10:', await a.of(ledger).submit({ deposit: 10 }, { deadline: 60_000 }));
console.log('b reads:', await b.of(ledger).query('balance', { deadline: 60_000 }));

for (const node of [a, b, c]) await node.stop();
await container.unbindAllAsync();
