import type { Program } from '../program.js';
import { ADDRESSES, TEST_PLACES } from '../snippets.js';

/** A node with a table of seats, for an ORM. */
const SHOP_WITH_SEATS = `import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { buildDriver } from '../../long/sqlite/driver.js';
buildDriver();
const shop = sqliteDatabase();
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), shop);
await node.of(shop).execute('CREATE TABLE seats (seat TEXT PRIMARY KEY, who TEXT NOT NULL)');`;

const ORM_PROGRAM: Program = {
  before: SHOP_WITH_SEATS,
  after: 'await node.stop();\nexport const told = all;',
  tells: [{ seat: '12A', who: 'ada' }],
};

export const SQLITE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'packages/sqlite/README.md': [
    {
      before: [
        "import { buildDriver } from '../../long/sqlite/driver.js';",
        TEST_PLACES.replace('peers =', 'endpoints ='),
        ADDRESSES,
        'buildDriver();',
        'export const told: unknown[] = [];',
      ].join('\n'),
      replace: {
        "{ a: '127.0.0.1:7111', b: '127.0.0.1:7112', c: '127.0.0.1:7113' }": '{ a: addresses.a }',
        'process.argv[2]': "'a'",
        "colocated(['a', 'b', 'c'])": "colocated(['a'])",
        'directory: `./data/': 'directory: place.directory + `/',
        "console.log('12A belongs to', ": 'told.push(',
      },
      after: 'await node.stop();\nawait place.remove();',
      tells: ['a'],
    },
    ORM_PROGRAM,
    ORM_PROGRAM,
    {
      before: [
        "import { buildDriver } from '../../long/sqlite/driver.js';",
        TEST_PLACES.replace('peers =', 'endpoints ='),
        ADDRESSES,
        'buildDriver();',
      ].join('\n'),
      replace: {
        "{ a: '127.0.0.1:7111', b: '127.0.0.1:7112', c: '127.0.0.1:7113' }": '{ a: addresses.a }',
        '127.0.0.1:7300': '127.0.0.1:0',
        'process.env.NODE_ID': "'a'",
        "process.env.SYNOD_TOKEN ?? ''": "'token-of-the-test'",
        "colocated(['a', 'b', 'c'])": "colocated(['a'])",
        'directory: `./data/': 'directory: place.directory + `/',
      },
      after: "export const told = (await client.execute('SELECT 7')).values.flat();\nawait node.stop();\nawait place.remove();",
      tells: [7],
    },
    {
      before: [
        "import { writeFileSync } from 'node:fs';",
        "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
        "import { sqliteDatabase } from '@synod/sqlite';",
        "import { fileStorage } from '@synod/storage-file';",
        "import { buildDriver } from '../../long/sqlite/driver.js';",
        "import { places } from '../../docs/places.js';",
        'buildDriver();',
        'const shop = sqliteDatabase();',
        'const place = await places();',
        "const cluster = colocated(['a']);",
        "const node = await startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), memoryStorage(), shop);",
        'const pieces: Uint8Array[] = [];',
        'for await (const piece of node.backup()) pieces.push(piece.slice());',
        'await node.stop();',
        "writeFileSync(place.directory + '/shop.backup', Buffer.concat(pieces));",
      ].join('\n'),
      replace: {
        "createReadStream('shop.backup')": "createReadStream(place.directory + '/shop.backup')",
        "'./data/a'": "place.directory + '/a'",
        'await restoreNode': 'const restored = await restoreNode',
      },
      after: 'await place.remove();\nexport const told = [...restored.groups.keys()];',
      tells: ['sqlite'],
    },
  ],
};
