import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { playground, site } from './page.js';

const open = playground();

test('it works when it is opened as a file', async () => {
  const { page, problems } = await open(`${pathToFileURL(join(site, 'index.html'))}#decision`);
  await page.getByRole('button', { name: 'continue' }).click();
  await page.getByText('2/5').waitFor();
  await page.getByLabel('lesson').selectOption({ label: 'ignore promises' });
  await page.getByText('The shortest counterexample has 8 steps.').waitFor();
  expect(problems).toEqual([]);
});

test('a visitor runs the quickstart in the page, edits it, and starts the first lesson', async () => {
  const { page, problems } = await open('');
  const written = page.getByRole('region', { name: 'example program' }).getByRole('status');
  await page.getByRole('button', { name: 'run' }).click();
  await page.getByRole('button', { name: 'run' }).waitFor();
  expect(await written.textContent()).toBe('a adds 2: 2\nb adds 3: 5\nc reads : 5');
  await page.getByLabel('client code').fill("console.log(await c.of(counters).add(40)); throw new Error('enough');");
  await page.getByRole('button', { name: 'run' }).click();
  await page.getByRole('button', { name: 'run' }).waitFor();
  expect(await written.textContent()).toBe('40\nError: enough');
  await page.getByRole('link', { name: 'learn how it works' }).click();
  await page.getByRole('button', { name: /^node a:/ }).waitFor();
  expect(problems).toEqual([]);
});

test('a lesson needs less than 350 kB with any protocol, and the page has link preview tags', () => {
  const sizeOf = (name: string): number => gzipSync(readFileSync(join(site, name))).length;
  const common = ['index.html', 'page.css', 'page.js'].reduce((sum, name) => sum + sizeOf(name), 0);
  const protocols = readdirSync(site).filter((name) => name.startsWith('nodes-'));
  expect(protocols.length).toBeGreaterThan(5);
  expect(protocols.filter((name) => common + sizeOf(name) >= 350_000)).toEqual([]);
  const page = readFileSync(join(site, 'index.html'), 'utf8');
  for (const name of ['og:title', 'og:description', 'og:image']) expect(page).toMatch(new RegExp(`property="${name}" content="[^"%]+"`));
});
