/** A replicated list. With the argument "web", it is a client of the cluster that appends the body of each POST, and serves the list. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { replicated } from '@synod/core';
import { connect, runNode } from '@synod/run';

const list = replicated({
  name: 'list',
  initial: { ids: [] },
  commands: { append: (value, id) => value.ids.push(id) },
  reads: { all: (value) => [...value.ids] },
});

if (process.argv[2] === 'web') {
  const client = (await connect([list])).of(list);
  createServer((request, response) =>
    text(request)
      .then((id) => (request.method === 'POST' ? client.append(id) : client.all()))
      .then(
        (result) => response.end(JSON.stringify(result)),
        (error) => response.writeHead(500).end(error.message),
      ),
  ).listen(8080);
} else await runNode([list]);
