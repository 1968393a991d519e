import type { Program } from '../program.js';
import { COUNTER, TEST_PLACES } from '../snippets.js';

export const TUTORIALS_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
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
  'examples/quickstart/README.md': [{ file: 'examples/quickstart/src/main.ts' }],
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
  'examples/fast-paxos/README.md': [{ excerptOf: 'examples/fast-paxos/src/far-away.ts' }],
};
