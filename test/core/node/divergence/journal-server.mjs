// A member with a replicated journal behind HTTP. Its arguments are its port, and the amount that its release of the command adds.
import { createServer } from 'node:http';
import { replicated } from '@synod/core';
import { runNode } from '@synod/run';

const [port, amount] = process.argv.slice(2).map(Number);

const journal = replicated({
  initial: { total: 0, entries: [] },
  commands: {
    append: (value, id) => {
      const entry = `${id} ${(value.total += amount)}`;
      return { index: value.entries.push(entry) - 1, entry };
    },
  },
  reads: { entries: (value) => value.entries },
});

await runNode([journal], (node) => {
  const { append, entries } = node.of(journal);
  const server = createServer(({ method, url }, response) =>
    (method === 'POST' ? append(url.slice(1)) : entries()).then(
      (result) => response.end(JSON.stringify(result)),
      (error) => response.writeHead(503).end(error.code),
    ),
  );
  return server.listen(port, '127.0.0.1', () => console.log('listening'));
});
