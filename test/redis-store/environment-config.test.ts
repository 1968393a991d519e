import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { type KvConfig, parseConfig } from '../../packages/redis-store/src/config.js';
import { environmentConfig, isInEnvironment } from '../../packages/redis-store/src/environment-config.js';
import { withSecuritySettings } from '../../packages/redis-store/src/environment-security.js';
import { operatorAddresses } from '../../packages/redis-store/src/operator/operator-addresses.js';
import { onlyPeersRequirePassword, remarkOf } from '../../packages/redis-store/src/peer-password-check.js';
import { OperatorPort } from '../../packages/run/src/operator-port.js';

const PEERS = 'a=kv-a:7101, b=kv-b:7101,c=tcp://10.0.0.3:7101,\r';
const PLACED = { SYNOD_PEERS: PEERS, SYNOD_DATA: '/data' };

const directories: string[] = [];
afterAll(() => {
  for (const directory of directories) rmSync(directory, { recursive: true });
});

const fileWith = (text: string): string => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-environment-'));
  directories.push(directory);
  const file = join(directory, 'secret');
  writeFileSync(file, text);
  return file;
};

/** Returns the configuration that a node derives from these variables. */
const configIn = (variables: Readonly<Record<string, string>>, id: string, directory?: string): KvConfig => {
  const config = environmentConfig(variables, id, directory);
  return withSecuritySettings(config, config.nodes.find((node) => node.id === id)!, variables, directory);
};

test('with SYNOD_PEERS, the environment describes a deployment as a file does', () => {
  expect(isInEnvironment({ SYNOD_NODE: 'a', SYNOD_PEERS: '' })).toBe(false);
  expect(isInEnvironment({ SYNOD_PEERS: PEERS })).toBe(true);
  const variables = {
    SYNOD_PEERS: PEERS,
    SYNOD_CLUSTER: 'shop',
    SYNOD_DATA: 'data',
    SYNOD_REDIS: '0.0.0.0:7001',
    SYNOD_OPERATOR: '0.0.0.0:7300',
    SYNOD_REDIS_PASSWORD_FILE: fileWith('secret\n'),
    SYNOD_TLS_KEY: '{node}.key',
    SYNOD_TLS_CERT: '{node}.pem',
    SYNOD_TLS_CA: '/etc/ca.pem',
  };
  expect(configIn(variables, 'b', '/somewhere')).toEqual({
    file: 'the environment',
    cluster: 'shop',
    protocol: 'multi-paxos',
    transport: 'tcp',
    storage: 'file',
    data: '/somewhere/data',
    redis: { requirepass: 'secret' },
    tls: { key: '/somewhere/{node}.key', cert: '/somewhere/{node}.pem', ca: '/etc/ca.pem' },
    nodes: [
      { id: 'a', address: 'tcp://kv-a:7101' },
      {
        id: 'b',
        address: 'tcp://kv-b:7101',
        listen: 'tcp://*:7101',
        redis: { host: '0.0.0.0', port: 7001 },
        operator: { host: '0.0.0.0', port: 7300 },
      },
      { id: 'c', address: 'tcp://10.0.0.3:7101' },
    ],
  });
});

test('a node listens on its own address, unless that is a host name or a listen address is set', () => {
  const listenOf = (id: string, more = {}) => environmentConfig({ ...PLACED, ...more }, id).nodes.find((node) => node.id === id)?.listen;
  expect(listenOf('c')).toBe('tcp://10.0.0.3:7101');
  expect(listenOf('a')).toBe('tcp://*:7101');
  expect(listenOf('a', { SYNOD_LISTEN: '10.0.0.1:7101' })).toBe('tcp://10.0.0.1:7101');
  for (const name of ['localhost', 'LOCALHOST.', 'a.localhost', '[::1]'])
    expect(listenOf('a', { SYNOD_PEERS: `a=${name}:7101` })).toBe(`tcp://${name}:7101`);
});

test('a node that SYNOD_PEERS does not list joins those that it lists', () => {
  expect(environmentConfig({ ...PLACED, SYNOD_ADDRESS: 'kv-d:7101' }, 'd')).toMatchObject({
    join: ['tcp://kv-a:7101', 'tcp://kv-b:7101', 'tcp://10.0.0.3:7101'],
    nodes: [{ id: 'd', address: 'tcp://kv-d:7101', listen: 'tcp://*:7101' }],
  });
});

test.each<[variables: Record<string, string>, problem: string]>([
  [{}, 'SYNOD_ADDRESS: not set, and SYNOD_PEERS does not list node d; to join these nodes, set it'],
  [{ SYNOD_ADDRESS: 'd:1', SYNOD_DATA: '' }, 'SYNOD_DATA: not set, but required with SYNOD_PEERS'],
  [{ SYNOD_PEERS: 'a:7101' }, 'SYNOD_PEERS: found "a:7101"; expected ID=HOST:PORT for each node, separated by commas'],
  [{ SYNOD_PEERS: 'd=x:7101,a=x' }, 'SYNOD_PEERS: found "tcp://x"; expected an endpoint, "tcp://HOST:PORT"'],
  [{ SYNOD_PEERS: 'd=x:1,a=x:1' }, 'SYNOD_PEERS: found "x:1", which SYNOD_PEERS also has; expected a unique value'],
  [{ SYNOD_ADDRESS: 'kv-d' }, 'SYNOD_ADDRESS: found "tcp://kv-d"; expected an endpoint, "tcp://HOST:PORT"'],
  [{ SYNOD_ADDRESS: 'd:1', SYNOD_REDIS: '7001' }, 'SYNOD_REDIS: found "7001"; expected "HOST:PORT", such as "127.0.0.1:7001"'],
  [{ SYNOD_ADDRESS: 'd:1', SYNOD_TLS_KEY: 'k', SYNOD_TLS_CA: 'c' }, 'SYNOD_TLS_CERT: found nothing; expected the path of a PEM file'],
  [{ SYNOD_ADDRESS: 'd:1', SYNOD_REDIS_PASSWORD_FILE: '/nowhere' }, 'SYNOD_REDIS_PASSWORD_FILE: found "/nowhere", which cannot be read'],
])('an invalid value is reported with the name of its variable: %j', (variables, problem) => {
  expect(() => configIn({ ...PLACED, ...variables }, 'd')).toThrow(problem);
});

describe('a security setting from the environment', () => {
  const redis = '127.0.0.1:7001';
  const described = (more: object = {}): KvConfig =>
    parseConfig(
      { cluster: 'demo', data: 'data', nodes: [{ id: 'a', address: 'tcp://127.0.0.1:7101', redis }], ...more },
      'kv.json',
      '/etc',
    );
  const guarded = (variables: Readonly<Record<string, string>>, config = described()): KvConfig =>
    withSecuritySettings(config, config.nodes[0]!, variables, '/somewhere');

  test('also applies to a configuration file', () => {
    expect(guarded({ SYNOD_REDIS_PASSWORD: 'secret' }, described({ redis: { timeout: 5 } })).redis).toEqual({
      requirepass: 'secret',
      timeout: 5,
    });
    const tls = { SYNOD_TLS_KEY: '{node}.key', SYNOD_TLS_CERT: 'a.pem', SYNOD_TLS_CA: '/ca.pem' };
    expect(guarded(tls).tls).toEqual({ key: '/somewhere/{node}.key', cert: '/somewhere/a.pem', ca: '/ca.pem' });
    expect(guarded({})).toEqual(described());
  });

  test('configures TLS and maxclients of the Redis port', () => {
    const variables = { SYNOD_REDIS_TLS_CERT: 'kv.pem', SYNOD_REDIS_TLS_KEY: '/kv.key', SYNOD_REDIS_MAXCLIENTS: '50' };
    const tls = { cert: '/somewhere/kv.pem', key: '/kv.key' };
    expect(guarded({ ...variables, SYNOD_REDIS_TLS_CA: '' }).redis).toEqual({ tls, maxclients: 50 });
    expect(guarded(variables, described({ redis: { tls, maxclients: 50 } })).redis).toEqual({ tls, maxclients: 50 });
    expect(guarded({ ...variables, SYNOD_REDIS_TLS_CA: '/ca.pem' }).redis?.tls).toEqual({ ...tls, ca: '/ca.pem' });
  });

  test.each(['two words ', 'two words \n', '\ttwo words\r\n\n'])('has no surrounding whitespace: %j', (text) => {
    for (const variables of [{ SYNOD_REDIS_PASSWORD: text }, { SYNOD_REDIS_PASSWORD_FILE: `${fileWith(text)} ` }])
      expect(guarded(variables).redis).toEqual({ requirepass: 'two words' });
  });

  test.each<[variables: Record<string, string>, more: object, problem: string]>([
    [{ SYNOD_REDIS_PASSWORD: '' }, {}, 'SYNOD_REDIS_PASSWORD: found an empty string; expected a password'],
    [{ SYNOD_REDIS_PASSWORD_FILE: '' }, {}, 'SYNOD_REDIS_PASSWORD: found an empty string; expected a password'],
    [{ SYNOD_REDIS_PASSWORD_FILE: fileWith('\n') }, {}, 'SYNOD_REDIS_PASSWORD: found an empty string; expected a password'],
    [{ SYNOD_REDIS_PASSWORD: 'x' }, { redis: { requirepass: 'y' } }, 'conflicts with another password in kv.json (redis)'],
    [{ SYNOD_REDIS_PASSWORD: 'x' }, { redis: { users: { default: 'y' } } }, 'conflicts with another password in kv.json (redis)'],
    [{ SYNOD_TLS_KEY: 'k', SYNOD_TLS_CERT: 'c', SYNOD_TLS_CA: 'a' }, { transport: 'zmq' }, 'SYNOD_TLS_KEY: found with the transport "zmq"'],
    [{ SYNOD_REDIS_TLS_CERT: 'c' }, {}, 'SYNOD_REDIS_TLS_KEY: found nothing; expected the path of a PEM file'],
    [{ SYNOD_REDIS_TLS_CA: 'a' }, {}, 'SYNOD_REDIS_TLS_KEY: found nothing'],
    [
      { SYNOD_REDIS_TLS_CERT: 'c', SYNOD_REDIS_TLS_KEY: 'k' },
      { redis: { tls: { cert: 'x', key: 'y' } } },
      'conflicts with redis.tls in kv.json',
    ],
    [{ SYNOD_REDIS_MAXCLIENTS: '0' }, {}, 'SYNOD_REDIS_MAXCLIENTS: found "0"; expected a whole number from 1 to 10,000'],
    [{ SYNOD_REDIS_MAXCLIENTS: 'many' }, {}, 'SYNOD_REDIS_MAXCLIENTS: found "many"; expected a whole number'],
    [{ SYNOD_REDIS_MAXCLIENTS: '5' }, { redis: { maxclients: 6 } }, 'conflicts with redis.maxclients in kv.json'],
  ])('that cannot be applied fails the start: %j with %j', (variables, more, problem) => {
    expect(() => guarded(variables, described(more))).toThrow(problem);
  });
});

test('an invalid token is refused without being printed', () => {
  const operator = { host: '127.0.0.1', port: 0 };
  expect(() => new OperatorPort({ id: 'a', operator }, { SYNOD_TOKEN: 'short' })).toThrow(
    /^SYNOD_TOKEN: found a token that cannot be used; expected at least 8 visible ASCII characters/,
  );
  expect(new OperatorPort({ id: 'a' }, { SYNOD_TOKEN: 'short' }).parts).toEqual([]);
});

test('the admin addresses of other nodes come from the configuration or, in containers, use the same port', () => {
  const placesFor = (SYNOD_OPERATOR: string) => {
    const config = environmentConfig({ ...PLACED, SYNOD_OPERATOR }, 'b');
    return operatorAddresses(config, config.nodes[1]!);
  };
  expect(placesFor('0.0.0.0:7300')).toEqual({ a: 'kv-a:7300', b: 'kv-b:7300', c: '10.0.0.3:7300' });
  expect(placesFor('127.0.0.1:7300')).toEqual({ b: '127.0.0.1:7300' });
  const nodes = [
    { id: 'a', address: 'tcp://10.0.0.1:7101', operator: { host: '::', port: 7300 } },
    { id: 'b', address: 'tcp://10.0.0.2:7101', operator: { host: '::1', port: 7301 } },
    { id: 'c', address: 'tcp://10.0.0.3:7101' },
  ];
  expect(operatorAddresses({ nodes, file: 'kv.json' }, nodes[0]!)).toEqual({ a: '10.0.0.1:7300', b: '[::1]:7301' });
});

test('a joining node polls its peers until one requires a password, or all connected ones require none', async () => {
  const joins: KvConfig = { ...environmentConfig({ ...PLACED, SYNOD_ADDRESS: 'd:1' }, 'd') };
  const guarded = { ...joins, redis: { requirepass: 'x' } };
  const answers = [
    new Map(),
    new Map([['a', '']]),
    new Map([
      ['a', ''],
      ['b', remarkOf(guarded)],
    ]),
  ];
  const asking = (remarks: readonly ReadonlyMap<string, string>[], connected: readonly string[]) => {
    let asked = 0;
    const peers = Object.fromEntries(connected.map((id) => [id, 'connected']));
    const list = () => ['a', 'b', 'd'].map((id) => ({ node: id, roles: [], answers: true }));
    const node = {
      id: 'd',
      members: { list },
      remarks: () => remarks[Math.min(asked++, remarks.length - 1)]!,
      status: () => ({ state: 'running', peers }),
    };
    return node as unknown as Parameters<typeof onlyPeersRequirePassword>[1];
  };
  expect(remarkOf({ ...joins, redis: { users: { shop: 'x' } } })).toBe(remarkOf(guarded));
  expect(remarkOf(joins)).toBe('');
  expect(await onlyPeersRequirePassword(joins, asking(answers, ['a', 'b']))).toBe(true);
  expect(await onlyPeersRequirePassword(joins, asking(answers.slice(0, 2), ['a']))).toBe(false);
  expect(await onlyPeersRequirePassword(guarded, asking(answers.slice(2), ['a', 'b']))).toBe(false);
});
