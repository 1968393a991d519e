import { colocated, MemoryNetwork, memoryStorage, memoryTransport, replicated, startNode } from 'synod';

// The replicated state: a value, the commands that change it, and the functions that read it.
const counters = replicated({
  initial: { total: 0 },
  commands: { add: (value, by: number) => (value.total += by) },
  reads: { total: (value) => value.total },
});

// Three nodes, here in one process: swap the two memory parts for tcpTransport and fileStorage, and they are three machines.
const cluster = colocated(['a', 'b', 'c']);
const network = new MemoryNetwork();
const start = (self: string) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), counters);
const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);

console.log('a adds 2:', await a.of(counters).add(2));
console.log('b adds 3:', await b.of(counters).add(3));
console.log('c reads :', await c.of(counters).total());
await Promise.all([a, b, c].map((node) => node.stop()));
