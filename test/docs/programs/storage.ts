import type { Program } from '../program.js';
import { COUNTERS } from '../snippets.js';

export const STORAGE_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  'docs/extend/storage.md': [
    {
      before: `import { colocated, group, MemoryNetwork, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
import { postgresStorage } from '../../../examples/custom-storage/src/postgres-storage.js';
import { startPostgres } from '../../support/postgres-server.js';
${COUNTERS}
const [cluster, transport] = [colocated(['a']), memoryTransport(new MemoryNetwork())];
const { url, stop } = await startPostgres();`,
      after: `export const observed = await node.of(counters).submit({ add: 2 }, { deadline: 60_000 });
await node.stop();
await stop();`,
      expected: 2,
    },
  ],
};
