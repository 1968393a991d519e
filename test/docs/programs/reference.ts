import type { Program } from '../program.js';

export const REFERENCE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/reference/options.md': [
    {
      before: "import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';",
      after: [
        "const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);",
        'export const observed = await node.of(counters).add(2);',
        'await node.stop();',
      ].join('\n'),
      expected: 2,
    },
  ],
};
