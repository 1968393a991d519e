import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { COMPARED, costsOf } from '../simulator/src/protocol-costs.js';

const page = readFileSync(new URL('../../docs/benchmarks.md', import.meta.url), 'utf8');

const rounded = (value: number): string => String(Number(value.toFixed(1)));

test.each([3, 5])('the documented figures for %i nodes match the measurements', (nodes) => {
  const rows = COMPARED.map((protocol) => {
    const { best, others, contended, frames, syncs, outage } = costsOf(protocol, nodes);
    const figures = [best, others, contended, frames, syncs].map(rounded).join(' | ');
    return `| ${nodes} | \`${protocol}\` | ${figures} | ${outage.toFixed(0)} ms |`;
  });
  expect(page.split('\n').filter((line) => line.startsWith(`| ${nodes} | \``))).toEqual(rows);
});

test('over a NATS server both protocols are measured, and the programs end', async () => {
  const program = fileURLToPath(new URL('../simulator/dist/compare.js', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program, '--nats', '--seconds', '0.3']);
  const [table = '', legend] = stdout.trim().split('\n\n');
  const rows = table.split('\n').slice(1);
  expect(legend).toContain('taken back');
  expect(rows.map((row) => row.trim().split(/ +/).slice(0, 2))).toEqual([
    ['3', 'speculativePaxos'],
    ['3', 'multiPaxos'],
  ]);
  expect(stdout).not.toContain('NaN');
});
