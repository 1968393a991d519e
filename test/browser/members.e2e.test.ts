import { expect, test } from 'vitest';
import { playground } from './page.js';

const open = playground();

test('a node is added, shown as no member yet, and takes part in the end', async () => {
  const { page, problems } = await open();
  await page.getByText('more', { exact: true }).click();
  await page.getByLabel('protocol').selectOption('multi-paxos');
  await page.getByRole('button', { name: 'add a node' }).click();
  await page.getByRole('button', { name: 'node d: joining' }).waitFor();
  await page.getByText('d joins').waitFor();
  await page.getByLabel('speed').fill('5');
  await page.getByRole('button', { name: 'node d: follows' }).waitFor();
  await page.getByRole('button', { name: /^node c:/ }).click();
  await page.getByRole('button', { name: 'remove', exact: true }).click();
  await expect.poll(() => page.getByRole('button', { name: /^node / }).count()).toBe(3);
  expect(problems).toEqual([]);
});
