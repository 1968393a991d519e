import { colocated, memoryStorage, replicated, startNode } from 'synod';
import { webSocketTransport } from './index.ts';

const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });

const ports = process.argv.slice(2).map(Number);
if (ports.some(Number.isNaN)) {
  console.log('Arguments: [PORT PORT PORT]\n\nThree nodes at these ports, and a client, add to one total.');
  process.exit();
}

// Three nodes that share only this process, and a client without a port.
const [a = 7301, b = 7302, c = 7303] = ports;
const peers = { a: `ws://127.0.0.1:${a}`, b: `ws://127.0.0.1:${b}`, c: `ws://127.0.0.1:${c}` };
const cluster = colocated(['a', 'b', 'c']);
const nodes = await Promise.all(
  (['a', 'b', 'c'] as const).map((self) =>
    startNode({ self, cluster }, webSocketTransport({ host: '127.0.0.1', port: { a, b, c }[self], peers }), memoryStorage(), counter),
  ),
);
const shop = await startNode({ self: 'shop', cluster }, webSocketTransport({ peers }), counter);

console.log('a adds 2      :', await nodes[0]!.of(counter).add(2));
console.log('the shop adds 3:', await shop.of(counter).add(3));

await Promise.all([shop, ...nodes].map((node) => node.stop()));
