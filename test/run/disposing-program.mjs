/** Runs a node with a server, and a client, in a block that throws. The process must then end by itself. */
import { createServer } from 'node:http';
import { replicated } from '@synod/core';
import { connect, runNode } from '@synod/run';

const counters = replicated({ initial: { total: 0 }, commands: { add: (value, by) => (value.total += by) } });
const server = createServer();
const nodes = [];

try {
  await using node = await runNode([counters], () => server.listen(0, '127.0.0.1'));
  await using client = await connect([counters]);
  nodes.push(node, client);
  throw new Error(`total ${await client.of(counters).add(2, { deadline: 60_000 })}`);
} catch ({ message }) {
  console.log(`${message}, listening: ${server.listening}, ${nodes.map((node) => node.status().state)}`);
}
