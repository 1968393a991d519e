import { createReadStream } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { installServer } from '../support/apt-get.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
export const site = join(root, 'packages/playground/site');
/** Most hosts have it in a folder of its own. */
const PATH = '/some/folder/';
const TYPES: Readonly<Record<string, string>> = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css' };

/** That of `SYNOD_BROWSER`, or one on PATH. */
const findBrowser = (): string | undefined =>
  process.env.SYNOD_BROWSER ?? ['chromium', 'chromium-browser', 'google-chrome'].map(findProgram).find((path) => path !== undefined);

const browserPath = (): string => {
  if (findBrowser() === undefined) installServer('chromium');
  const path = findBrowser();
  if (path === undefined)
    throw new Error('there is no browser: install chromium, or name one that is like it in the environment variable SYNOD_BROWSER');
  return path;
};

/** A history goes on with the frames of its page, and a busy machine draws few: only what hangs comes to that. */
const LONG_DEADLINE = 180_000;

/** A new page, until the test ends. `problems`: what it complained of. */
export const visit = async (page: Page, url: string): Promise<{ page: Page; problems: string[] }> => {
  onTestFinished(() => page.close());
  page.setDefaultTimeout(LONG_DEADLINE);
  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(error.message));
  await page.goto(url);
  return { page, problems };
};

export const startBrowser = (): Promise<Browser> =>
  chromium.launch({ executablePath: browserPath(), args: process.getuid?.() === 0 ? ['--no-sandbox'] : [] });

/** Serves the page, and starts a browser, for all tests of a file. Returns what opens the page. */
export const playground = () => {
  let browser: Browser;
  let url: string;
  const server = createServer(({ url: path = '/' }, response) => {
    const file = path === PATH ? 'index.html' : path.slice(PATH.length);
    response.setHeader('content-type', TYPES[extname(file)] ?? 'application/octet-stream');
    createReadStream(path.startsWith(PATH) ? join(site, file) : '')
      .on('error', () => response.writeHead(404).end())
      .pipe(response);
  });
  beforeAll(async () => {
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${PATH}`;
    browser = await startBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    server.close();
  });
  /** `link`: what comes after the address of the page, or another address. */
  return async (link = '#decision', options: Parameters<Browser['newPage']>[0] = {}) =>
    visit(await browser.newPage({ viewport: { width: 1400, height: 950 }, ...options }), URL.canParse(link) ? link : url + link);
};
