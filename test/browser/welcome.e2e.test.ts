/** The playground's start page, its questions and shared links, and its static files. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { playground, SLOW_POLL } from './page.js';
import { builtPlayground } from './site.js';

const site = await builtPlayground();
const open = playground();

const node = (page: Page, id: string) => page.getByRole('button', { name: new RegExp(`^node ${id}:`) });

/** Holds back the page's requests to its worker. Returns a handle of the function that sends them. */
const holdWorker = (page: Page) =>
  page.evaluateHandle(() => {
    const { postMessage } = Worker.prototype;
    const held: (() => void)[] = [];
    Worker.prototype.postMessage = function (request: unknown) {
      held.push(() => this.postMessage(request));
    };
    return () => {
      Worker.prototype.postMessage = postMessage;
      for (const send of held) send();
    };
  });

test('the start page plays at once; its nodes wait without a majority, and disagree without the quorum rule', async () => {
  const { page, problems } = await open('');
  await page.locator('.mark .shape').first().waitFor();
  await page.getByText(/They agree on (tea|coffee)\./).waitFor();
  for (const id of ['a', 'b']) await node(page, id).click();
  await page.getByRole('button', { name: 'propose two values at once' }).click();
  await page.getByText('They wait. No quorum: a and b are down.').waitFor();
  await page.getByRole('button', { name: 'link between a and c' }).press('Enter');
  await page.getByRole('button', { name: 'link between a and c; from a to c ✂ cut' }).waitFor();
  for (const id of ['a', 'b']) await node(page, id).click();
  await page.getByText('They agree on').waitFor();
  await page.getByLabel('A proposal needs promises from a majority').uncheck();
  await page.getByText('They disagree:').waitFor();
  await page.getByText('No node is in both.').waitFor();
  expect(await page.locator('.cell.clash').count()).toBe(2);
  await page.getByLabel('A proposal needs promises from a majority').check();
  await page.getByText('They agree on').waitFor();
  expect(problems).toEqual([]);
});

test('a node stays in the diagram, and keeps the focus, while the simulation is recomputed with its crash, which the history keeps', async () => {
  const { page, problems } = await open('');
  await node(page, 'a').press('Enter');
  await page.getByRole('button', { name: 'node a: down' }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: /^node a:(?! down)/ }).waitFor();
  await node(page, 'b').click();
  await page.getByRole('link', { name: 'learn how it works' }).click();
  await page.getByText('1/5').waitFor();
  await page.goBack();
  await page.getByRole('button', { name: 'node b: down' }).waitFor();
  expect(problems).toEqual([]);
});

test('the score keeps an agreement if a new round starts while the simulation is recomputed with a crash', async () => {
  const { page, problems } = await open('');
  await page.getByText('They agree on').waitFor();
  const releaseWorker = await holdWorker(page);
  const agreed = async () => Number(await page.locator('.score b').first().textContent());
  await node(page, 'a').press('Enter');
  await node(page, 'b').press('Enter');
  const before = await agreed();
  await page.getByRole('button', { name: 'propose two values at once' }).click();
  await releaseWorker.evaluate((release) => release());
  await page.getByText('They wait.').waitFor();
  expect(before).toBeGreaterThan(0);
  expect(await agreed()).toBe(before);
  expect(problems).toEqual([]);
});

test('the caption announces a new round only when the picture shows it', async () => {
  const { page, problems } = await open('');
  await node(page, 'a').waitFor();
  await page.getByRole('button', { name: 'pause' }).click();
  await page.getByRole('button', { name: 'play', exact: true }).waitFor();
  const releaseWorker = await holdWorker(page);
  const caption = () => page.locator('.outcome').textContent();
  const before = await caption();
  await page.getByRole('button', { name: 'propose two values at once' }).click();
  await page.getByRole('button', { name: 'pause' }).waitFor();
  expect(await caption()).toBe(before);
  await releaseWorker.evaluate((release) => release());
  await expect.poll(caption, SLOW_POLL).not.toBe(before);
  expect(problems).toEqual([]);
});

test('the next caption shows whether an answer was right, and some answers are given on the diagram', async () => {
  const { page, problems } = await open('#promise');
  await page.getByRole('button', { name: 'yes', exact: true }).click();
  await page.getByText('✗ “yes” was wrong.').waitFor();
  await node(page, 'b').click();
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
    await node(page, id).click();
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

test('the playground works from a file: URL', async () => {
  const { page, problems } = await open(`${pathToFileURL(join(site, 'index.html'))}#decision`);
  await page.getByRole('button', { name: 'continue' }).click();
  await page.getByText('2/5').waitFor();
  await page.getByLabel('lesson').selectOption({ label: 'ignore promises' });
  await page.getByText('The search found a counterexample of 8 steps.').waitFor();
  expect(problems).toEqual([]);
});

test('a visitor runs the quickstart in the page, edits it, and starts the first lesson', async () => {
  const { page, problems } = await open('');
  const written = page.getByRole('region', { name: 'example program' }).getByRole('status');
  await page.getByRole('button', { name: 'run' }).click();
  await expect.poll(() => written.textContent(), SLOW_POLL).toBe('a adds 2: 2\nb adds 3: 5\nc reads : 5');
  await page.getByLabel('client code').fill("console.log(await c.of(counters).add(40)); throw new Error('enough');");
  await page.reload();
  await page.getByRole('button', { name: 'run' }).click();
  await expect.poll(() => written.textContent(), SLOW_POLL).toBe('40\nError: enough');
  await page.getByRole('button', { name: 'run' }).waitFor();
  await page.getByRole('link', { name: 'learn how it works' }).click();
  await page.getByRole('button', { name: /^node a:/ }).waitFor();
  expect(problems).toEqual([]);
});

test('a run of the example program that is stopped while its script loads ends', async () => {
  const { page, problems } = await open('');
  const loading = Promise.withResolvers<void>();
  await page.route('**/program.js', (route) => loading.promise.then(() => route.continue()));
  await page.evaluate(`{
    const { terminate } = Worker.prototype;
    Worker.prototype.terminate = function () {
      terminate.call(this);
      document.title = 'terminated';
    };
  }`);
  await page.getByLabel('client code').fill('await new Promise(() => {});');
  for (const name of ['run', 'stop']) await page.getByRole('button', { name }).click();
  loading.resolve();
  await expect.poll(() => page.title(), SLOW_POLL).toBe('terminated');
  expect(problems).toEqual([]);
});

test('a lesson needs less than 490 kB with any protocol, and the page has link preview tags', () => {
  const sizeOf = (name: string): number => gzipSync(readFileSync(join(site, name))).length;
  const common = ['index.html', 'page.css', 'page.js'].reduce((sum, name) => sum + sizeOf(name), 0);
  const protocols = readdirSync(site).filter((name) => name.startsWith('nodes-'));
  expect(protocols.length).toBeGreaterThan(5);
  expect(protocols.filter((name) => common + sizeOf(name) >= 490_000)).toEqual([]);
  const page = readFileSync(join(site, 'index.html'), 'utf8');
  for (const name of ['og:title', 'og:description', 'og:image']) expect(page).toMatch(new RegExp(`property="${name}" content="[^"%]+"`));
});
