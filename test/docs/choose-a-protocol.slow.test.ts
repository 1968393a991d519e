import { expect, test } from 'vitest';
import { COMPARED, costsOf } from '../simulator/src/protocol-costs.js';
import { byTier } from '../support/tier.js';
import { textOf } from './blocks.js';

const page = textOf('docs/benchmarks.md');

const rounded = (value: number): string => String(Number(value.toFixed(1)));

test.each(byTier([3], [3, 5]))('the documented figures for %i nodes match the measurements', (nodes) => {
  const rows = COMPARED.map((protocol) => {
    const { best, others, contended, frames, syncs, outage } = costsOf(protocol, nodes);
    const figures = [best, others, contended, frames, syncs].map(rounded).join(' | ');
    return `| ${nodes} | \`${protocol}\` | ${figures} | ${outage.toFixed(0)} ms |`;
  });
  expect(page.split('\n').filter((line) => line.startsWith(`| ${nodes} | \``))).toEqual(rows);
});
