import { expect } from 'vitest';
import type { Program } from './program.js';
import {
  ALONE,
  CORE,
  COUNTER,
  COUNTERS,
  commandWith,
  DECORATING,
  EXAMPLE_OTHERS,
  EXAMPLE_TRANSPORT,
  FILE,
  IN_AN_APPLICATION,
  NATS,
  NODE_A,
  namesIn,
  ONE_FILE,
  OTHERS,
  REGISTER,
  STOP,
  TEST_PLACES,
  ZMQ,
} from './snippets.js';

const FOLLOWED = `import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
${COUNTERS}
const cluster = colocated(['a']);
const network = new MemoryNetwork();`;

export const PAGE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'README.md': [
    {
      before: [
        "import { memoryStorage } from '@synod/core';",
        TEST_PLACES.replace('peers =', 'endpoints ='),
        'const same = replicated({ protocol: fastPaxos(), initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });',
        "const others = (['b', 'c'] as const).map((other) => startNode(",
        "  { self: other, cluster: colocated(['a', 'b', 'c']) }, zmqTransport({ bind: endpoints[other], peers: endpoints }), memoryStorage(), same));",
      ].join('\n'),
      replace: {
        "'tcp://127.0.0.1:7111'": 'endpoints.a',
        "'tcp://127.0.0.1:7112'": 'endpoints.b',
        "'tcp://127.0.0.1:7113'": 'endpoints.c',
        'process.argv.slice(2)': "['a', 'zmq']",
        'directory: `./data/': 'directory: place.directory + `/',
        "console.log('total:', ": 'export const told = (',
      },
      after: 'await Promise.all([node, ...(await Promise.all(others))].map((one) => one.stop()));\nawait place.remove();',
      tells: 1,
    },
  ],
  'docs/write-an-actor.md': [
    { file: 'examples/custom-actor/src/tickets.ts' },
    { file: 'examples/custom-actor/src/main.ts' },
    {
      before: "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
      after: `const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), batcher, echo);
const replies = await Promise.all([1, 2].map((n) => node.of(batcher).ask({ kind: 'item', n })));
export const told = [...replies, await node.of(echo).ask({ kind: 'ping' })];
await node.stop();`,
      tells: [
        { kind: 'sum', sum: 3 },
        { kind: 'sum', sum: 3 },
        { kind: 'pong', node: 'a' },
      ],
    },
    { file: 'examples/custom-actor/src/simulate.ts' },
  ],
  'examples/quickstart/README.md': [{ file: 'examples/quickstart/src/main.ts' }],
  'docs/options.md': [
    {
      before: `import { group, multiPaxos, state } from '@synod/core';\n${COUNTER}`,
      after: 'export const told = counters.name;',
      tells: 'counters',
    },
  ],
  'examples/agents/README.md': [
    {
      before: "import { firstValueFrom } from 'rxjs';",
      replace: { 'decisions(network)': 'const decided = firstValueFrom(decisions(network));\ndecisions(network)' },
      after: 'export const told = await decided;',
      tells: { node: 'd', value: 'tea' },
    },
    {
      before: [
        "import { ReplaySubject, Subject as Bell, firstValueFrom, take, takeUntil, toArray } from 'rxjs';",
        'const executed = new ReplaySubject<unknown>();',
        'const end = new Bell<void>();',
      ].join('\n'),
      replace: {
        'agent.subscribe(network)': 'agent.pipe(takeUntil(end)).subscribe(network)',
        'console.log(command)': 'executed.next(command)',
      },
      after: 'export const told = await firstValueFrom(executed.pipe(take(2), toArray()));\nend.next();',
      tells: ['tea', 'coffee'],
    },
  ],
  'docs/backup.md': [
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        "import { places } from '../../docs/places.js';\nconst place = await places();",
        COUNTERS,
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
      ].join('\n'),
      replace: { "'shop.backup'": "place.directory + '/shop.backup'" },
      after: 'await node.stop();\nawait place.remove();',
    },
    {
      before: [
        "import { writeFile } from 'node:fs/promises';",
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        "import { places } from '../../docs/places.js';\nconst place = await places();",
        COUNTERS,
        "const cluster = colocated(['a']);",
        "const node = await startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
        'await node.of(counters).submit({ add: 2 });',
        "await writeFile(place.directory + '/shop.backup', node.backup());",
        'await node.stop();',
      ].join('\n'),
      replace: {
        "createReadStream('shop.backup')": "createReadStream(place.directory + '/shop.backup')",
        "'./data/a'": "place.directory + '/new'",
        "console.log(restored.groups.get('counters'));":
          "if (restored.groups.get('counters')?.isQuorum !== true) throw new Error('something may be missing');",
        'console.log(': 'export const told = (',
      },
      after: 'await place.remove();',
      tells: 2,
    },
  ],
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
  'docs/membership.md': [
    {
      before: [
        "import { colocated, group, memoryStorage, multiPaxos, startNode, state } from '@synod/core';",
        ...[FILE, ZMQ, "import { places } from '../../docs/places.js';", COUNTERS],
        "const [cluster, place] = [colocated(['a', 'b', 'c']), await places()];",
        'const { peers } = place;',
        'const start = (self: keyof typeof peers) =>',
        '  startNode({ self, cluster }, zmqTransport({ bind: peers[self], peers }), memoryStorage(), counters);',
        "const first = await Promise.all([start('a'), start('b'), start('c')]);",
        'await first[0].of(counters).submit({ add: 2 });',
      ].join('\n'),
      replace: { "'tcp://10.0.0.1:7101'": 'peers.a', "'tcp://10.0.0.4:7101'": "'tcp://127.0.0.1:*'", "'./data/d'": 'place.directory' },
      after: `export const told = await d.of(counters).query('total');
await Promise.all([d, ...first].map((node) => node.stop()));
await place.remove();`,
      tells: 2,
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS,
        "const cluster = colocated(['a', 'b', 'c']);",
        'const network = new MemoryNetwork();',
        'const start = (self: string, joins = false) => startNode({ self, cluster, joins }, memoryTransport(network), memoryStorage(), counters);',
        "const [a, lost, c] = await Promise.all([start('a'), start('b'), start('c')]);",
        'await a.of(counters).submit({ add: 2 });',
        'await lost.stop();',
        "const b = await start('b');",
        "const d = await start('d', true);",
        'const node = a;',
        'let changed = (): void => {};',
        'const done = new Promise<void>((resolve) => (changed = resolve));',
        "const print = (...words: unknown[]): unknown => words[0] === 'counters: done' && changed();",
      ].join('\n'),
      replace: { 'console.log': 'print' },
      after: `await done;
export const told = [await d.of(counters).query('total'), a.members.list().map((member) => member.node)];
for (const each of [a, b, c, d]) await each.stop();`,
      tells: [2, ['a', 'b', 'c', 'd']],
    },
    {
      before: [
        "import { colocated, group, memoryStorage, multiPaxos, startNode, state } from '@synod/core';",
        ...[ZMQ, "import { places } from '../../docs/places.js';", COUNTERS],
        "const [cluster, place] = [colocated(['a', 'b', 'c']), await places()];",
        'const { peers, doors } = place;',
        'const start = (self: keyof typeof peers) =>',
        '  startNode({ self, cluster }, zmqTransport({ bind: peers[self], peers, door: doors[self] }), memoryStorage(), counters);',
        "const members = await Promise.all([start('a'), start('b'), start('c')]);",
      ].join('\n'),
      replace: { "'tcp://10.0.0.1:7201'": 'doors.a', "'tcp://10.0.0.2:7201'": 'doors.b' },
      after: `export const told = await members[0].of(counters).query('total');
await Promise.all([shop, ...members].map((node) => node.stop()));
await place.remove();`,
      tells: 2,
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        ...[COUNTERS, "const cluster = colocated(['a', 'b', 'c']);", 'const network = new MemoryNetwork();'],
        'const start = (self: string, joins = false) => startNode({ self, cluster, joins }, memoryTransport(network), memoryStorage(), counters);',
        "const nodes = await Promise.all([start('a'), start('b'), start('c'), start('e', true)]);",
        'const [, node = nodes[0]] = nodes;',
      ].join('\n'),
      after: `export const told = node.members.list().map((member) => [member.node, member.roles.length]);
for (const each of nodes) await each.stop();`,
      tells: Object.entries({ a: 2, b: 4, c: 4, e: 4 }),
    },
    {
      before: [
        "import { colocated, counts, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state, weighted } from '@synod/core';",
        ...[COUNTERS, "const cluster = colocated(['a', 'b', 'c', 'd', 'e']);", 'const network = new MemoryNetwork();'],
        'const start = (self: string, joins = false) => startNode({ self, cluster, joins }, memoryTransport(network), memoryStorage(), counters);',
        "const nodes = await Promise.all([...cluster.nodes.map((self) => start(self)), start('f', true)]);",
        'const [, node = nodes[0]] = nodes;',
      ].join('\n'),
      after: `export const told = await node.of(counters).submit({ add: 2 });
for (const each of nodes) await each.stop();`,
      tells: 2,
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
  'docs/change-a-deployment.md': [
    {
      before: "import { beginsWith, replicated } from '@synod/core';",
      after: 'export const told = jobs.group.name;',
      tells: 'jobs',
    },
    {
      before: "import { replicated } from '@synod/core';\nimport { fastPaxos } from '@synod/fast-paxos';",
      after: 'export const told = customers.commands;',
      tells: ['claim', 'takeOver'],
    },
    {
      before: `import { colocated, MemoryNetwork, memoryStorage, memoryTransport, replicated, startNode } from '@synod/core';
const tenants = replicated({
  name: 'tenants',
  initial: { t1: 'ada', t2: 'bob' } as Record<string, string>,
  commands: {},
  reads: { all: (value) => value },
});
const customers = replicated({
  name: 'customers',
  initial: { owners: { t2: 'eve' } as Record<string, string> },
  commands: { takeOver: (value, before: Record<string, string>) => void (value.owners = { ...before, ...value.owners }) },
  reads: { all: (value) => value.owners },
});
const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), tenants, customers];
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);`,
      after: 'export const told = await node.of(customers).all();\nawait node.stop();',
      tells: { t1: 'ada', t2: 'eve' },
    },
    {
      before: `import { changedStorage } from '../../docs/changed-storage.js';\nconst { node, theOthers } = await changedStorage();`,
      after: 'export const told = await theOthers();',
      tells: [[2, 2, 2], 4],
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
  'docs/decorate.md': [
    {
      before: [DECORATING, "import { tap } from 'rxjs';", COUNTERS, ALONE].join('\n'),
      replace: { 'console.log': 'lines.push' },
      after: `await node.of(counters).submit({ add: 2 });\nawait node.stop();\nexport const told = lines.includes('a → a: reply');`,
      tells: true,
    },
    {
      before: [DECORATING, "import { tap } from 'rxjs';", COUNTERS, ALONE].join('\n'),
      replace: { 'console.log': 'lines.push' },
      after: `${commandWith('delays')}\nexport const told = lines.some((line) => /^accepted from a after \\d+\\.\\d ms$/.test(line));`,
      tells: true,
    },
    {
      before: [DECORATING, "import { delay } from 'rxjs';", COUNTERS, ALONE].join('\n'),
      after: `const begin = performance.now();\n${commandWith('farAway')}\nexport const told = performance.now() - begin > 20;`,
      tells: true,
    },
    {
      before: [DECORATING, "import { randomBelow } from '@synod/core';\nimport { filter } from 'rxjs';", COUNTERS, ALONE].join('\n'),
      after: `${commandWith('lossy')}\nexport const told = total;`,
      tells: 2,
    },
    {
      before: [DECORATING, "import { type Metrics, meter } from '@synod/core';\nimport { tap } from 'rxjs';", ...[COUNTERS, ALONE]].join(
        '\n',
      ),
      after: `${commandWith('meter(metrics), messages')}\nexport const told = totals.get('learner.decided') !== undefined;`,
      tells: true,
    },
  ],
  'docs/architecture.md': [
    {
      before: `import type { Address, Envelope, Message, Notice, TraceEvent } from '@synod/core';
import type * as core from '@synod/core';
import type { ActorContext } from '@synod/core/consensus';
import type { Observable } from 'rxjs';`,
      after: `export const actors: [(actor: core.Actor) => Actor<Message>, (actor: Actor<Message>) => core.Actor] = [(actor) => actor, (actor) => actor];
export const effects: [(effect: core.Effect) => Effect, (effect: Effect) => core.Effect] = [(effect) => effect, (effect) => effect];`,
    },
  ],
  'docs/write-a-transport.md': [
    { excerptOf: 'examples/custom-transport/src/web-socket-transport.ts' },
    {
      before: [
        CORE,
        TEST_PLACES.replace('peers =', 'endpoints ='),
        EXAMPLE_TRANSPORT,
        COUNTERS,
        EXAMPLE_OTHERS,
        "const cluster = colocated(['a', 'b', 'c']);",
      ].join('\n'),
      replace: { 'port: 7101': 'port: ports.a' },
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
    {
      before: `import { type TestRunner, transportSuite } from '@synod/core/testing';
import { webSocketTransports } from '@synod/example-custom-transport/testing';
export const told: string[] = [];
const describe: TestRunner['describe'] = (name, body) => { told.push(name); body(); };
const it: TestRunner['it'] = (name) => { if (name.startsWith('carries frames between')) told.push(name); };`,
      tells: ['the transport WebSocket', 'carries frames between two nodes, both ways'],
    },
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
  'docs/simulation.md': [{ file: 'examples/simulation/src/main.ts' }],
  'docs/write-a-fast-paxos-plugin.md': [
    { file: 'examples/fast-paxos-plugin/src/index.ts' },
    { file: 'examples/fast-paxos-plugin/src/main.ts' },
    {
      before: `import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode, state } from '@synod/core';\n${COUNTER}`,
      replace: { "'synod-home-site'": "'../../../examples/fast-paxos-plugin/dist/index.js'" },
      after: `const [cluster, network] = [colocated(['a', 'b', 'c']), new MemoryNetwork()];
const nodes = await Promise.all(cluster.nodes.map((self) => startNode({ self, cluster }, memoryTransport(network), memoryStorage(), counters)));
export const told = await nodes[0]?.of(counters).submit({ add: 2 }, { deadline: 60_000 });
await Promise.all(nodes.map((node) => node.stop()));`,
      tells: 2,
    },
  ],
  'docs/write-a-storage.md': [
    {
      before: `import { StorageError } from '@synod/core';
import { NodeDisk } from '@synod/storage-file';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { places } from '../../docs/places.js';
const place = await places();`,
      replace: {
        "'./data/a'": 'place.directory',
        '// Here the storage opens its files, appends, and closes them.':
          "const others = await firstValueFrom(new NodeDisk(place.directory, 'owner.lock').lock());",
      },
      after: 'export const told = others;\nawait place.remove();',
      tells: false,
    },
    {
      // Another test runs the cases.
      replace: {
        "'./place.js'": "'../../../examples/custom-storage/src/place.js'",
        "import { describe, it } from 'vitest';": `const cases: string[] = [];
const describe = (_: string, body: () => void) => body();
const it = (name: string) => void cases.push(name);`,
      },
      after: 'export const told = cases.length > 0;',
      tells: true,
    },
    {
      before: [CORE, ZMQ, ONE_FILE, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: NODE_A,
      after: `export const told = await node.of(counters).submit({ add: 2 });\n${STOP}`,
      tells: 2,
    },
  ],
  'docs/write-a-protocol.md': [
    { excerptOf: 'test/simulator/src/subjects/replaced-parts.ts' },
    { excerptOf: 'examples/ring-paxos/src/ring-paxos.ts' },
    {
      before: [
        ...[CORE, FILE, ZMQ, REGISTER, TEST_PLACES, COUNTERS],
        namesIn('docs/write-a-protocol.md', 'What core offers', '@synod/core/consensus'),
        namesIn('docs/write-a-protocol.md', 'Another Multi-Paxos', '@synod/core/multi-paxos'),
        OTHERS.replace(' counters)', " counters, group('config', atomicRegister<{ motd: string }>()))"),
      ].join('\n'),
      replace: NODE_A,
      after: `export const told = [await node.of(config).read(), await node.of(counters).query('total')];\n${STOP}`,
      tells: [{ motd: 'hello' }, 2],
    },
    { excerptOf: 'examples/custom-protocol/src/acceptor.ts' },
  ],
};
