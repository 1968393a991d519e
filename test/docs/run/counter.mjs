import { createServer } from 'node:http';
import { replicated } from '@synod/core';
import { httpStatus, runNode } from '@synod/run';

const counter = replicated({ name: 'counter', initial: { total: 0 }, commands: { increment: (value) => ++value.total } });

await runNode([counter], (node) =>
  createServer(async (_, response) => {
    try {
      response.end(`${await node.of(counter).increment()}\n`);
    } catch (error) {
      response.writeHead(httpStatus(error)).end();
    }
  }).listen(process.env.PORT, process.env.HOST),
);
