import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { findPorts } from '../../packages/redis-store/src/cluster/choose-port-range.js';
import { portsFrom } from '../../packages/redis-store/src/cluster/port-range.js';
import { ConfigError, parseConfig, readConfig } from '../../packages/redis-store/src/config.js';
import { defaultConfig } from '../../packages/redis-store/src/default-config.js';
import { joiningConfig } from '../../packages/redis-store/src/joining-config.js';
import { chosenDeployment, type StartOptions } from '../../packages/redis-store/src/select-local-config.js';

const node = (id: string, port: number, more: object = {}): object => ({
  id,
  address: `tcp://127.0.0.1:${port}`,
  redis: `127.0.0.1:${port + 100}`,
  ...more,
});

const file = (changes: object = {}): object => ({
  cluster: 'demo',
  transport: 'zmq',
  data: '.synod',
  nodes: [node('a', 1), node('b', 2)],
  ...changes,
});

const nats = (changes: object = {}): object =>
  file({ transport: 'nats', servers: ['nats://127.0.0.1:4222'], nodes: [{ id: 'a' }, { id: 'b' }], ...changes });

const problemsOf = (input: unknown): string[] => {
  try {
    parseConfig(input, 'kv.json', '/somewhere');
  } catch (error) {
    if (error instanceof ConfigError) return error.message.split('\n');
    throw error;
  }
  return [];
};

test('a joining node uses the protocol and the transport that it is given', async () => {
  const joining = { node: 'd', join: 'ipc:///tmp/a', address: 'tcp://127.0.0.1:9', data: '/nowhere', cluster: 'demo', transport: 'tcp' };
  expect(await joiningConfig(joining)).toMatchObject({ protocol: 'multi-paxos', transport: 'tcp' });
  expect((await joiningConfig({ ...joining, protocol: 'fast-paxos' })).protocol).toBe('fast-paxos');
  expect((await joiningConfig({ ...joining, 'started-as': 'multi-paxos' })).startedAs).toBe('multi-paxos');
  expect((await joiningConfig({ ...joining, transport: undefined })).transport).toBe('zmq');
  await expect(joiningConfig({ ...joining, transport: 'nats' })).rejects.toThrow('--transport: found "nats"; expected one of zmq, tcp');
  await expect(joiningConfig({ ...joining, protocol: 'epaxos' })).rejects.toThrow('whose members are fixed');
  await expect(joiningConfig({ ...joining, protocol: 'raft' })).rejects.toThrow('expected "multi-paxos", "fast-paxos" or "epaxos"');
});

describe('a configuration', () => {
  test('has its addresses parsed, and its data directory resolved relative to the file', () => {
    const config = parseConfig(
      file({ nodes: [node('a', 1, { client: 'ipc:///tmp/a', roles: ['learner', 'leader', 'acceptor', 'proposer'] })] }),
      'kv.json',
      '/somewhere',
    );
    expect(config).toEqual({
      file: 'kv.json',
      cluster: 'demo',
      protocol: 'multi-paxos',
      transport: 'zmq',
      storage: 'file',
      data: '/somewhere/.synod',
      nodes: [
        {
          id: 'a',
          address: 'tcp://127.0.0.1:1',
          redis: { host: '127.0.0.1', port: 101 },
          client: 'ipc:///tmp/a',
          roles: ['learner', 'leader', 'acceptor', 'proposer'],
        },
      ],
    });
  });

  test('uses TCP by default, which has no separate endpoint for client nodes', () => {
    expect(parseConfig(file({ transport: undefined }), 'kv.json', '/somewhere')).toMatchObject({
      transport: 'tcp',
      nodes: [{ address: 'tcp://127.0.0.1:1' }, { address: 'tcp://127.0.0.1:2' }],
    });
    expect(problemsOf(file({ transport: 'tcp', nodes: [node('a', 1, { client: 'tcp://127.0.0.1:9' })] }))).toEqual([
      'kv.json: nodes[0].client: unknown key; expected a node: id, address, and over TCP optionally listen, redis, announce, operator, roles',
    ]);
    expect(problemsOf(file({ transport: 'tcp', nodes: [node('a', 1, { address: 'ipc:///tmp/a' })] }))).toEqual([
      'kv.json: nodes[0].address: found "ipc:///tmp/a"; expected an endpoint, "tcp://HOST:PORT"',
    ]);
  });

  test('over NATS has servers, and nodes without an address', () => {
    const config = parseConfig(nats({ protocol: 'fast-paxos', storage: 'level' }), 'kv.json', '/somewhere');
    expect(config).toMatchObject({
      protocol: 'fast-paxos',
      transport: 'nats',
      servers: ['nats://127.0.0.1:4222'],
      storage: 'level',
      nodes: [{ id: 'a' }, { id: 'b' }],
    });
  });

  test('for the options of npm start is written to a file, with a data directory that depends on the protocol but not on the transport', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'synod-chosen-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const ports = async (first = '7001') => portsFrom(Number(first));
    const chosen = async (choice: StartOptions) => readConfig((await chosenDeployment(choice, directory, ports)) as string);
    expect(await chosenDeployment({}, directory, ports)).toBeUndefined();
    expect(await chosenDeployment({ config: 'kv.json' }, directory)).toBe('kv.json');
    const servers = 'nats://127.0.0.1:4222,127.0.0.1:4223';
    expect(await chosen({ transport: 'nats', servers })).toMatchObject({
      ...{ protocol: 'multi-paxos', transport: 'nats', servers: servers.split(','), storage: 'file', data: directory },
      nodes: [{ redis: { port: 7001 } }, {}, {}],
    });
    // Only the ports differ from the built-in configuration, not the data directory.
    expect(await chosen({ port: '9001' })).toMatchObject({
      ...{ protocol: 'multi-paxos', storage: 'file', data: directory },
      nodes: [{ redis: { port: 9001 }, address: 'tcp://127.0.0.1:9101' }, {}, {}],
    });
    expect(await chosen({ storage: 'level' })).toMatchObject({ transport: 'tcp', storage: 'level', data: join(directory, 'level') });
    expect(await chosen({ protocol: 'fast-paxos' })).toMatchObject({ protocol: 'fast-paxos', data: join(directory, 'fast-paxos') });
    const both = { protocol: 'fast-paxos', storage: 'level' } as const;
    expect(await chosen(both)).toMatchObject({ ...both, data: join(directory, 'fast-paxos', 'level') });
  });

  test('an admin port that is in use does not change the Redis ports', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'synod-chosen-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const others = { ...portsFrom(7001), operators: [1, 2, 3] };
    const file = (await chosenDeployment({}, directory, async () => others)) as string;
    expect(readConfig(file).nodes.map(({ redis, operator }) => [redis?.port, operator?.port])).toEqual([
      [7001, 1],
      [7002, 2],
      [7003, 3],
    ]);
    const server = createServer();
    onTestFinished(() => void server.close());
    const found = await vi.waitFor(
      async () => {
        // Below the ephemeral ports.
        const first = randomInt(10_000, 30_000);
        await once(server.listen(first + 301, '127.0.0.1'), 'listening').catch(() => {});
        const ports = await findPorts(String(first)).finally(() => server.close());
        return { first, ports };
      },
      { timeout: 30_000 },
    );
    const usual = portsFrom(found.first);
    expect(found.ports).toMatchObject({ redis: usual.redis, peers: usual.peers, clients: usual.clients });
    expect(found.ports.operators).not.toEqual(usual.operators);
  });

  test('an IPv6 address keeps its colons', () => {
    expect(parseConfig(file({ nodes: [node('a', 1, { redis: '[::1]:7001' })] }), 'kv.json', '/').nodes[0]?.redis).toEqual({
      host: '::1',
      port: 7001,
    });
  });

  test('has three nodes with Redis ports by default', () => {
    expect(defaultConfig('/nowhere').nodes.map(({ id, redis, address }) => [id, redis?.port, address])).toEqual([
      ['a', 7001, 'tcp://127.0.0.1:7101'],
      ['b', 7002, 'tcp://127.0.0.1:7102'],
      ['c', 7003, 'tcp://127.0.0.1:7103'],
    ]);
  });

  test.each<[string, unknown, string]>([
    [
      'a value that is not an object',
      [],
      'kv.json: the file: found []; expected an object with cluster, data, nodes, and optionally transport, tls, protocol, startedAs, reads, storage, redis',
    ],
    [
      'an unknown protocol',
      file({ protocol: 'raft' }),
      'kv.json: protocol: found "raft"; expected "multi-paxos", "fast-paxos" or "epaxos"',
    ],
    ['an unknown read mode', file({ reads: 'quickly' }), 'kv.json: reads: found "quickly"; expected "index", "lease" or "quorum"'],
    [
      'quorum reads under Fast Paxos',
      file({ protocol: 'fast-paxos', reads: 'quorum' }),
      'kv.json: reads: found "quorum" with the protocol "fast-paxos"; expected "index", because in that protocol other nodes decide without the leader',
    ],
    [
      'leases under Fast Paxos',
      file({ protocol: 'fast-paxos', reads: 'lease' }),
      'kv.json: reads: found "lease" with the protocol "fast-paxos"; expected "index", because in that protocol other nodes decide without the leader',
    ],
    [
      'leases in a store that can switch',
      file({ startedAs: 'multi-paxos', reads: 'lease' }),
      'kv.json: reads: found "lease" with "startedAs"; expected "index", because the store may be running Fast Paxos',
    ],
    [
      'an unknown first protocol',
      file({ startedAs: 'multiPaxos' }),
      'kv.json: startedAs: found "multiPaxos"; expected "multi-paxos" or "fast-paxos"',
    ],
    [
      'a switch to EPaxos',
      file({ protocol: 'epaxos', startedAs: 'multi-paxos' }),
      'kv.json: startedAs: found with the protocol "epaxos", to which a store cannot switch; remove "startedAs"',
    ],
    [
      'a read mode under EPaxos',
      file({ protocol: 'epaxos', reads: 'index' }),
      'kv.json: reads: found with the protocol "epaxos", which has no leader to read from; remove "reads"',
    ],
    [
      'roles under EPaxos',
      file({ protocol: 'epaxos', nodes: [node('a', 1), node('b', 2, { roles: ['proposer', 'learner'] })] }),
      'kv.json: nodes[1].roles: found with the protocol "epaxos", whose nodes all have every role; remove "roles"',
    ],
    ['an unknown transport', file({ transport: 'udp' }), 'kv.json: transport: found "udp"; expected "zmq", "tcp" or "nats"'],
    [
      'an invalid NATS server',
      nats({ servers: ['http://localhost'] }),
      'kv.json: servers[0]: found "http://localhost"; expected a NATS server, "nats://HOST:PORT", "tls://HOST:PORT" or "HOST:PORT"',
    ],
    [
      'an address where NATS knows the way',
      nats({ nodes: [node('a', 1)] }),
      'kv.json: nodes[0].address: unknown key; expected a node: id, and over NATS optionally redis, announce, operator, roles',
    ],
    ['an unknown storage', file({ storage: 'tape' }), 'kv.json: storage: found "tape"; expected "file", "level" or "memory"'],
    [
      'no cluster',
      file({ cluster: undefined }),
      'kv.json: cluster: found nothing; expected a name of 1 to 64 letters, digits, "-" and "_"',
    ],
    ['no node', file({ nodes: [] }), 'kv.json: nodes: found []; expected at least one node'],
    [
      'an address without a protocol',
      file({ nodes: [node('a', 1), node('b', 2, { address: '127.0.0.1:7101' })] }),
      'kv.json: nodes[1].address: found "127.0.0.1:7101"; expected an endpoint, "tcp://HOST:PORT" or "ipc://PATH"',
    ],
    [
      'a port out of range',
      file({ nodes: [node('a', 1, { address: 'tcp://127.0.0.1:70000' })] }),
      'kv.json: nodes[0].address: found "tcp://127.0.0.1:70000"; expected an endpoint, "tcp://HOST:PORT" or "ipc://PATH", with a port of at most 65535',
    ],
    [
      'an address that peers cannot connect to',
      file({ nodes: [node('a', 1), node('b', 2, { address: 'tcp://0.0.0.0:7102' })] }),
      'kv.json: nodes[1].address: found "tcp://0.0.0.0:7102", which the other nodes cannot connect to; expected a reachable address and port',
    ],
    [
      'neither acceptor nor learner',
      file({ nodes: [node('a', 1, { roles: ['leader', 'proposer'] })] }),
      'kv.json: nodes: found none with the role acceptor, none with learner; expected at least one for each of leader, acceptor, learner',
    ],
    [
      'a number as an address',
      file({ nodes: [node('a', 1, { redis: 7001 })] }),
      'kv.json: nodes[0].redis: found 7001; expected "HOST:PORT", such as "127.0.0.1:7001"',
    ],
    [
      'an unknown role',
      file({ nodes: [node('a', 1, { roles: ['boss'] })] }),
      'kv.json: nodes[0].roles[0]: found "boss"; expected one of "proposer", "leader", "acceptor", "learner"',
    ],
    [
      'an unknown key',
      file({ nodes: [node('a', 1, { adress: 'x' })] }),
      'kv.json: nodes[0].adress: unknown key; expected a node: id, address, and optionally listen, redis, announce, client, operator, roles',
    ],
    [
      'one id twice',
      file({ nodes: [node('a', 1), node('a', 2)] }),
      'kv.json: nodes[1].id: found "a", which nodes[0].id also has; expected a unique value',
    ],
    [
      'one port twice',
      file({ nodes: [node('a', 1), node('b', 2, { client: 'tcp://127.0.0.1:101' })] }),
      'kv.json: nodes[1].client: found "127.0.0.1:101", which nodes[0].redis also has; expected a unique value',
    ],
    [
      'a Redis port on a node without a proposer',
      file({ nodes: [node('a', 1), node('b', 2, { roles: ['acceptor'] })] }),
      'kv.json: nodes[1].redis: found, but roles has no "proposer"; only a proposer can have "redis"',
    ],
  ])('with %s is refused with the key, the value and the allowed values', (_, input, problem) => {
    expect(problemsOf(input)).toEqual([problem]);
  });

  test('with several problems reports all of them', () => {
    expect(problemsOf(file({ cluster: 1, data: '', nodes: [{}] }))).toHaveLength(4);
  });

  test.each<[string, object, string]>([
    ['a key in the wrong case', { Cluster: 'x' }, 'kv.json: Cluster: unknown key; did you mean cluster? expected an object with cluster'],
    [
      'a password that is not within "redis"',
      { requirepass: 'secret' },
      'kv.json: requirepass: unknown key; did you mean "redis": { "requirepass": … } beside "nodes"? expected an object',
    ],
    ['a line break in a key', { 'a\nnode b leads': 1 }, 'kv.json: a\\nnode b leads: unknown key; expected an object'],
  ])('with %s is refused in one line that names the key', (_, changes, problem) => {
    expect(problemsOf(file(changes))).toEqual([expect.stringMatching(`^${problem.replaceAll('\\', '\\\\').replace('?', '\\?')}`)]);
  });
});
