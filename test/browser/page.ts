import { createReadStream } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { installServer } from '../support/apt-get.js';
import { builtPlayground } from './site.js';

/** Most hosts serve the playground from a subfolder. */
const PATH = '/some/folder/';
const TYPES: Readonly<Record<string, string>> = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css' };

/** The headless shell comes first, because it opens a page in a fraction of the CPU time. */
const BROWSERS = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];

/** Returns the browser that `SYNOD_BROWSER` names, or one on PATH. */
const findBrowser = (): string | undefined => process.env.SYNOD_BROWSER ?? BROWSERS.map(findProgram).find((path) => path !== undefined);

const browserPath = (): string => {
  if (findBrowser() === undefined) installServer('chromium-headless-shell');
  const path = findBrowser();
  if (path === undefined)
    throw new Error('No browser was found. Install Chromium, or set SYNOD_BROWSER to the path of a compatible browser.');
  return path;
};

/** A simulation advances with the page's frames, and a busy machine draws few. Only a hung page reaches this timeout. */
const PAGE_TIMEOUT_MS = 180_000;

/** Options for `expect.poll`, if the wait takes seconds and the awaited state lasts. Each poll searches the whole page. */
export const SLOW_POLL = { interval: 500 };

/** The longest frame at which the playground's playback keeps its speed. */
const FRAME_INTERVAL_MS = 100;

/**
 * Runs in the page. A frame that another frame requests comes from a timer, and has a negative ID. Other frames, such as those of Preact's
 * effects, are not delayed.
 */
const slowAnimationLoops = (intervalMs: number): void => {
  const [request, cancel] = [requestAnimationFrame, cancelAnimationFrame];
  let isInFrame = false;
  window.requestAnimationFrame = (callback) => {
    const onFrame = (now = performance.now()): void => {
      isInFrame = true;
      try {
        callback(now);
      } finally {
        isInFrame = false;
      }
    };
    return isInFrame ? -window.setTimeout(onFrame, intervalMs) : request(onFrame);
  };
  window.cancelAnimationFrame = (id) => (id < 0 ? clearTimeout(-id) : cancel(id));
};

/** Loads `url`, and closes the page when the test ends. `problems` collects the page's uncaught errors. */
export const visit = async (page: Page, url: string): Promise<{ page: Page; problems: string[] }> => {
  onTestFinished(() => page.close());
  page.setDefaultTimeout(PAGE_TIMEOUT_MS);
  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(error.message));
  // Drawing 60 frames per second in software costs more CPU time than anything else in these tests.
  await page.addInitScript(slowAnimationLoops, FRAME_INTERVAL_MS);
  await page.goto(url);
  return { page, problems };
};

const OFFLINE = ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];

/** Without `--disable-gpu`, Chromium emulates a GPU to composite each frame, which takes most of the CPU time. */
export const startBrowser = (...args: readonly string[]): Promise<Browser> =>
  chromium.launch({ executablePath: browserPath(), args: ['--disable-gpu', ...OFFLINE, ...args] });

/** Serves the playground and starts a browser for all tests of a file. Returns a function that opens a page. */
export const playground = () => {
  let browser: Browser;
  let url: string;
  let site: string;
  const server = createServer(({ url: path = '/' }, response) => {
    const file = path === PATH ? 'index.html' : path.slice(PATH.length);
    response.setHeader('content-type', TYPES[extname(file)] ?? 'application/octet-stream');
    createReadStream(path.startsWith(PATH) ? join(site, file) : '')
      .on('error', () => response.writeHead(404).end())
      .pipe(response);
  });
  beforeAll(async () => {
    site = await builtPlayground();
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${PATH}`;
    browser = await startBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    server.close();
  });
  /** `link` is a URL, absolute or relative to the playground. */
  return async (link = '#decision', options: Parameters<Browser['newPage']>[0] = {}) =>
    visit(await browser.newPage({ viewport: { width: 1400, height: 950 }, ...options }), URL.canParse(link) ? link : url + link);
};
