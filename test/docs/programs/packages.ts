import type { Program } from '../program.js';
import {
  ADDRESSES,
  CORE,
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
} from '../snippets.js';

export const PACKAGES_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'packages/run/README.md': ['express', 'fastify', 'hono', 'worker', 'nats', 'zmq'].map((name) => ({
    excerptOf: `test/docs/run/${name}.mjs`,
  })),
  'examples/agents/README.md': [
    {
      before: "import { firstValueFrom } from 'rxjs';",
      replace: { 'decisions(network)': 'const decided = firstValueFrom(decisions(network));\ndecisions(network)' },
      after: 'export const observed = await decided;',
      expected: { node: 'd', value: 'tea' },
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
      after: 'export const observed = await firstValueFrom(executed.pipe(take(2), toArray()));\nend.next();',
      expected: ['tea', 'coffee'],
    },
  ],
  'packages/storage-level/README.md': [
    {
      before: [CORE, ZMQ, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: NODE_A,
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\n${STOP}`,
      expected: 2,
    },
  ],
  'packages/transport-nats/README.md': [
    {
      before: [CORE, FILE, NATS_PLACES, COUNTERS, NATS_OTHERS].join('\n'),
      replace: {
        "['nats://10.0.0.1:4222', 'nats://10.0.0.2:4222', 'nats://10.0.0.3:4222'], creds": 'servers',
        "name: 'shop', ": '',
        "'./data/a'": 'place.directory',
      },
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\n${STOP}`,
      expected: 2,
    },
    {
      before: [CORE, FILE, NATS, "import { connect } from '@nats-io/transport-node';", NATS_PLACES, COUNTERS, NATS_OTHERS].join('\n'),
      replace: { "'./data/a'": 'place.directory', "name: 'shop', ": '' },
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\n${STOP}\nawait connection.close();`,
      expected: 2,
    },
  ],
  'packages/storage-file/README.md': [
    {
      before: [CORE, ZMQ, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: NODE_A,
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\n${STOP}`,
      expected: 2,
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
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\n${STOP}`,
      expected: 2,
    },
    {
      before: [CORE, TEST_PLACES, TCP, COUNTERS, TCP_OTHERS].join('\n'),
      replace: { "'10.0.0.1:7101'": 'addresses.a', "'10.0.0.2:7101'": 'addresses.b', "'10.0.0.3:7101'": 'addresses.c' },
      after: `const node = await startNode({ self: 'a', cluster: colocated(['a', 'b', 'c']) }, tcpTransport({ listen: addresses.a, peers: addresses }), memoryStorage(), counters);
export const observed = await client.of(counters).submit({ add: 2 }, { deadline: 60_000 });
await client.stop();\n${STOP}`,
      expected: 2,
    },
    {
      before: 'const readFileSync = (name: string) => name;',
      after: 'export const observed = tls().ca;',
      expected: 'ca.pem',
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
        "'tcp://0.0.0.0:7201'": 'place.clientEndpoints.a',
      },
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\n${STOP}`,
      expected: 2,
    },
    {
      before: [CORE, ZMQ, TEST_PLACES, COUNTERS, OTHERS].join('\n'),
      replace: {
        "'tcp://10.0.0.1:7201'": 'place.clientEndpoints.a',
        "'tcp://10.0.0.2:7201'": 'place.clientEndpoints.b',
        "'tcp://10.0.0.3:7201'": 'place.clientEndpoints.c',
      },
      after: `const node = await startNode({ self: 'a', cluster: colocated(['a', 'b', 'c']) }, zmqTransport({ bind: peers.a, peers, clientBind: place.clientEndpoints.a }), memoryStorage(), counters);
export const observed = await client.of(counters).submit({ add: 2 }, { deadline: 60_000 });
await client.stop();\n${STOP}`,
      expected: 2,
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
export const observed = new ZmqTransport(identity, { bind: 'tcp://*:7101', peers, clientBind: 'tcp://*:7201', curve }).capabilities.clients;`,
      expected: true,
    },
  ],
};
