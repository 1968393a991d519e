import type { Program } from './program.js';

const START = `const options = { self: 'a', cluster: colocated(['a']) };
const transport = memoryTransport(new MemoryNetwork());`;

export const DEPENDENCY_INJECTION_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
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
