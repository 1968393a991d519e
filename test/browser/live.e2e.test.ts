import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { threeNodes } from '../operator/nodes.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { built } from '../support/program.js';
import { SLOW_POLL, startBrowser, visit } from './page.js';
import { CRAMPED_SIZES, expectToFit, expectUsablePanel, PHONE, resize, SIZES } from './sizes.js';

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser?.close());

const node = (page: Page, id: string, state: RegExp) =>
  page.getByRole('button', { name: new RegExp(`^node ${id}: ${state.source}`) }).first();

/** Starts the store as `npm start` does, on free ports and with a temporary data directory. */
const startStore = async () => {
  const cluster = await ProcessCluster.open();
  const operators = await freePorts(3);
  const nodes = ['a', 'b', 'c'].map((id, i) => ({
    id,
    address: `tcp://127.0.0.1:${cluster.ports[i + 3]}`,
    redis: `127.0.0.1:${cluster.ports[i]}`,
    operator: `127.0.0.1:${operators[i]}`,
  }));
  const store = cluster.program(built('start.js'), '--config', cluster.write('live.json', { nodes }));
  await store.prints('Ctrl-C');
  const found = (pattern: RegExp): string => pattern.exec(store.output)?.[1] as string;
  const pidOf = (id: string): number => Number(found(new RegExp(`node ${id} .*PID (\\d+)`)));
  return {
    printed: found(/See it live, in a browser: (\S+)/),
    at: (id: string): string => found(new RegExp(`node ${id} .*operators on (http:\\S+),`)),
    redisPort: cluster.ports[0] as number,
    kill: (id: string): void => void process.kill(pidOf(id), 'SIGKILL'),
    suspend: (id: string): void => {
      process.kill(pidOf(id), 'SIGSTOP');
      // A suspended process would not notice that its parent has exited.
      onTestFinished(() => void process.kill(pidOf(id), 'SIGCONT'));
    },
    wake: (id: string): void => void process.kill(pidOf(id), 'SIGCONT'),
  };
};

const open = async (url: string, options: Parameters<Browser['newPage']>[0] = {}) => visit(await browser.newPage(options), url);

test('the page of a running store shows the leader, even after the leader that served the page is killed', async () => {
  const { printed, at, kill } = await startStore();
  const { page, problems } = await open(printed);
  // Any node may be the leader.
  const leads = await node(page, '\\w', /leads/).getAttribute('aria-label');
  const leader = leads?.charAt('node '.length) as string;
  const others = ['a', 'b', 'c'].filter((id) => id !== leader);

  await page.goto(at(leader));
  await node(page, leader, /(leads|follows)/).waitFor();
  kill(leader);
  await node(page, leader, /✗ no response/).waitFor();
  await node(page, `[${others.join('')}]`, /leads/).waitFor();
  await page.getByText(`Node ${leader} does not answer`).waitFor();
  expect(others.map(at)).toContain(new URL(page.url()).origin);
  expect(problems).toEqual([]);
});

/** Pauses the page right after it has parsed a message and read the clock. */
const PAUSE_IN_HANDLER = `{
  const [{ parse }, { now }] = [JSON, Date];
  JSON.parse = (text) => {
    JSON.parse = parse;
    Date.now = () => {
      Date.now = now;
      const time = now();
      debugger;
      return time;
    };
    return parse(text);
  };
}`;

test.each([
  ['between two statuses', 'setTimeout(() => { debugger; })'],
  ['while it handled a status', PAUSE_IN_HANDLER],
])('queued statuses are not shown as the present after the page was paused %s', async (_, expression) => {
  const { at, suspend } = await startStore();
  const { page } = await open(at('a'));
  await page.getByText('The cluster is healthy').waitFor();
  const debug = await page.context().newCDPSession(page);
  await debug.send('Debugger.enable');
  await Promise.all([new Promise((resolve) => debug.once('Debugger.paused', resolve)), debug.send('Runtime.evaluate', { expression })]);
  // The pause is the fault: statuses queue up in its first part, and become old in the second.
  await sleep(2_500);
  for (const id of ['a', 'b', 'c']) suspend(id);
  const suspendedAt = Date.now();
  await sleep(3_000);
  await debug.send('Debugger.resume');
  const earlierTimes = Array.from({ length: 600 }, (_, seconds) => new Date(suspendedAt - 1000 * seconds).toLocaleTimeString('en-GB'));
  expect(earlierTimes).toContain(/No data since ([\d:]{8})/.exec((await page.getByText('No data since').textContent()) ?? '')?.[1]);
});

test('the page of a suspended node fails over to another node, and shows the time of the last data once all are suspended', async () => {
  const { at, suspend, wake } = await startStore();
  const { page, problems } = await open(at('a'));
  await page.getByText('The cluster is healthy').waitFor();
  const titles: string[] = [];
  await page.exposeFunction('reportTitle', (title: string) => titles.push(title));
  await page.evaluate(`{
    const report = () => void reportTitle(document.title + document.querySelector('.verdict').textContent);
    new MutationObserver(report).observe(document.querySelector('title'), { childList: true });
    report();
  }`);
  suspend('a');
  await page.waitForURL((url) => url.origin !== at('a'));
  // The page withdraws its claim of health before it gives up on the connection.
  expect(titles).toContainEqual(expect.stringMatching(/^\? no new status .*\? No new status since \d/));
  await node(page, 'a', /✗ no response/).waitFor();

  for (const id of ['b', 'c']) suspend(id);
  await page.getByText(/No data since \d/).waitFor();
  expect(await page.title()).toMatch(/^✗ connection lost/);
  await page.getByText('This browser cannot reach it.').first().waitFor();
  expect(await page.getByRole('link').count()).toBe(0);
  // The list of past events may have these words too.
  expect((await page.locator('.verdict').allTextContents()).join()).not.toMatch(/The cluster is healthy|does not answer/);
  for (const id of ['a', 'b', 'c']) wake(id);
  await page.getByText('● live').waitFor();
  expect(problems).toEqual([]);
});

test('a rewind into a total outage shows that the page has no data from that time', async () => {
  const { at, suspend, wake } = await startStore();
  const { page, problems } = await open(at('a'));
  await page.getByText('The cluster is healthy').waitFor();
  const slider = page.locator('.time input');
  for (const id of ['a', 'b', 'c']) suspend(id);
  await page.getByText(/No data since \d/).waitFor();
  const lastDataAt = Number(await slider.getAttribute('max'));
  // Only the page's own node resumes, so that the page cannot move to another.
  wake('a');
  await page.getByText('● live').waitFor();
  await slider.fill(String(lastDataAt + 2_000));
  await page.getByText('the page received no data at that time').waitFor();
  for (const id of ['a', 'b', 'c']) await node(page, id, /no data/).waitFor();
  expect(await page.locator('.numbers').count()).toBe(0);
  expect(problems).toEqual([]);
});

test('the page counts the commands of pipelines and transactions, leaves the browser its keys, and reports an outage while it is hidden', async () => {
  const { at, kill, redisPort } = await startStore();
  const { page, problems } = await open(at('a'));
  await page.getByText('The cluster is healthy').waitFor();

  const socket = connect(redisPort, '127.0.0.1').resume();
  let sent = 0;
  const writing = setInterval(() => {
    socket.write(`${'SET key value\r\n'.repeat(497)}MULTI\r\n${'INCR count\r\n'.repeat(3)}EXEC\r\n`);
    sent += 500;
  }, 250);
  onTestFinished(() => {
    clearInterval(writing);
    socket.destroy();
  });
  const rate = page.locator('.numbers div', { hasText: 'commands per second' }).locator('dd');
  await expect.poll(async () => Number.parseInt(String(await rate.textContent()).replace(',', ''), 10), SLOW_POLL).toBeGreaterThan(200);
  clearInterval(writing);
  await expect.poll(async () => (await (await fetch(`${at('a')}/status`)).json()).lately.commands, SLOW_POLL).toEqual({ kv: sent });

  const taken = await page.evaluate(() =>
    [{ key: 'ArrowLeft', altKey: true }, { key: 'ArrowRight', metaKey: true }, { key: ' ' }].filter(
      (press) => !document.body.dispatchEvent(new KeyboardEvent('keydown', { ...press, bubbles: true, cancelable: true })),
    ),
  );
  expect(taken).toEqual([]);

  await page.evaluate(() => {
    Object.defineProperty(document, 'hidden', { value: true });
    document.dispatchEvent(new Event('visibilitychange'));
  });
  for (const id of ['b', 'c']) kill(id);
  await page.getByText('The cluster serves neither reads nor writes (no quorum), according to node a.').waitFor();
  const advice = page.getByText('If their disks are permanently lost');
  expect([await advice.count(), await advice.isVisible()]).toEqual([1, false]);
  await resize(page, PHONE);
  expect((await page.getByRole('button', { name: 'play' }).boundingBox())?.y).toBeLessThan(PHONE.height);
  kill('a');
  await expect.poll(() => page.title()).toMatch(/^✗ connection lost/);
  expect(await page.getByRole('link').count()).toBe(0);
  expect(problems).toEqual([]);
});

test.each([
  ['at once', 0],
  ['late, as on a busy machine', 1_000],
])('five of seven tabs are live, and two show why they are not, if the others answer %s', async (_, late) => {
  const { url } = await threeNodes();
  const context = await browser.newContext({ viewport: PHONE });
  onTestFinished(() => context.close());
  await context.addInitScript((ms: number) => {
    const post = BroadcastChannel.prototype.postMessage;
    BroadcastChannel.prototype.postMessage = function (message: unknown) {
      setTimeout(() => post.call(this, message), ms);
    };
  }, late);
  const pages: Page[] = [];
  const showing = async (text: string): Promise<number> =>
    (await Promise.all(pages.map((page) => page.getByText(text).count()))).filter((count) => count > 0).length;
  for (let opened = 1; opened <= 7; opened++) {
    pages.push((await visit(await context.newPage(), url('a'))).page);
    // On a busy machine any page may lose its connection for a moment, and another takes its place.
    await expect.poll(() => showing('● live'), SLOW_POLL).toBe(Math.min(opened, 5));
  }
  await expect.poll(() => showing('this browser already shows it in five other tabs'), SLOW_POLL).toBe(2);
});

test('on every screen, the user rewinds to a healthy state and returns to the present, and the page fits', async () => {
  const { url, node: of, leader } = await threeNodes();
  const served = ['a', 'b', 'c'].find((id) => id !== leader()) as string;
  const other = ['a', 'b', 'c'].find((id) => id !== leader() && id !== served) as string;
  const between = [served, other].sort().join(' and ');
  const { page, problems } = await open(url(served));
  await page.getByText('The cluster is healthy').waitFor();
  await of(other).stop();
  await node(page, other, /✗ no response/).waitFor();
  for (const [, viewport] of SIZES) {
    await resize(page, viewport);
    await page.locator('.time input').press('Home');
    await page.getByRole('region', { name: 'then' }).getByText('The cluster is healthy').waitFor();
    await page.getByRole('region', { name: 'now' }).getByText(`There is no status from ${other}.`).waitFor();
    await page.getByRole('button', { name: 'to the end' }).click();
    await node(page, other, /✗ no response/).waitFor();
    await page.getByText('● live').waitFor();
    await page.getByRole('button', { name: `link between ${between}` }).press('Enter');
    const details = page.getByRole('region', { name: `between ${between}` });
    await details.waitFor();
    await expectToFit(page);
    await page.getByRole('button', { name: 'close' }).click();
    await details.waitFor({ state: 'detached' });
  }
  for (const viewport of CRAMPED_SIZES) {
    await resize(page, viewport);
    await expectUsablePanel(page, node(page, served, /\w/));
    await expectToFit(page);
  }
  // The first button disappears when it is pressed, and the second is disabled.
  for (const [name, container] of [
    ['back to the present', '.guide'],
    ['to the end', '.controls'],
  ] as const) {
    await page.locator('.time input').press('Home');
    await page.getByRole('button', { name }).press('Enter');
    await page.locator(`${container}:focus`).waitFor();
  }
  expect(problems).toEqual([]);
});
