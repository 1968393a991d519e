/** The manual's page code, in a browser behind nginx. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { memoryStorage } from '@synod/core';
import { DurableActor, durableActors, history } from '@synod/durable-actors';
import { sendEvents } from '@synod/run';
import { expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../packages/redis-store/src/cluster/find-program.js';
import { blocksOf } from '../docs/blocks.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { LONG_DEADLINE, startAlone } from '../support/single-node.js';
import { startBrowser, visit } from './page.js';

class Room extends DurableActor {
  posts = history<string>(this, 'posts');
  post(text: string): void {
    this.posts.append(text);
  }
}
const chat = durableActors({ actors: { Room } });

const PAGE = `<!doctype html><meta charset="utf-8"><ol></ol><script>
const list = document.querySelector('ol');
const show = (text) => list.append(Object.assign(document.createElement('li'), { textContent: text }));
const clear = () => list.replaceChildren();
${blocksOf('docs/apps/web-tier.md').find(({ code }) => code.includes('new EventSource'))?.code}</script>`;

/** Starts nginx with its default settings, apart from its files. */
const startNginx = (processes: ProcessCluster, port: number, upstream: number): void => {
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ');
  const server = `server { listen 127.0.0.1:${port}; location / { proxy_pass http://127.0.0.1:${upstream}; } }`;
  const config = `daemon off; master_process off; pid nginx.pid; error_log stderr; events {} http { access_log off; ${paths} ${server} }`;
  writeFileSync(join(processes.directory, 'nginx.conf'), config);
  processes.spawn([findProgram('nginx') ?? 'nginx', '-e', 'stderr', '-p', processes.directory, '-c', 'nginx.conf']);
};

test('a page resumes a history after a 502 without a gap or a duplicate, starts over after a reset, and gives up after a 400', async () => {
  const rooms = (await startAlone(memoryStorage(), chat)).of(chat).Room;
  const post = (text: string) => rooms('lobby', LONG_DEADLINE).post(text);
  let last = 10;
  const server = createServer((request, response) => {
    if (request.url?.includes('?')) sendEvents(response, (after) => rooms.history('lobby', 'posts', { after, last }));
    else response.writeHead(200, { 'content-type': 'text/html' }).end(PAGE);
  });
  onTestFinished(() => void server.close());
  const processes = await ProcessCluster.open();
  const [port, upstream] = [processes.clientPort('a'), processes.clientPort('b')];
  await once(server.listen(upstream, '127.0.0.1'), 'listening');
  startNginx(processes, port, upstream);
  const url = `http://127.0.0.1:${port}/`;
  await expect.poll(async () => (await fetch(url)).status).toBe(200);
  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const { page, problems } = await visit(await browser.newPage(), url);
  const shows = (...texts: string[]) => expect.poll(() => page.locator('li').allTextContents()).toEqual(texts);

  const first = 'one\n\nevent: reset\ndata: é';
  await post(first);
  await shows(first);

  const refusal = page.waitForResponse((response) => response.status() === 502);
  await once(server.close(), 'close');
  await refusal;
  await post('two');
  server.listen(upstream, '127.0.0.1');
  await shows(first, 'two');

  await rooms.delete('lobby', LONG_DEADLINE);
  await post('three');
  await shows('three');
  expect(problems).toEqual([]);

  last = -1;
  await page.addInitScript('EventSource = class extends EventSource { constructor(url) { window.source = super(url); } }');
  await page.reload();
  await page.waitForFunction('source.readyState === EventSource.CLOSED');
});
