import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { runWith } from '../operator/command.js';
import { threeNodes } from '../operator/nodes.js';
import { startBrowser, visit } from './page.js';

const SECRET = 'the-secret-of-this-test-0123456789';
/** A node treats a browser that uses this name like one on another machine. */
const HOST = 'synod.test';

const tokenOf = async (secret: string): Promise<string> => (await runWith({ SYNOD_SECRET: secret }, 'token')).out;

test('the live page asks for the read-only token, never sends the secret, and keeps the token for a reload and for the next node', async () => {
  const [a, b, c] = await freePorts(3);
  const places = { a: `127.0.0.1:${a}`, b: `127.0.0.1:${b}`, c: `127.0.0.1:${c}` };
  const { node } = await threeNodes({ secret: SECRET }, { places });
  const browser = await startBrowser(`--host-resolver-rules=MAP ${HOST} 127.0.0.1`, '--no-proxy-server');
  onTestFinished(() => browser.close());
  const { page, problems } = await visit(await browser.newPage(), `http://${HOST}:${a}/#group=counters`);
  const requested: string[] = [];
  page.on('request', (request) => void requested.push(request.url()));
  const enter = async (text: string): Promise<void> => {
    await page.getByLabel('Read-only token').fill(text.trim());
    await page.getByRole('button', { name: 'Show the cluster' }).click();
  };

  await page.getByText('This node needs a token').waitFor();
  await enter(SECRET);
  await enter(await tokenOf(`another-${SECRET}`));
  await page.getByText('The node has rejected the token').waitFor();
  const token = (await tokenOf(SECRET)).trim();
  await enter(token);
  await page.getByText('live from node a').waitFor();
  await page.reload();
  await page.getByText('live from node a').waitFor();

  await node('a').stop();
  await page.getByText('live from node b').waitFor();
  expect(page.url()).toBe(`http://${places.b}/#group=counters`);
  expect(requested).toContain(`http://${places.b}/live?token=${token}`);
  expect(requested.join()).not.toContain(SECRET);
  expect(problems).toEqual([]);
});
