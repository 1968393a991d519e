import { expect } from 'vitest';
import type { Program } from '../program.js';
import { COUNTER, COUNTERS, FILE, IN_AN_APPLICATION, NATS, STOP, TCP, TCP_OTHERS, TEST_PLACES, ZMQ } from '../snippets.js';

const FOLLOWED = `import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
${COUNTERS}
const cluster = colocated(['a']);
const network = new MemoryNetwork();`;

const START = `const options = { self: 'a', cluster: colocated(['a']) };
const transport = memoryTransport(new MemoryNetwork());`;

export const DEVELOP_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/calls.md': [
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS.replace('const counter =', 'const machine =').replace('multiPaxos(), counter', 'multiPaxos(), machine'),
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
      ].join('\n'),
      after: 'export const told = [total, read];\nawait node.stop();',
      tells: [2, 2],
    },
    {
      before: [
        "import { colocated, group, isCallError, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS.replace('const counter =', 'const machine =').replace('multiPaxos(), counter', 'multiPaxos(), machine'),
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
        'const counter = node.of(counters);',
      ].join('\n'),
      after: 'export const told = [await add(2)];\nawait node.stop();\ntold.push(await add(2));',
      tells: ['the total is 2', expect.stringMatching(/^it did not happen: node a is not running/)],
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS.replace('const counter =', 'const machine =').replace('multiPaxos(), counter', 'multiPaxos(), machine'),
        "const [cluster, network] = [colocated(['a', 'b', 'c']), new MemoryNetwork()];",
        'const start = (self: string) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), counters);',
        "const nodes = await Promise.all(['a', 'b', 'c'].map(start));",
        'const [counter, elsewhere] = [nodes[0]!.of(counters), nodes[1]!.of(counters)];',
      ].join('\n'),
      after: 'export const told = [seen];\nawait Promise.all(nodes.map((each) => each.stop()));',
      tells: [1],
    },
  ],
  'docs/changes.md': [
    {
      before: `import { colocated, MemoryNetwork, memoryStorage, memoryTransport, replicated, startNode } from '@synod/core';
const counters = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);
for (const by of [2, 3]) await node.of(counters).add(by);
export const told: unknown[] = [];
let saved: string | undefined;`,
      replace: {
        'console.log(command, result);': 'told.push(command, result);',
        'saved = position;': 'saved = position;\n  if (result === 5) break;',
      },
      after: 'await node.stop();',
      tells: [['add', 2], 2, ['add', 3], 5],
    },
    {
      before: `import { group, multiPaxos, state } from '@synod/core';\n${COUNTER}`,
      after: 'export const told = counters.name;',
      tells: 'counters',
    },
    {
      before: `import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
import { places } from '../../docs/places.js';
const place = await places();
interface Order { id: string; customer: string }
const orders = group('orders', multiPaxos(), state({
  initial: { all: [] as Order[] },
  apply: (value, order: Order) => value.all.push(order),
  read: (value, _: 'all') => value.all,
}));
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), orders);
for (const [id, customer] of [['1', 'ada'], ['2', 'bob']] as const) await node.of(orders).submit({ id, customer });
await node.of(orders).submit({ id: 'last', customer: '' });`,
      replace: {
        "import { DatabaseSync } from 'node:sqlite';": "import { Database as DatabaseSync } from '@ansvar/mcp-sqlite';",
        "'orders.db'": "place.directory + '/orders.db'",
        "db.exec('COMMIT');": "db.exec('COMMIT');\n  if (command?.id === 'last') break;",
      },
      after: `export const told = db.prepare<Order>('SELECT * FROM orders ORDER BY id').all().map(({ id, customer }) => id + customer);
db.close();
await node.stop();
await place.remove();`,
      tells: ['1ada', '2bob', 'last'],
    },
    {
      before: `import { distinctUntilChanged, lastValueFrom, map, take, tap } from 'rxjs';
${FOLLOWED}
const node = await startNode({ self: 'a', cluster }, memoryTransport(network), memoryStorage(), counters);
await node.of(counters).submit({ add: 2 });`,
      after: `const seen: unknown[] = [];
await lastValueFrom(totals$.pipe(
  tap((total) => {
    seen.push(total);
    if (total === 2) for (const add of [0, 3]) void node.of(counters).submit({ add });
  }),
  take(2),
));
export const told = seen;
await node.stop();`,
      tells: [2, 5],
    },
  ],
  'docs/compose.md': [
    {
      before: "import { replicated } from '@synod/core';",
      after: 'export const told = tenants.group.name;',
      tells: 'tenants',
    },
    {
      before: "import { group, multiPaxos, state } from '@synod/core';",
      after: 'export const told = counters.name;',
      tells: 'counters',
    },
    {
      before: "import { entries, replicated } from '@synod/core';",
      after: 'export const told = stock.group.name;',
      tells: 'stock',
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        "import { levelStorage } from '@synod/storage-level';",
        ...[FILE, NATS, ZMQ, "import { places } from '../../docs/places.js';"],
        "import { runningNatsServer } from '../../support/nats-server.js';",
        'const place = await places();',
        'const server = (await runningNatsServer()).url;',
        ...["const cluster = colocated(['a', 'b', 'c']);", 'const network = new MemoryNetwork();', COUNTERS],
      ].join('\n'),
      replace: {
        "'tcp://10.0.0.1:7101'": 'place.peers.a',
        "'tcp://10.0.0.2:7101'": 'place.peers.b',
        "'tcp://10.0.0.3:7101'": 'place.peers.c',
        "'nats://10.0.0.9:4222'": 'server',
        'fileStorage({ directory: `./data': 'fileStorage({ directory: place.directory + `/file',
        'levelStorage({ directory: `./data': 'levelStorage({ directory: place.directory + `/level',
      },
      after: `export const told: number[] = [];
for (const start of [inMemory, overZmq, overNats]) {
  const nodes = await Promise.all((['a', 'b', 'c'] as const).map(start));
  told.push(await nodes[0]!.of(counters).submit({ add: 2 }));
  await Promise.all(nodes.map((node) => node.stop()));
}
await place.remove();`,
      tells: [2, 2, 2],
    },
    {
      before: [
        "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, partitioned, startNode, state } from '@synod/core';",
        "const cluster = colocated(['a']);",
        'const network = new MemoryNetwork();',
      ].join('\n'),
      after: `export const told = [await node.of(orders).query('ada', 'ada'), await node.of(orders).query('bob', 'bob')];\nawait node.stop();`,
      tells: [2, 0],
    },
    {
      before: ["import { counts, group, multiPaxos, quorums, state } from '@synod/core';", COUNTER].join('\n'),
      after: 'export const told = few.name;',
      tells: 'counters',
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, service, startNode, state } from '@synod/core';",
        COUNTERS,
        "const cluster = colocated(['a']);",
        'const network = new MemoryNetwork();',
      ].join('\n'),
      after: `export const told = await node.of(counters).submit({ add: 2 });\nawait node.stop();`,
      tells: 2,
    },
  ],
  'docs/frameworks.md': [
    {
      before: `${IN_AN_APPLICATION}\nimport { logger } from '@synod/core';\nimport { whyNotReady } from '@synod/operator';\nimport fastify from 'fastify';`,
      after: `const answers = [
  await app.inject({ method: 'POST', url: '/counter', payload: { add: 2 } }),
  await app.inject('/health'),
];
await app.close();
export const told = [...answers.map(({ body }) => body), node.status().state];`,
      tells: ['{"total":2}', 'ok', 'stopped'],
    },
    {
      before: [
        IN_AN_APPLICATION,
        "import 'reflect-metadata';",
        "import type { RunningNode } from '@synod/core';",
        "import { whyNotReady } from '@synod/operator';",
        "import { Inject, Injectable, Module, type OnApplicationShutdown } from '@nestjs/common';",
        "import { NestFactory } from '@nestjs/core';",
      ].join('\n'),
      after: `const node = app.get<RunningNode>(NODE);
const total = await app.get(Counter).add(2);
const health = app.get(Counter).health();
await app.close();
export const told = [total, health, node.status().state];`,
      tells: [2, 'ok', 'stopped'],
    },
    {
      before: `${IN_AN_APPLICATION}\nimport type { RunningNode } from '@synod/core';\nimport { Container } from 'inversify';`,
      after: 'export const told = [total, node.status().state];',
      tells: [1, 'stopped'],
    },
    {
      before: `${IN_AN_APPLICATION}\nimport { clock, logger, meter } from '@synod/core';`,
      after: `await node.of(counters).add(2);\nawait node.stop();\nexport const told = [said.length > 0, metrics.get('commands.done')];`,
      tells: [true, 1],
    },
    {
      before: `${IN_AN_APPLICATION}\nimport { STORAGE } from '@synod/core';\nimport { ContainerModule } from 'inversify';`,
      after: `await node.of(counters).add(2);\nawait node.stop();\nexport const told = records > 0;`,
      tells: true,
    },
    { excerptOf: 'test/docs/hosts/cluster-mode.mjs' },
    { excerptOf: 'test/docs/hosts/pm2.mjs' },
    { excerptOf: 'test/docs/hosts/synod.mjs' },
    { excerptOf: 'test/docs/hosts/instrumentation.mjs' },
    { excerptOf: 'test/docs/hosts.apart.test.ts' },
  ],
  'docs/upgrade-your-application.md': [
    ...new Array(4).fill({ excerptOf: 'test/docs/ledgers.ts' }),
    {
      before: "import { first, withTransfer } from '../../docs/ledgers.js';",
      replace: { '  storage:': '  runs: 2,\n  storage:' },
      after: 'export const told = result;',
      tells: { verdict: 'passed', seed: 2 },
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
  'docs/dependency-injection.md': [
    { file: 'examples/dependency-injection/src/services.ts' },
    { file: 'examples/dependency-injection/src/ledger.ts' },
    { file: 'examples/dependency-injection/src/main.ts' },
    {
      before: "import { colocated, logger, MemoryNetwork, memoryTransport, replicated, silentLogger, startNode } from '@synod/core';",
      after: `${START}
const lines: string[] = [];
const counters = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
const node = await startNode(options, transport, loggingStorage, counters, logger({ ...silentLogger, debug: (line) => lines.push(line) }));
const total = await node.of(counters).add(2, { deadline: 60_000 });
await node.stop();
export const told = [total, lines.some((line) => line.startsWith('appending'))];`,
      tells: [2, true],
    },
    {
      before: `import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, stateMachine } from '@synod/core';
import { FileCounter } from '../../support/file-counter.js';`,
      after: `${START}
const node = await startNode(options, transport, memoryStorage(), archive);
export const told = await node.of(archive).submit(2, { deadline: 60_000 });
await node.stop();`,
      tells: 2,
    },
  ],
};
