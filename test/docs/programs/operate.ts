import type { Program } from '../program.js';
import { COUNTERS, FILE, TEST_PLACES, ZMQ } from '../snippets.js';

/** The body of a loop that waits for `members.list()`, which is updated after a change has completed. */
const PAUSE = 'await new Promise((resolve) => setTimeout(resolve, 5));';

export const OPERATE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/reference/recovery.md': [
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        "import { places } from '../../docs/addresses.js';\nconst place = await places();",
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
        "import { places } from '../../docs/addresses.js';\nconst place = await places();",
        COUNTERS,
        "const cluster = colocated(['a']);",
        "const node = await startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
        'await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });',
        "await writeFile(place.directory + '/shop.backup', node.backup());",
        'await node.stop();',
      ].join('\n'),
      replace: {
        "createReadStream('shop.backup')": "createReadStream(place.directory + '/shop.backup')",
        "'./data/a'": "place.directory + '/new'",
        "console.log(restored.groups.get('counters'));":
          "if (restored.groups.get('counters')?.isQuorum !== true) throw new Error('something may be missing');",
        'console.log(': 'export const observed = (',
      },
      after: 'await place.remove();',
      expected: 2,
    },
  ],
  'docs/reference/membership.md': [
    {
      before: [
        "import { colocated, group, memoryStorage, multiPaxos, startNode, state } from '@synod/core';",
        ...[FILE, ZMQ, "import { places } from '../../docs/addresses.js';", COUNTERS],
        "const [cluster, place] = [colocated(['a', 'b', 'c']), await places()];",
        'const { peers } = place;',
        'const start = (self: keyof typeof peers) =>',
        '  startNode({ self, cluster }, zmqTransport({ bind: peers[self], peers }), memoryStorage(), counters);',
        "const first = await Promise.all([start('a'), start('b'), start('c')]);",
        'await first[0].of(counters).submit({ add: 2 }, { deadline: 60_000 });',
      ].join('\n'),
      replace: { "'tcp://10.0.0.1:7101'": 'peers.a', "'tcp://10.0.0.4:7101'": "'tcp://127.0.0.1:*'", "'./data/d'": 'place.directory' },
      after: `export const observed = await d.of(counters).query('total');
await Promise.all([d, ...first].map((node) => node.stop()));
await place.remove();`,
      expected: 2,
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS,
        "const cluster = colocated(['a', 'b', 'c']);",
        'const network = new MemoryNetwork();',
        'const start = (self: string, joins = false) => startNode({ self, cluster, joins }, memoryTransport(network), memoryStorage(), counters);',
        "const [a, lost, c] = await Promise.all([start('a'), start('b'), start('c')]);",
        'await a.of(counters).submit({ add: 2 }, { deadline: 60_000 });',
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
for (const end = Date.now() + 60_000; Date.now() < end && a.members.list().length < 4; ) ${PAUSE}
export const observed = [await d.of(counters).query('total'), a.members.list().map((member) => member.node)];
for (const each of [a, b, c, d]) await each.stop();`,
      expected: [2, ['a', 'b', 'c', 'd']],
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        ...[COUNTERS, "const cluster = colocated(['a', 'b', 'c']);", 'const network = new MemoryNetwork();'],
        'const start = (self: string, joins = false) => startNode({ self, cluster, joins }, memoryTransport(network), memoryStorage(), counters);',
        "const nodes = await Promise.all([start('a'), start('b'), start('c'), start('e', true)]);",
        'const [, node = nodes[0]] = nodes;',
      ].join('\n'),
      after: `const roleCounts = () => node.members.list().map((member) => [member.node, member.roles.length]);
for (const end = Date.now() + 60_000; Date.now() < end && roleCounts().join(' ') !== 'a,3 b,4 c,4 e,4'; ) ${PAUSE}
export const observed = roleCounts();
for (const each of nodes) await each.stop();`,
      expected: Object.entries({ a: 3, b: 4, c: 4, e: 4 }),
    },
    {
      before: [
        "import { colocated, counts, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state, weighted } from '@synod/core';",
        ...[COUNTERS, "const cluster = colocated(['a', 'b', 'c', 'd', 'e']);", 'const network = new MemoryNetwork();'],
        'const start = (self: string, joins = false) => startNode({ self, cluster, joins }, memoryTransport(network), memoryStorage(), counters);',
        "const nodes = await Promise.all([...cluster.nodes.map((self) => start(self)), start('f', true)]);",
        'const [, node = nodes[0]] = nodes;',
      ].join('\n'),
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });
for (const each of nodes) await each.stop();`,
      expected: 2,
    },
  ],
  'docs/change-a-deployment.md': [
    {
      before: "import { initialMembers, replicated } from '@synod/core';",
      after: 'export const observed = jobs.group.name;',
      expected: 'jobs',
    },
    {
      before: "import { replicated } from '@synod/core';\nimport { fastPaxos } from '@synod/fast-paxos';",
      after: 'export const observed = customers.commands;',
      expected: ['takeOver'],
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
      after: 'export const observed = await node.of(customers).all();\nawait node.stop();',
      expected: { t1: 'ada', t2: 'eve' },
    },
    { file: 'test/docs/run/swap.mjs' },
    {
      before: `import { changedStorage } from '../../docs/changed-storage.js';\nconst { node, theOthers } = await changedStorage();`,
      after: 'export const observed = await theOthers();',
      expected: [[2, 2, 2], 4],
    },
  ],
  'packages/operator/README.md': [
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS,
        "const [self, cluster] = ['a', colocated(['a'])] as const;",
        'const [transport, storage] = [memoryTransport(new MemoryNetwork()), memoryStorage()];',
      ].join('\n'),
      replace: { "'127.0.0.1:7300'": "'127.0.0.1:0', listening: (url) => (at = url)", 'const node =': 'let at = "";\nconst node =' },
      after: `const ready = await fetch(\`\${at}/livez\`);\nexport const observed = await ready.text();\nawait node.stop();`,
      expected: 'ok\n',
    },
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        "import { operator } from '@synod/operator';",
        "import { places } from '../../docs/addresses.js';\nconst place = await places();",
        COUNTERS,
        "const [self, cluster] = ['a', colocated(['a'])] as const;",
        'const [transport, storage] = [memoryTransport(new MemoryNetwork()), memoryStorage()];',
      ].join('\n'),
      replace: { 'operator()': "operator({ listen: '127.0.0.1:0' })", "'./traces/a'": 'place.directory' },
      after:
        'export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\nawait node.stop();\nawait place.remove();',
      expected: 2,
    },
  ],
  'packages/encryption/README.md': [
    { excerptOf: 'test/docs/run/encrypted.mjs' },
    {
      before: [
        "import { backupCopy, colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, readData, startNode, state } from '@synod/core';",
        TEST_PLACES,
        COUNTERS,
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
        'await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });',
        "const keys = { current: 'one', keys: { one: Buffer.alloc(32, 7) } };",
      ].join('\n'),
      replace: { "'shop.backup'": "place.directory + '/shop.backup'" },
      after: `export const observed = (await readData(copy, counters)).queryOf(counters)('total');\nawait node.stop();\nawait place.remove();`,
      expected: 2,
    },
  ],
};
