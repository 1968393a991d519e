import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { VirtualHosts } from '../support/virtual-hosts.js';

const IDS = ['a', 'b', 'c'];

let cluster: ProcessCluster;
let hosts: VirtualHosts;

beforeEach(async () => {
  cluster = await ProcessCluster.open();
  hosts = new VirtualHosts(cluster.directory, ['kv-a', 'kv-b', 'kv-c', 'kv-d']);
});

const start = (id: string, variables = {}): Program =>
  cluster.programWith(
    {
      ...hosts.environmentOf(`kv-${id}`),
      SYNOD_NODE: id,
      SYNOD_PEERS: 'a=kv-a:7101,b=kv-b:7101,c=kv-c:7101',
      SYNOD_DATA: join(cluster.directory, 'data'),
      SYNOD_REDIS: '0.0.0.0:7001',
      SYNOD_OPERATOR: '0.0.0.0:7300',
      SYNOD_INSECURE: '1',
      ...variables,
    },
    'main.js',
  );

const redis = (id: string): Redis => {
  const client = new Redis({ host: hosts.addressOf(`kv-${id}`), port: 7001, maxRetriesPerRequest: null });
  client.on('error', () => {});
  onTestFinished(() => client.disconnect());
  return client;
};

const operator = (id: string, path: string): Promise<Response> => fetch(`http://${hosts.addressOf(`kv-${id}`)}:7300${path}`);

const readiness = async (id: string): Promise<number | undefined> => (await operator(id, '/readyz').catch(() => undefined))?.status;

const allReady = async (): Promise<void> => {
  for (const id of IDS) await expect.poll(() => readiness(id)).toBe(200);
};

/** Requests a membership change from node a, and resolves with the last line of the response. */
const change = async (wanted: object): Promise<string | undefined> => {
  const answer = await fetch(`http://${hosts.addressOf('kv-a')}:7300/members`, { method: 'POST', body: JSON.stringify(wanted) });
  return (await answer.text()).trim().split('\n').at(-1);
};

const leader = async (id: string): Promise<string> => (await (await operator(id, '/status')).json()).groups.kv.leader;

test('a node whose Redis port is open to other machines needs a password, and stores nothing without one', async () => {
  const refused = start('a', { SYNOD_INSECURE: 'peer,operator' });
  expect(await refused.ending()).toEqual([2, expect.stringMatching(/SYNOD_REDIS_PASSWORD.*SYNOD_INSECURE=redis/)]);
  expect(existsSync(cluster.dataOf('a'))).toBe(false);
});

test('nodes find each other by host name, also after the address of a name has changed', async () => {
  const nodes = new Map(IDS.map((id) => [id, start(id)]));
  await allReady();
  expect(await redis('a').set('k', 'before')).toBe('OK');
  expect(await nodes.get('b')!.kill('SIGTERM')).toBe(0);
  hosts.assignAddress('kv-b');
  start('b');
  await expect.poll(() => readiness('b')).toBe(200);
  // Without c, a quorum needs a connection between a and b.
  await nodes.get('c')!.kill();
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
  // A client that does not disconnect delays the shutdown for a moment.
  const lingering = connect({ host: hosts.addressOf(`kv-${first}`), port: 7001, allowHalfOpen: true });
  lingering.on('error', () => {});
  // Only a reply shows that the node has accepted the connection.
  lingering.write('PING\r\n');
  await once(lingering, 'data');
  const ending = nodes.get(first)!;
  ending.child.kill('SIGTERM');
  const answers: (number | undefined)[] = [];
  while (ending.child.exitCode === null) answers.push(await readiness(first));
  lingering.destroy();
  // The signal may arrive after the first request.
  expect(answers).toContain(503);
  expect(answers.slice(answers.indexOf(503))).not.toContain(200);
  expect(await ending.code).toBe(0);
  expect(await client.incr('k')).toBe(1);
  await expect.poll(() => leader(other)).toBeOneOf(IDS.filter((id) => id !== first));
  expect(ending.output).not.toContain('did not stop');
});

test('a node that is not in SYNOD_PEERS joins the cluster, and a founder that lost its data is replaced', async () => {
  const nodes = new Map(IDS.map((id) => [id, start(id)]));
  await allReady();
  start('d', { SYNOD_ADDRESS: 'kv-d:7101' });
  await expect.poll(async () => (await operator('d', '/livez').catch(() => undefined))?.status).toBe(200);
  expect(await change({ add: ['d'] })).toContain('"done":true');
  await expect.poll(() => readiness('d')).toBe(200);
  await nodes.get('b')!.kill();
  rmSync(cluster.dataOf('b'), { recursive: true });
  start('b');
  await expect.poll(() => operator('b', '/readyz').then((answer) => answer.text(), String)).toContain('has no vote');
  expect(await change({ replace: ['b'] })).toContain('"done":true');
  await expect.poll(() => readiness('b')).toBe(200);
});
