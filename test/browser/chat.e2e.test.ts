import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startExample } from '../examples/run-example.js';
import { startBrowser, visit } from './page.js';

const NODES = ['a', 'b', 'c'];

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser?.close());

const startChat = async () => {
  const example = startExample('chat');
  const lineOf = (id: string): RegExp => new RegExp(`node ${id} +(http:\\S+) +PID (\\d+)\n`);
  await Promise.all(NODES.map((id) => example.prints(lineOf(id))));
  const printed = (id: string) => lineOf(id).exec(example.output)!;
  const open = async (id: string) => {
    const opened = await visit(await browser.newPage(), printed(id)[1]!);
    await opened.page.getByText(`Connected to node ${id}`).waitFor();
    return opened;
  };
  return { example, open, pidOf: (id: string): number => Number(printed(id)[2]) };
};

const ask = async (page: Page, text: string): Promise<void> => {
  await page.getByLabel('Question').fill(text);
  await page.getByRole('button', { name: 'Send' }).click();
};

const bubbles = (page: Page): Promise<string[]> => page.locator('#log > p').allTextContents();
const answerEnds = (page: Page, outcome: string): Promise<void> => page.locator(`.answer[data-outcome="${outcome}"]`).waitFor();
const countTo = (limit: number): string => Array.from({ length: limit }, (_, i) => i + 1).join(' ');

test('pages on different nodes end with the same conversation after the node that generates an answer is killed', async () => {
  const { example, open, pidOf } = await startChat();
  // Any node may run the task, so each node gets a page.
  const visits = await Promise.all(NODES.map(open));
  const { page: first } = visits[0]!;
  await ask(first, 'Count to 100');
  const author = await first.locator('.answer', { hasText: '1 2 3' }).getAttribute('data-author');
  const victim = /node (\w)/.exec(author!)![1]!;
  process.kill(pidOf(victim), 'SIGKILL');
  const offset = example.output.length;

  for (const { page, problems } of visits) {
    await answerEnds(page, 'complete');
    expect(await bubbles(page)).toEqual(['Count to 100', countTo(100)]);
    expect(await page.locator('.answer').getAttribute('data-author')).toMatch(/attempt \d+$/);
    expect(problems).toEqual([]);
  }
  expect(await visits[NODES.indexOf(victim)]!.page.getByRole('status').textContent()).toMatch(
    new RegExp(`^Connected to node [^${victim}]`),
  );
  await example.prints(new RegExp(`node ${victim} +http`), offset);
});

test('an answer stops and a conversation clears on all pages, markup stays text, and Ctrl-C ends all nodes', async () => {
  const { example, open, pidOf } = await startChat();
  const [a, b] = await Promise.all([open('a'), open('b')]);
  const markup = '<img src="x"><b>Count to 999</b>';
  await ask(a.page, markup);
  await b.page.locator('.answer', { hasText: '1 2 3' }).waitFor();
  await b.page.getByRole('button', { name: 'Stop' }).click();
  await answerEnds(a.page, 'stopped');
  const [, stopped] = await bubbles(a.page);
  expect(stopped).toBe(countTo(999).slice(0, stopped!.length));

  await ask(a.page, ' ');
  await a.page.getByText('A question has 1 to 2000 characters.').waitFor();
  // A chunk of the stopped task would appear in this answer.
  await ask(a.page, 'Count to 5');
  for (const { page } of [a, b]) {
    await answerEnds(page, 'complete');
    expect(await bubbles(page)).toEqual([markup, stopped, 'Count to 5', countTo(5)]);
  }

  await b.page.getByRole('button', { name: 'Clear' }).click();
  await a.page.getByText('Count to 5').waitFor({ state: 'detached' });
  await ask(a.page, 'Count to 999');
  for (const { page, problems } of [a, b]) {
    await page.getByText('Count to 5').waitFor({ state: 'detached' });
    await page.locator('.answer', { hasText: '1 2 3' }).waitFor();
    expect(await bubbles(page)).toEqual(['Count to 999', expect.stringMatching(/^1 2 3/)]);
    expect(problems).toEqual([]);
  }

  expect(await example.kill('SIGINT'), example.output).toBe(0);
  for (const id of NODES) expect(() => process.kill(pidOf(id), 0)).toThrow('ESRCH');
});
