import { blocksOf, withPackagesOfClone } from '../blocks.js';
import type { Program } from '../program.js';

const PAGE = 'docs/apps/bulk-work.md';
const LEDGER = withPackagesOfClone(blocksOf(PAGE)[0]?.code ?? '');
const NODE = `import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), ledger);`;

export const BULK_WORK_PROGRAMS: Readonly<Record<string, readonly Program[]>> = {
  [PAGE]: [
    {
      after: `${NODE}
for (const id of ['x:1', 'x:2', 'x:1']) await node.of(ledger).credit({ id, account: 'ada', amount: 7 }, { deadline: 60_000 });
export const observed = await node.of(ledger).balanceOf('ada');
await node.stop();`,
      expected: 14,
    },
    {
      // Row 30 runs but loses its reply, and row 150 ends the first import.
      before: `${LEDGER}
${NODE}
import { NEVER } from 'rxjs';
import { UnknownOutcomeError } from '@synod/core';
const rows = Array.from({ length: 250 }, (_, i) => ({ id: String(i), account: 'ada', amount: 3 }));
const faults = new Map<string, Error>([['30', new UnknownOutcomeError('no reply', () => NEVER)]]);
const calls = { pending: 0, maxPending: 0 };
const printed: string[] = [];
const unreliable = {
  credit: async (row: Credit, options: { deadline: number }) => {
    calls.maxPending = Math.max(calls.maxPending, ++calls.pending);
    await node.of(ledger).credit(row, options).finally(() => calls.pending--);
    const fault = faults.get(row.id);
    if (faults.delete(row.id)) throw fault;
  },
};`,
      replace: {
        'node.of(ledger)': 'unreliable',
        'console.log': 'printed.push',
        'await importRows(rows);': `await importRows(rows.slice(0, 100));
const { maxPending } = calls;
faults.set('150', new Error('crashed'));
const stopped = await importRows(rows).catch(({ message }) => message);
printed.length = 0;
const resumed = await importRows(rows);`,
      },
      after: `export const observed = [maxPending, stopped, resumed, printed, await node.of(ledger).balanceOf('ada')];
await node.stop();`,
      expected: [16, 'crashed', 250, ['100 rows', '200 rows'], 750],
    },
  ],
};
