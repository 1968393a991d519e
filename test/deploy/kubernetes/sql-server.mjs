/** Executes the body of each request as SQL, and responds with the rows. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { runNode } from '@synod/run';
import { sqliteDatabase } from '@synod/sqlite';

const shop = sqliteDatabase({ name: 'shop' });

await runNode([shop], (node) =>
  createServer((request, response) =>
    text(request)
      .then((sql) => node.of(shop).execute(sql))
      .then(
        ({ rows }) => response.end(JSON.stringify(rows)),
        (error) => response.writeHead(500).end(error.message),
      ),
  ).listen(8080),
);
