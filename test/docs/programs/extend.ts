import type { Program } from '../program.js';
import {
  ALONE,
  CORE,
  COUNTER,
  COUNTERS,
  commandWith,
  DECORATING,
  FILE,
  namesIn,
  OTHERS,
  REGISTER,
  STOP,
  TEST_PLACES,
  ZMQ,
} from '../snippets.js';

export const EXTEND_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/extend/actors.md': [
    { file: 'examples/custom-actor/src/tickets.ts' },
    {
      before: "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
      after: `const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), echo);
export const observed = await node.of(echo).ask({ kind: 'ping' });
await node.stop();`,
      expected: { kind: 'pong', node: 'a' },
    },
    {
      before: [DECORATING, "import { delay } from 'rxjs';", COUNTERS, ALONE].join('\n'),
      after: `const begin = performance.now();\n${commandWith('farAway')}\nexport const observed = performance.now() - begin > 20;`,
      expected: true,
    },
    {
      before: [DECORATING, "import { randomBelow } from '@synod/core';\nimport { filter } from 'rxjs';", COUNTERS, ALONE].join('\n'),
      after: `${commandWith('lossy')}\nexport const observed = total;`,
      expected: 2,
    },
  ],
  'docs/extend/plugins.md': [{ file: 'examples/dependency-injection/src/audited-acceptor.ts' }],
  'docs/apps/choose-a-protocol.md': [{ file: 'examples/fast-paxos-plugin/src/regions.ts' }],
  'docs/apps/simulation.md': Array.from({ length: 4 }, () => ({ excerptOf: 'examples/simulation/src/main.ts' })),
  'docs/extend/protocol.md': [
    { excerptOf: 'test/simulator/src/subjects/replaced-parts.ts' },
    { excerptOf: 'examples/ring-paxos/src/ring-paxos.ts' },
    {
      before: [
        ...[CORE, FILE, ZMQ, REGISTER, TEST_PLACES, COUNTERS],
        namesIn('docs/extend/protocol.md', 'Consensus building blocks', '@synod/core/consensus'),
        namesIn('docs/extend/protocol.md', 'Building blocks of a variant', '@synod/core/multi-paxos'),
        OTHERS.replace(' counters)', " counters, group('config', atomicRegister<{ motd: string }>()))"),
      ].join('\n'),
      after: `const node = await startNode(
  { self: 'a', cluster: colocated(['a', 'b', 'c']) }, zmqTransport({ bind: peers.a, peers }), fileStorage({ directory: place.directory + '/a' }), counters, config);
await node.of(config).write({ motd: 'hello' }, { deadline: 60_000 });
await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });
export const observed = [await node.of(config).read(), await node.of(counters).query('total')];
${STOP}`,
      expected: [{ motd: 'hello' }, 2],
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
      after: 'export const observed = accounts.name;',
      expected: 'accounts',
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
        "export const observed = String(error).includes('their order matters');",
        'await node.stop();',
      ].join('\n'),
      expected: true,
    },
  ],
  'packages/fast-paxos/README.md': [
    {
      before: ["import { group, state } from '@synod/core';", COUNTER].join('\n'),
      after: 'export const observed = counters.name;',
      expected: 'counters',
    },
    {
      before: `import { colocated, group, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
${COUNTER}`,
      after: `const storage = new MemoryStorage();
export const observed: number[] = [];
for (const definition of [group('counters', multiPaxos(), counter), counters]) {
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(storage), definition);
  observed.push(await node.of(definition).submit({ add: 2 }, { deadline: 60_000 }));
  await node.stop();
}`,
      expected: [2, 4],
    },
    // `fast-paxos/log/default-fast-mode.slow.test.ts` runs such a policy.
    { after: 'export const observed = typeof closedForMaintenance.load;', expected: 'function' },
    { excerptOf: 'test/simulator/src/subjects/replaced-fast-parts.ts' },
    {
      // `fast-paxos/log/plug-ins.test.ts` runs such a rule in a collision.
      before: "import { recovery } from '@synod/fast-paxos';",
      after: "export const observed = [typeof cancellationsFirst.load, isCancellation(['cancel', 7])];",
      expected: ['function', true],
    },
  ],
  'packages/speculative-paxos/README.md': [
    {
      before: ["import { group, state } from '@synod/core';", COUNTER].join('\n'),
      after: 'export const observed = counters.name;',
      expected: 'counters',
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
        'export const observed = nodes.some((node) => Number(world.host(node).node?.status().groups.accounts?.takenBack) > 0);',
      ].join('\n'),
      expected: true,
    },
  ],
};
