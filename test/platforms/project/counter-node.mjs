// A node that serves a counter over HTTP. The argument selects a replicated value or an SQLite database.
import { createServer } from 'node:http';
import { replicated } from 'synod';
import { runNode } from 'synod/run';

const PADDING = 'x'.repeat(2_000);
const CREATE_TABLE = 'CREATE TABLE IF NOT EXISTS hits (id INTEGER PRIMARY KEY, padding TEXT)';

const COUNTERS = {
  value: async () => ({
    group: replicated({
      name: 'counters',
      initial: { total: 0 },
      commands: { add: (value, _padding) => ++value.total },
      reads: { total: (value) => value.total },
    }),
    add: (counter) => counter.add(PADDING),
    total: (counter) => counter.total(),
  }),
  sqlite: async () => ({
    group: (await import('synod/sqlite')).sqliteDatabase({ name: 'counters' }),
    add: async (db) => (await db.execute('INSERT INTO hits (padding) VALUES (?) RETURNING id', [PADDING])).rows[0].id,
    total: async (db) => {
      await db.execute(CREATE_TABLE);
      return (await db.execute('SELECT count(*) AS total FROM hits')).rows[0].total;
    },
  }),
};

const { group, add, total } = await COUNTERS[process.argv[2]]();

const serve = (node) => {
  const handle = async ({ method, url }) => {
    if (url === '/leader') return node.status().groups.counters.leader ?? '';
    return (method === 'POST' ? add : total)(node.of(group));
  };
  return createServer((request, response) =>
    handle(request).then(
      (result) => response.end(String(result)),
      (error) => {
        console.error(`${request.method} failed: ${error.code}: ${error.message}`);
        response.writeHead(503).end();
      },
    ),
  ).listen(Number(process.env.PORT), '127.0.0.1');
};

await runNode([group], serve, { init: process.argv.includes('--init') });
