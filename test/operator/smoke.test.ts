import { expect, test } from 'vitest';
import { called } from './command.js';
import { threeNodes } from './nodes.js';

test('the admin servers of three nodes serve health checks and metrics, and synod status reads them', async () => {
  const { url, at } = await threeNodes();
  expect((await fetch(`${url('a')}/livez`)).status).toBe(200);
  expect(await (await fetch(`${url('a')}/metrics`)).text()).toContain('synod_commands_total{group="counters",outcome="done"} 1');
  const { nodes } = JSON.parse((await called('status', '--json', '--at', at())).out);
  expect(nodes).toMatchObject(['a', 'b', 'c'].map((name) => ({ name, status: { state: 'running' } })));
});
