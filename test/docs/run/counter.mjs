import { createServer } from 'node:http';
import { replicated } from '@synod/core';
import { runNode } from '@synod/run';

const counter = replicated({ name: 'counter', initial: { total: 0 }, commands: { increment: (value) => ++value.total } });

await runNode([counter], (node) =>
  createServer(async (_, response) => {
    const result = await node.of(counter).increment().catch(String);
    response.end(`${result}\n`);
  }).listen(process.env.PORT, process.env.HOST),
);
