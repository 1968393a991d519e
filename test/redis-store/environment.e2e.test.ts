import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';
import { Machines } from './support/machines.js';
import type { Program } from './support/program.js';

const IDS = ['a', 'b', 'c'];

let machines: Machines;
let clients: Redis[];

beforeEach(() => {
  machines = new Machines('kv-a', 'kv-b', 'kv-c');
  clients = [];
});

afterEach(async () => {
  for (const client of clients) client.disconnect();
  await machines.close();
});

const start = (id: string, variables = {}): Program =>
  machines.run(
    `kv-${id}`,
    {
      SYNOD_NODE: id,
      SYNOD_PEERS: 'a=kv-a:7101,b=kv-b:7101,c=kv-c:7101',
      SYNOD_DATA: join(machines.directory, 'data'),
      SYNOD_REDIS: '0.0.0.0:7001',
      SYNOD_OPERATOR: '0.0.0.0:7300',
      ...variables,
    },
    'main.js',
  );

const redis = (id: string): Redis => {
  const client = new Redis({ host: machines.addressOf(`kv-${id}`), port: 7001, maxRetriesPerRequest: null });
  client.on('error', () => {});
  clients.push(client);
  return client;
};

const operator = (id: string, path: string): Promise<Response> => fetch(`http://${machines.addressOf(`kv-${id}`)}:7300${path}`);

const readiness = async (id: string): Promise<number | undefined> => (await operator(id, '/readyz').catch(() => undefined))?.status;

const allReady = async (): Promise<void> => {
  for (const id of IDS) await expect.poll(() => readiness(id), { timeout: 60_000 }).toBe(200);
};

/** The last thing that a told of a change of members. */
const change = async (wanted: object): Promise<string | undefined> => {
  const answer = await fetch(`http://${machines.addressOf('kv-a')}:7300/members`, { method: 'POST', body: JSON.stringify(wanted) });
  return (await answer.text()).trim().split('\n').at(-1);
};

const leader = async (id: string): Promise<string> => (await (await operator(id, '/status')).json()).groups.kv.leader;

test('nodes find each other by name, and again when a name has another address', async () => {
  const nodes = new Map(IDS.map((id) => [id, start(id)]));
  await allReady();
  expect(await redis('a').set('k', 'before')).toBe('OK');
  nodes.get('b')!.child.kill('SIGTERM');
  expect(await nodes.get('b')!.code).toBe(0);
  machines.move('kv-b');
  start('b');
  await expect.poll(() => readiness('b'), { timeout: 60_000 }).toBe(200);
  // Without c the others decide nothing unless they hear b, and b them.
  nodes.get('c')!.child.kill('SIGKILL');
  await nodes.get('c')!.code;
  expect(await redis('a').set('k', 'after')).toBe('OK');
  expect(await redis('b').get('k')).toBe('after');
});

test('a leader is not ready after SIGTERM, and hands over leadership', async () => {
  const nodes = new Map(IDS.map((id) => [id, start(id)]));
  await allReady();
  const first = await vi.waitUntil(() => leader('a'), WAIT_TIMEOUT_MS);
  const other = IDS.find((id) => id !== first)!;
  const client = redis(other);
  await client.set('k', 0);
  // A client that does not go keeps the port open for a moment.
  const lingering = connect({ host: machines.addressOf(`kv-${first}`), port: 7001, allowHalfOpen: true });
  lingering.on('error', () => {});
  // Only a reply shows that the node has accepted the connection.
  lingering.write('PING\r\n');
  await once(lingering, 'data');
  const ending = nodes.get(first)!;
  ending.child.kill('SIGTERM');
  const answers: (number | undefined)[] = [];
  while (ending.child.exitCode === null) answers.push(await readiness(first));
  lingering.destroy();
  // The signal may come behind the first question.
  expect(answers).toContain(503);
  expect(answers.slice(answers.indexOf(503))).not.toContain(200);
  expect(await ending.code).toBe(0);
  expect(await client.incr('k')).toBe(1);
  await expect.poll(() => leader(other)).toBeOneOf(IDS.filter((id) => id !== first));
  expect(ending.output).not.toContain('did not stop');
});

test('a node that is not among the first ones joins them, and one of the first comes back without its data', async () => {
  const nodes = new Map(IDS.map((id) => [id, start(id)]));
  await allReady();
  machines.move('kv-d');
  start('d', { SYNOD_ADDRESS: 'kv-d:7101' });
  await expect.poll(async () => (await operator('d', '/livez').catch(() => undefined))?.status, { timeout: 60_000 }).toBe(200);
  expect(await change({ add: ['d'] })).toContain('"done":true');
  await expect.poll(() => readiness('d'), { timeout: 60_000 }).toBe(200);
  const lost = nodes.get('b')!;
  lost.child.kill('SIGKILL');
  await lost.code;
  rmSync(join(machines.directory, 'data/b'), { recursive: true });
  start('b');
  await expect.poll(() => operator('b', '/readyz').then((answer) => answer.text(), String), { timeout: 60_000 }).toContain('has no vote');
  expect(await change({ replace: ['b'] })).toContain('"done":true');
  await expect.poll(() => readiness('b'), { timeout: 60_000 }).toBe(200);
});
