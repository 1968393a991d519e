import type { Program } from '../program.js';
import { COUNTERS } from '../snippets.js';

export const REFERENCE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/reference/metrics.md': [
    {
      before: [
        "import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';",
        COUNTERS,
        'export const observed: string[] = [];',
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
      ].join('\n'),
      replace: { 'console.log': 'observed.push' },
      after: 'await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });\nawait node.stop();',
      expected: ['a leads counters'],
    },
  ],
};
