/** Executes the body of each request as SQL, and responds with the rows. Its nodes use NATS if NATS_URL is set. */
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { runNode } from '@synod/run';
import { sqliteDatabase } from '@synod/sqlite';
import { natsTransport } from '@synod/transport-nats';

const { NATS_URL: servers } = process.env;
const shop = sqliteDatabase({ name: 'shop' });

await runNode(servers ? [natsTransport({ servers }), shop] : [shop], (node) =>
  createServer((request, response) =>
    text(request)
      .then((sql) => node.of(shop).execute(sql))
      .then(
        ({ rows }) => response.end(JSON.stringify(rows)),
        (error) => response.writeHead(500).end(error.message),
      ),
  ).listen(8080),
);
