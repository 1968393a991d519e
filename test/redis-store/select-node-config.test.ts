import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { defaultConfig } from '../../packages/redis-store/src/default-config.js';
import { nodeDeployment } from '../../packages/redis-store/src/select-node-config.js';
import { directory } from '../support/machine.js';

const SYNOD_PEERS = 'a=127.0.0.1:7101';
const SYNOD_DATA = '/data';

test('the built-in deployment is used only if nothing is configured', async () => {
  const unrelated = { SYNOD_AT: 'a:1', SYNOD_PORT: 'tcp://a:1', SYNOD_TESTS: 'long', SYNOD_REDIS_PASSWORD: 'secret', SYNOD_DATA: '' };
  expect(await nodeDeployment({ node: 'a' }, unrelated, vi.fn())).toEqual(defaultConfig());
});

test.each<[Record<string, string>, string]>([
  [{ SYNOD_CLUSTER: 'shop', SYNOD_DATA: '/data' }, 'SYNOD_PEERS is not set, although the environment has SYNOD_CLUSTER, SYNOD_DATA'],
  [{ SYNOD_NODE: 'a' }, 'SYNOD_PEERS is not set, although the environment has SYNOD_NODE'],
  [{ SYNOD_PEERS: ' ' }, 'SYNOD_PEERS is empty'],
  [{ SYNOD_PEER: SYNOD_PEERS }, 'SYNOD_PEER is not a known variable, and SYNOD_PEERS is not set'],
  [{ SYNOD_PEERS, SYNOD_REDIS_PASWORD: 'secret' }, 'SYNOD_REDIS_PASSWORD is not set'],
  [{ SYNOD_PEERS, SYNOD_DAAT: '/data' }, 'SYNOD_DATA is not set'],
  [{ SYNOD_PEERS, SYNOD_DATA, SYNOD_ROLES: 'a=acceptor' }, 'SYNOD_ROLES: the store does not read it'],
])('a partial environment is refused: %j', async (env, message) => {
  await expect(nodeDeployment({ node: 'a' }, env, vi.fn())).rejects.toThrow(message);
});

test('options of a joining node are never ignored silently', async () => {
  const [flags, warn] = [{ node: 'a', data: '/data', redis: '127.0.0.1:1' }, vi.fn()];
  await expect(nodeDeployment(flags, {}, warn)).rejects.toThrow('--join is missing for --data, --redis');
  await expect(nodeDeployment(flags, { SYNOD_PEERS, SYNOD_DATA }, warn)).rejects.toThrow('--data, --redis would have no effect');
});

test('a new node does not put its data outside SYNOD_DATA, unless --data says so', async () => {
  const folder = await directory();
  const config = join(folder, 'store.json');
  writeFileSync(config, JSON.stringify({ cluster: 'shop', data: 'kv', nodes: [{ id: 'a', address: 'tcp://127.0.0.1:7101' }] }));
  const dataOf = async (flags: object, volume: string) =>
    (await nodeDeployment({ node: 'a', ...flags }, { SYNOD_DATA: volume }, vi.fn())).data;
  const joining = { node: 'joiner', join: 'tcp://127.0.0.1:7101', address: 'tcp://127.0.0.1:7104', transport: 'tcp' };
  await expect(dataOf(joining, folder)).rejects.toThrow(`Add --data ${folder}, or unset SYNOD_DATA`);
  expect(await dataOf({ ...joining, data: folder }, SYNOD_DATA)).toBe(folder);
  await expect(dataOf({ config }, join(folder, 'k'))).rejects.toThrow(`would keep its data in ${join(folder, 'kv')}`);
  expect(await dataOf({ config }, folder)).toBe(join(folder, 'kv'));
  mkdirSync(join(folder, 'kv', 'a', 'state'), { recursive: true });
  expect(await dataOf({ config }, SYNOD_DATA)).toBe(join(folder, 'kv'));
});

test('a quoted data path is refused, and a quoted password is reported', async () => {
  const warn = vi.fn();
  await expect(nodeDeployment({ node: 'a' }, { SYNOD_PEERS, SYNOD_DATA: '"/data"' }, warn)).rejects.toThrow(
    'SYNOD_DATA: the value has quotes',
  );
  await nodeDeployment({ node: 'a' }, { SYNOD_PEERS, SYNOD_DATA, SYNOD_REDIS_PASSWORD: '"secret"' }, warn);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('SYNOD_REDIS_PASSWORD: the value has quotes')]]);
});

test('unknown variables cause one warning', async () => {
  const warn = vi.fn();
  await nodeDeployment({ node: 'a' }, { SYNOD_PEERS, SYNOD_DATA, SYNOD_TLS: 'true', SYNOD_PASSWORD: 'secret' }, warn);
  expect(warn.mock.calls).toEqual([['warning: Synod ignores the unknown variables SYNOD_PASSWORD, SYNOD_TLS']]);
});
