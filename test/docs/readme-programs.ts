import type { Program } from './program.js';
import {
  ADDRESSES,
  CORE,
  COUNTER,
  COUNTERS,
  FILE,
  NATS,
  NATS_OTHERS,
  NATS_PLACES,
  NODE_A,
  OTHERS,
  STOP,
  TCP,
  TCP_OTHERS,
  TEST_PLACES,
  ZMQ,
} from './snippets.js';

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

export const README_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'packages/operator/README.md': [
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS,
        "const [self, cluster] = ['a', colocated(['a'])] as const;",
        'const [transport, storage] = [memoryTransport(new MemoryNetwork()), memoryStorage()];',
      ].join('\n'),
      replace: { "'127.0.0.1:7300'": "'127.0.0.1:0', listening: (url) => (at = url)", 'const node =': 'let at = "";\nconst node =' },
      after: `const ready = await fetch(\`\${at}/livez\`);\nexport const told = await ready.text();\nawait node.stop();`,
      tells: 'ok\n',
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        "import { operator } from '@synod/operator';",
        "import { places } from '../../docs/places.js';\nconst place = await places();",
        COUNTERS,
        "const [self, cluster] = ['a', colocated(['a'])] as const;",
        'const [transport, storage] = [memoryTransport(new MemoryNetwork()), memoryStorage()];',
      ].join('\n'),
      replace: { 'operator()': "operator({ listen: '127.0.0.1:0' })", "'./traces/a'": 'place.directory' },
      after: 'export const told = await node.of(counters).submit({ add: 2 });\nawait node.stop();\nawait place.remove();',
      tells: 2,
    },
  ],
  'packages/coordination/README.md': [
    {
      before: [
        "import { once } from 'node:events';",
        "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
        "import { coordination } from '@synod/coordination';",
        "const cluster = colocated(['a']);",
        'const network = new MemoryNetwork();',
        'const writeInvoices = async (token: number, signal: AbortSignal) => [token, signal.aborted];',
        "let mails = '';",
        "const sendNextMail = async (signal: AbortSignal) => { mails += 'began'; await once(signal, 'abort'); mails += ', ended'; };",
        'const removeOlderThan = async (_: Date) => {};',
      ].join('\n'),
      after: `while (mails === '') await new Promise((resolve) => setTimeout(resolve, 5));
await node.stop();
export const told = [written, mails];`,
      tells: [[1, false], 'began, ended'],
    },
    {
      before: [
        "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
        "import { coordination, forNodeCron } from '@synod/coordination';",
        "import cron from 'node-cron';",
        'const jobs = coordination();',
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), jobs);",
        'const removed: string[] = [];',
        "const removeOld = () => removed.push('old');",
      ].join('\n'),
      replace: { '0 3 * * *': '* * * * * *' },
      after: `while (removed.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
await cron.shutdown();
await node.stop();
export const told = removed[0];`,
      tells: 'old',
    },
  ],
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
  'packages/epaxos/README.md': [
    {
      before: [
        "import { group, state } from '@synod/core';",
        'const bank = state({',
        '  initial: {} as Record<string, number>,',
        '  apply: (all, { account, add }: { account: string; add: number }) => (all[account] = (all[account] ?? 0) + add),',
        '  read: (all, account: string) => all[account] ?? 0,',
        '});',
      ].join('\n'),
      after: 'export const told = accounts.name;',
      tells: 'accounts',
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, startNode, state } from '@synod/core';",
        "import { epaxos } from '@synod/epaxos';",
        'const bank = state({',
        '  initial: {} as Record<string, number>,',
        '  apply: (all, { from, to }: { from: string; to: string }) => [(all[from] = (all[from] ?? 0) - 1), (all[to] = (all[to] ?? 0) + 1)],',
        '  read: (all, account: string) => all[account] ?? 0,',
        '});',
      ].join('\n'),
      after: [
        "const started = { self: 'a', cluster: colocated(['a']) };",
        'const node = await startNode(started, memoryTransport(new MemoryNetwork()), memoryStorage(), checked);',
        "await node.of(checked).submit({ from: 'x', to: 'y' });",
        "const error = await node.of(checked).submit({ from: 'y', to: 'x' }).catch(String);",
        "export const told = String(error).includes('it matters which comes first');",
        'await node.stop();',
      ].join('\n'),
      tells: true,
    },
  ],
  'packages/fast-paxos/README.md': [
    {
      before: ["import { group, state } from '@synod/core';", COUNTER].join('\n'),
      after: 'export const told = counters.name;',
      tells: 'counters',
    },
    { excerptOf: 'test/simulator/src/subjects/replaced-fast-parts.ts' },
  ],
  'packages/speculative-paxos/README.md': [
    {
      before: ["import { group, state } from '@synod/core';", COUNTER].join('\n'),
      after: 'export const told = counters.name;',
      tells: 'counters',
    },
    {
      before: [
        "import { colocated, createNode, group, memoryStorage, state } from '@synod/core';",
        "import { calm, simulated, World } from '@synod/core/simulation';",
        "import { speculativePaxos } from '@synod/speculative-paxos';",
        "import { checkedUndo } from '@synod/speculative-paxos/simulation';",
      ].join('\n'),
      after: [
        "const nodes = ['a', 'b', 'c'];",
        'const cluster = colocated(nodes);',
        'const network = { ...calm, reordering: 100 };',
        'const world = new World({ seed: 1, nodes, network, create: (parts) =>',
        '  createNode({ self: parts.id, cluster }, simulated(parts), memoryStorage(), accounts) });',
        'world.boot();',
        'for (let i = 0; i < 500; i++) {',
        "  for (const node of nodes) world.host(node).node?.of(accounts).submit$({ account: 'x', add: 1 }).subscribe({ error: () => {} });",
        '  world.runFor(5);',
        '}',
        'world.runFor(5000);',
        'export const told = nodes.some((node) => Number(world.host(node).node?.status().groups.accounts?.takenBack) > 0);',
      ].join('\n'),
      tells: true,
    },
  ],
  'packages/threads/README.md': [
    {
      before: "import { multiPaxos, partitioned, state } from '@synod/core';",
      after: 'export const told = orders.groups.length;',
      tells: 64,
    },
    {
      before: ["import { colocated, memoryStorage, startNode } from '@synod/core';", FILE, TEST_PLACES, TCP].join('\n'),
      replace: {
        "from './orders.js'": "from '../../threads/orders.js'",
        "'0.0.0.0:7101', peers": 'addresses.a, peers: addresses',
        "'./data/a'": 'place.directory',
        "new URL('./orders.js', import.meta.url)": "new URL('../../threads/orders.js', import.meta.url)",
      },
      after: `${TCP_OTHERS.replace('counters', 'orders')}
export const told = await node.of(orders).submit('ada', { customer: 'ada', add: 2 });
${STOP}`,
      tells: 2,
    },
  ],
  'packages/encryption/README.md': [
    {
      before: [CORE, FILE, TEST_PLACES, TCP, COUNTERS, TCP_OTHERS].join('\n'),
      replace: {
        "process.env.SYNOD_KEY ?? ''": "Buffer.alloc(32, 7).toString('base64')",
        "'0.0.0.0:7101', peers": 'addresses.a, peers: addresses',
        "'./data/a'": 'place.directory',
      },
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
    {
      before: [
        "import { backupCopy, colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, readData, startNode, state } from '@synod/core';",
        TEST_PLACES,
        COUNTERS,
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
        'await node.of(counters).submit({ add: 2 });',
        "const keys = { current: 'one', keys: { one: Buffer.alloc(32, 7) } };",
      ].join('\n'),
      replace: { "'shop.backup'": "place.directory + '/shop.backup'" },
      after: `export const told = (await readData(copy, counters)).queryOf(counters)('total');\nawait node.stop();\nawait place.remove();`,
      tells: 2,
    },
  ],
  'packages/storage-level/README.md': [
    {
      before: [CORE, ZMQ, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: NODE_A,
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
  ],
  'packages/transport-nats/README.md': [
    {
      before: [CORE, FILE, NATS_PLACES, COUNTERS, NATS_OTHERS].join('\n'),
      replace: {
        "['nats://10.0.0.1:4222', 'nats://10.0.0.2:4222', 'nats://10.0.0.3:4222'], creds": 'servers',
        "'./data/a'": 'place.directory',
      },
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
    {
      before: [CORE, FILE, NATS, "import { connect } from 'nats';", NATS_PLACES, COUNTERS, NATS_OTHERS].join('\n'),
      replace: { "'./data/a'": 'place.directory' },
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}\nawait connection.close();`,
      tells: 2,
    },
  ],
  'examples/fast-paxos/README.md': [{ excerptOf: 'examples/fast-paxos/src/far-away.ts' }],
  'packages/storage-file/README.md': [
    {
      before: [CORE, ZMQ, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: NODE_A,
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
  ],
  'packages/transport-tcp/README.md': [
    {
      before: [CORE, FILE, TEST_PLACES, ADDRESSES, COUNTERS, TCP_OTHERS].join('\n'),
      replace: {
        "'0.0.0.0:7101'": 'addresses.a',
        "'10.0.0.1:7101'": 'addresses.a',
        "'10.0.0.2:7101'": 'addresses.b',
        "'10.0.0.3:7101'": 'addresses.c',
        "'./data/a'": 'place.directory',
      },
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
    {
      before: [CORE, TEST_PLACES, TCP, COUNTERS, TCP_OTHERS].join('\n'),
      replace: { "'10.0.0.1:7101'": 'addresses.a', "'10.0.0.2:7101'": 'addresses.b', "'10.0.0.3:7101'": 'addresses.c' },
      after: `const node = await startNode({ self: 'a', cluster: colocated(['a', 'b', 'c']) }, tcpTransport({ listen: addresses.a, peers: addresses }), memoryStorage(), counters);
export const told = await client.of(counters).submit({ add: 2 });
await client.stop();\n${STOP}`,
      tells: 2,
    },
    {
      before: 'const readFileSync = (name: string) => name;',
      after: 'export const told = tls().ca;',
      tells: 'ca.pem',
    },
  ],
  'packages/transport-zmq/README.md': [
    {
      before: [CORE, FILE, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: {
        ...NODE_A,
        "'tcp://10.0.0.1:7101'": 'peers.a',
        "'tcp://10.0.0.2:7101'": 'peers.b',
        "'tcp://10.0.0.3:7101'": 'peers.c',
        "'tcp://0.0.0.0:7201'": 'place.doors.a',
      },
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
    {
      before: [CORE, ZMQ, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: {
        "'tcp://10.0.0.1:7201'": 'place.doors.a',
        "'tcp://10.0.0.2:7201'": 'place.doors.b',
        "'tcp://10.0.0.3:7201'": 'place.doors.c',
      },
      after: `const node = await startNode({ self: 'a', cluster: colocated(['a', 'b', 'c']) }, zmqTransport({ bind: peers.a, peers, door: place.doors.a }), memoryStorage(), counters);
export const told = await client.of(counters).submit({ add: 2 });
await client.stop();\n${STOP}`,
      tells: 2,
    },
    {
      before: `import { colocated } from '@synod/core';
import { newCurveKeys, ZmqTransport } from '@synod/transport-zmq';
const keys = { a: newCurveKeys(), b: newCurveKeys(), c: newCurveKeys(), shop: newCurveKeys() };
const { secretKey } = keys.a;`,
      replace: {
        "a: '…'": 'a: keys.a.publicKey',
        "b: '…'": 'b: keys.b.publicKey',
        "c: '…'": 'c: keys.c.publicKey',
        "'…'": 'keys.shop.publicKey',
      },
      after: `const peers = { b: 'tcp://b:1', c: 'tcp://c:1' };
const identity = { self: 'a', cluster: 'synod', topology: colocated(['a', 'b', 'c']) };
export const told = new ZmqTransport(identity, { bind: 'tcp://*:7101', peers, door: 'tcp://*:7201', curve }).capabilities.clients;`,
      tells: true,
    },
  ],
};
