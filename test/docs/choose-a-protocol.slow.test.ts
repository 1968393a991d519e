import { expect, test, vi } from 'vitest';
import { protocolTable } from '../simulator/src/protocol-costs.js';
import { productTable } from '../simulator/src/regions/product-delays.js';
import { latencyTable, trafficTable } from '../simulator/src/regions/regional-costs.js';
import { textOf } from './blocks.js';

const PAGE = 'docs/apps/choose-a-protocol.md';

test.each([
  ['protocols', protocolTable],
  ['regions', latencyTable],
  ['traffic', trafficTable],
  ['products', productTable],
])('the documented table of %s matches its command', async (_, table) => {
  const rows = await Array.fromAsync<string>(table());
  const documented = textOf(PAGE)
    .split('\n\n')
    .find((block) => block.startsWith(`${rows[0]}`));
  expect(documented).toBe(rows.join('\n'));
});

test('the documented output of the comparison between regions matches its program', async () => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  await import('../../examples/fast-paxos-plugin/src/regions.js');
  expect(textOf(PAGE)).toContain(`\n${log.mock.calls.join('\n')}\n`);
  expect(log).toHaveBeenCalledTimes(3);
});
