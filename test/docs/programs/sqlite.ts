import type { Program } from '../program.js';
import { ADDRESSES, TEST_PLACES } from '../snippets.js';

/** A node with a table of seats, for an ORM. */
const SHOP_WITH_SEATS = `import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
const shop = sqliteDatabase();
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), shop);
await node.of(shop).execute('CREATE TABLE seats (seat TEXT PRIMARY KEY, who TEXT NOT NULL)');`;

const SHOP_WITH_BOOKING = `${SHOP_WITH_SEATS}
const db = node.of(shop);
await db.execute("INSERT INTO seats VALUES ('12A', 'ada')");`;

const ADAS_SEAT = { seat: '12A', who: 'ada' };

/** Checks the columns of the tutorial's Drizzle table. */
const schemaWith = (columns: readonly string[]): Program => ({
  before: "import { getTableColumns } from 'drizzle-orm';",
  after: 'export const observed = Object.keys(getTableColumns(seats));',
  expected: columns,
});

const ORM_PROGRAM: Program = {
  before: SHOP_WITH_SEATS,
  after: 'await node.stop();\nexport const observed = all;',
  expected: [ADAS_SEAT],
};

export const SQLITE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'packages/sqlite/README.md': [
    {
      before: [TEST_PLACES.replace('peers =', 'endpoints ='), ADDRESSES, 'export const observed: unknown[] = [];'].join('\n'),
      replace: {
        "{ a: '127.0.0.1:7111', b: '127.0.0.1:7112', c: '127.0.0.1:7113' }": '{ a: addresses.a }',
        'process.argv[2]': "'a'",
        "colocated(['a', 'b', 'c'])": "colocated(['a'])",
        'directory: `./data/': 'directory: place.directory + `/',
        "console.log('12A belongs to', ": 'observed.push(',
      },
      after: 'await node.stop();\nawait place.remove();',
      expected: ['a'],
    },
    {
      before: `${SHOP_WITH_BOOKING}
export const observed: unknown[] = [];
const sendRefund = async (who: string) => observed.push(who);`,
      after: "observed.push((await db.execute('SELECT * FROM seats')).rows);\nawait node.stop();",
      expected: ['ada', []],
    },
  ],
  'packages/sqlite/limits.md': [
    { before: SHOP_WITH_BOOKING, after: 'await node.stop();\nexport const observed = pairs.values;', expected: [[1]] },
  ],
  'packages/sqlite/orms.md': [ORM_PROGRAM, ORM_PROGRAM],
  'packages/sqlite/tutorial.md': [
    schemaWith(['seat', 'who']),
    {
      before: [TEST_PLACES.replace('peers =', 'endpoints ='), ADDRESSES].join('\n'),
      replace: {
        "{ a: '127.0.0.1:7111', b: '127.0.0.1:7112', c: '127.0.0.1:7113' }": '{ a: addresses.a }',
        '127.0.0.1:7300': '127.0.0.1:0',
        'process.env.NODE_ID': "'a'",
        "process.env.SYNOD_TOKEN ?? ''": "'token-of-the-test'",
        "colocated(['a', 'b', 'c'])": "colocated(['a'])",
        'console.log(': 'void (',
        'directory: `./data/': 'directory: place.directory + `/',
      },
      after: "export const observed = (await client.execute('SELECT 7')).values.flat();\nawait node.stop();\nawait place.remove();",
      expected: [7],
    },
    {
      before: [
        "import { once } from 'node:events';",
        "import { mkdirSync, writeFileSync } from 'node:fs';",
        "import type { AddressInfo } from 'node:net';",
        "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
        "import { sqliteDatabase } from '@synod/sqlite';",
        "import { sqliteTable, text } from 'drizzle-orm/sqlite-core';",
        "import { places } from '../../docs/addresses.js';",
        'const place = await places();',
        "mkdirSync(place.directory + '/meta');",
        "writeFileSync(place.directory + '/meta/_journal.json', JSON.stringify({ entries: [{ when: 1, tag: 'create_seats' }] }));",
        "writeFileSync(place.directory + '/create_seats.sql', 'CREATE TABLE seats (seat TEXT PRIMARY KEY, who TEXT NOT NULL)');",
        'const app = sqliteDatabase();',
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), app);",
      ].join('\n'),
      replace: {
        "import { client } from './replica.ts';": 'const client = node.of(app);',
        "import { seats } from './schema.ts';": "const seats = sqliteTable('seats', { seat: text().primaryKey(), who: text().notNull() });",
        "migrationsFolder: 'drizzle'": 'migrationsFolder: place.directory',
        'Number(process.env.PORT)': '0',
        'console.log(': 'void (',
      },
      after: [
        "await once(server, 'listening');",
        "const url = 'http://127.0.0.1:' + (server.address() as AddressInfo).port;",
        'const send = async (method: string, path: string) => (await fetch(url + path, { method })).json();',
        "export const observed = [await send('PUT', '/12A/ada'), await send('PUT', '/12A/ben'), await send('GET', '/')];",
        'server.close();',
        'server.closeAllConnections();',
        'await node.stop();',
        'await place.remove();',
      ].join('\n'),
      expected: [ADAS_SEAT, ADAS_SEAT, [ADAS_SEAT]],
    },
    schemaWith(['seat', 'who', 'meal']),
  ],
};
