import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import { recorder } from '@synod/operator';
import { LESSONS } from '@synod/playground/lessons';
import type { Page } from 'playwright-core';
import { filter, firstValueFrom } from 'rxjs';
import { afterAll, expect, test } from 'vitest';
import { called } from '../operator/command.js';
import { threeNodes } from '../operator/nodes.js';
import { playground } from './page.js';
import { expectToFit, SIZES } from './sizes.js';

const open = playground();
const directory = mkdtempSync(join(tmpdir(), 'synod-recording-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/**
 * A history in which an acceptor reports a vote that it has not persisted. `npm run simulate -- --mutant vote-not-persisted` finds one too, but
 * its result depends on how much time it has for shrinking.
 */
const FAILED = {
  ...{ protocol: 'multi-paxos', nodes: 3, mutant: 'vote-not-persisted', seed: 20, duration: 1816, clients: 1, network: 'calm' },
  plan: [{ number: 4, fault: 'old copy', at: 1664.002, lasts: 1445.952 }],
};

/** Returns the recording that the simulator saves for that history. */
const record = (): Buffer => {
  const program = fileURLToPath(new URL('../simulator/dist/main.js', import.meta.url));
  const schedule = join(directory, 'schedule.json');
  writeFileSync(schedule, JSON.stringify(FAILED));
  const { stderr } = spawnSync(process.execPath, [program, '--replay', schedule, '--json', '--out', directory], { encoding: 'utf8' });
  return readFileSync(/drop (\S+) on the page/.exec(stderr)?.[1] as string);
};

let made: Buffer | undefined;
const recorded = (): Buffer => (made ??= record());

/** Drags a file onto the page. */
const drop = async (page: Page, name: string, bytes: Buffer): Promise<void> => {
  const carried = await page.evaluateHandle(
    ([file, content]) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([Uint8Array.from(atob(content), (letter) => letter.charCodeAt(0))], file));
      return transfer;
    },
    [name, bytes.toString('base64')] as const,
  );
  // The page adds its listeners after the first paint. Like a browser, repeat `dragover` and drop only once the page cancels it.
  await page.waitForFunction(
    (dataTransfer) => !document.body.dispatchEvent(new DragEvent('dragover', { dataTransfer, bubbles: true, cancelable: true })),
    carried,
  );
  await page.dispatchEvent('header', 'drop', { dataTransfer: carried });
};

test('dropping the recording of a failed simulation on the page shows the violation', async () => {
  const { page, problems } = await open();
  await drop(page, 'playground.json.gz', recorded());
  await page.getByText(/^DurableReply does not hold: \w reported a vote in slot/).waitFor();
  await page.getByText('Invariant: An acceptor writes its promises and votes to disk').waitFor();
  // The recording opens shortly before the vote is lost.
  expect(await page.locator('.node.about').textContent()).not.toContain('✗');
  await page.getByRole('button', { name: 'to the end' }).click();
  expect(await page.locator('.node.about').textContent()).toContain('✗');
  // The other nodes still have the chosen value.
  await page.getByText(/^the votes of \w and \w chose client-/).waitFor();
  await page
    .getByRole('button', { name: /✗ its vote in slot \d+ was not on its disk/ })
    .first()
    .waitFor();
  expect(await page.getByRole('button', { name: 'one step' }).isDisabled()).toBe(true);
  await page
    .getByRole('button', { name: /BOOT \(incarnation 1\)/ })
    .first()
    .click();
  expect(await page.locator('.node.about').textContent()).toContain('no promise yet');
  const next = async (): Promise<string> => {
    await page.keyboard.press('ArrowRight');
    return (await page.locator('.node').allTextContents()).join();
  };
  await expect.poll(next).toContain('prepares');
  // The details show the state that does not fit on the card.
  await page.getByRole('button', { name: /^node a:/ }).press('Enter');
  await page.getByRole('region', { name: 'details of node a' }).waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('region', { name: 'details of node a' }).waitFor({ state: 'detached' });
  await drop(page, 'notes.txt', Buffer.from('tea, milk'));
  await page.getByText('notes.txt: This file is not a recording.').waitFor();
  await page.goBack();
  await page.getByText(LESSONS[0]?.captions[0]?.text as string).waitFor();
  await page.goForward();
  await page.getByText(/^DurableReply does not hold/).waitFor();
  await page.getByRole('link', { name: 'to the lessons' }).click();
  await page.getByText(LESSONS[0]?.captions[0]?.text as string).waitFor();
  expect(problems).toEqual([]);
});

test.each(SIZES)('on %s a recording can be viewed with only the keyboard, respects reduced motion, and fits', async (_, viewport) => {
  const { page, problems } = await open('#recording', { viewport, reducedMotion: 'reduce' });
  await page.getByText('Drop a recording on this page').waitFor();
  await drop(page, 'playground.json.gz', recorded());
  const node = page.getByRole('button', { name: /^node a:/ });
  await node.focus();
  await node.press('Enter');
  // The focus moves into the popover, and back.
  const focus = () => page.evaluate(() => document.activeElement?.getAttribute('aria-label'));
  await expect.poll(focus).toBe('close');
  await page.keyboard.press('Escape');
  await expect.poll(focus).toMatch(/^node a:/);
  const time = (): Promise<string> => page.locator('.time input').inputValue();
  const before = await time();
  await page.keyboard.press('ArrowRight');
  const after = await time();
  expect(Number(after)).toBeGreaterThan(Number(before));
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  expect(await time()).toBe(after);
  await expectToFit(page);
  expect(problems).toEqual([]);
});

test('traces of real nodes show the leader and the reported outages', async () => {
  const cluster = await threeNodes({}, { besides: () => [recorder()] });
  const leader = cluster.leader();
  const others = ['a', 'b', 'c'].filter((node) => node !== leader);
  await Promise.all(others.map((node) => cluster.node(node).stop()));
  // Without a quorum, the node reports that it is unavailable.
  await firstValueFrom(cluster.node(leader).events$.pipe(filter(({ event }) => event === 'unavailable')));
  const to = join(directory, 'traces');
  expect((await called('record', to, '--at', cluster.at(leader))).exit).toBe(0);
  const { page, problems } = await open();
  await drop(page, 'now.trace.gz', readFileSync(join(to, 'now.trace.gz')));
  await page.getByText('These traces show no invariant violation.').waitFor();
  await page.getByText(/reported that it has been unavailable for at least 3 s: no node leads/).waitFor();
  await page.getByText(`There is no trace of ${others.join(' and ')}.`).waitFor();
  expect(await page.locator('.node').count()).toBe(3);
  await page
    .getByRole('button', { name: /leader leads with/ })
    .first()
    .click();
  expect((await page.locator('.node').allTextContents()).join()).toMatch(new RegExp(`as of [\\d:.]+leads, \\d+\\.${leader}`));
  // The panel of the top node reaches into the caption, which must not cover its close button.
  await page.getByRole('button', { name: /^node a:/ }).click();
  await page.getByRole('button', { name: 'close', exact: true }).click();
  const ofPlugIn = gunzipSync(readFileSync(join(to, 'now.trace.gz')))
    .toString()
    .replaceAll('multi-paxos', 'plug-in');
  await drop(page, 'plug-in.trace.gz', gzipSync(ofPlugIn));
  await page.getByText('This page checks no invariants of plug-in.').waitFor();
  expect(await page.getByText('no invariant violation').count()).toBe(0);
  expect(problems).toEqual([]);
});
