import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { playground, site } from './page.js';

const open = playground();

const machine = (page: Page, id: string) => page.getByRole('button', { name: new RegExp(`^node ${id}:`) });

test('the first page moves at once; without a majority its machines wait, and without the rule they disagree', async () => {
  const { page, problems } = await open('');
  await page.locator('.mark .shape').first().waitFor();
  await page.getByText(/They agree on (tea|coffee)\./).waitFor();
  for (const id of ['a', 'b']) await machine(page, id).click();
  await page.getByRole('button', { name: 'propose two values at once' }).click();
  await page.getByText('They wait. No quorum: a and b are down.').waitFor();
  await page.getByRole('button', { name: 'link between a and c' }).press('Enter');
  await page.getByRole('button', { name: 'link between a and c; from a to c ✂ cut' }).waitFor();
  for (const id of ['a', 'b']) await machine(page, id).click();
  await page.getByText('They agree on').waitFor();
  await page.getByLabel('A proposal needs promises from a majority').uncheck();
  await page.getByText('They disagree:').waitFor();
  await page.getByText('These quorums do not overlap.').waitFor();
  expect(await page.locator('.cell.clash').count()).toBe(2);
  await page.getByLabel('A proposal needs promises from a majority').check();
  await page.getByText('They agree on').waitFor();
  expect(problems).toEqual([]);
});

test('a machine stays in the picture, and keeps the focus, while the history in which it has no power is worked out', async () => {
  const { page, problems } = await open('');
  await machine(page, 'a').press('Enter');
  await page.getByRole('button', { name: 'node a: down' }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: /^node a:(?! down)/ }).waitFor();
  expect(problems).toEqual([]);
});

test('the next caption shows whether an answer was right, and some answers are given on the diagram', async () => {
  const { page, problems } = await open('#promise');
  await page.getByRole('button', { name: 'yes', exact: true }).click();
  await page.getByText('✗ “yes” was wrong.').waitFor();
  await machine(page, 'b').click();
  await page.getByText('✓ “node b” was right.').waitFor();
  await page.getByText('b is in both.').waitFor();
  expect(await page.locator('.majority').count()).toBe(2);
  expect(problems).toEqual([]);
});

test('a change during a lesson takes effect at once, and the user can return to the same step', async () => {
  const { page, problems } = await open('#leader-dies');
  await page.getByText('1/5').waitFor();
  const time = (): Promise<number> => page.locator('.time input').inputValue().then(Number);
  const before = await time();
  await page.getByRole('button', { name: 'link between a and b' }).click();
  await page.getByRole('group', { name: 'both directions' }).getByLabel('cut').check();
  await page.getByText('You changed the scenario: the link between a and b is cut.').waitFor();
  await expect.poll(time).toBeGreaterThan(before);
  await page.getByRole('button', { name: 'back to the lesson' }).click();
  await page.getByText('1/5').waitFor();
  expect(await time()).toBe(before);
  expect(problems).toEqual([]);
});

test('a shared link replays a violation, and has a link preview', async () => {
  const { page } = await open('#break-quorum');
  for (const id of ['a', 'c']) {
    await machine(page, id).click();
    await page.getByRole('button', { name: 'propose', exact: true }).click();
  }
  const address = await page.getByRole('link', { name: 'share how you broke it' }).evaluate((link) => (link as HTMLAnchorElement).href);
  const other = await open(address);
  await other.page.getByText('Two values are chosen:').waitFor();
  await other.page.getByRole('link', { name: 'Synod playground' }).click();
  await other.page.getByRole('heading', { name: 'Make these machines disagree.' }).waitFor();
  expect(other.problems).toEqual([]);
  const preview = readFileSync(join(site, 'broken.html'), 'utf8');
  expect(preview).toContain('property="og:title" content="I broke Paxos: two values are chosen"');
  expect(preview).toContain('broken.png');
});
