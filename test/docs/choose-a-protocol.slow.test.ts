import { expect, test } from 'vitest';
import { COMPARED, costsOf } from '../simulator/src/protocol-costs.js';
import { trafficTable } from '../simulator/src/regions/regional-costs.js';
import { textOf } from './blocks.js';

const rounded = (value: number): string => String(Number(value.toFixed(1)));

test('the documented figures for three nodes match the measurements', () => {
  const rows = COMPARED.map((protocol) => {
    const { best, others, contended, frames, syncs, outage } = costsOf(protocol, 3);
    const figures = [best, others, contended, frames, syncs].map(rounded).join(' | ');
    return `| \`${protocol}\` | ${figures} | ${outage.toFixed(0)} ms |`;
  });
  expect(textOf('docs/apps/choose-a-protocol.md')).toContain(rows.join('\n'));
});

test('the documented traffic of Fast Paxos matches the measurements', () => {
  expect(textOf('docs/apps/choose-a-protocol.md')).toContain([...trafficTable()].join('\n'));
});
