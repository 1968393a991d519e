import { expect, onTestFinished, test, vi } from 'vitest';
import { ConfigError, parseConfig } from '../../../packages/redis-store/src/config.js';
import { startFailure } from '../../../packages/redis-store/src/operator/start-failure.js';
import { type StoreNode, startStoreNode } from '../../../packages/redis-store/src/start-store-node.js';
import { directory, freePorts } from '../../support/machine.js';
import { call } from '../support/store.js';

const LONG_DEADLINE = { deadline: 60_000 };

/** Returns functions that start node a, on one data directory, with changes to a one-node configuration. */
const deployment = async () => {
  const [place, ports] = [await directory(), await freePorts(3)];
  const nodes = ['a', 'b', 'c'].map((id, i) => ({ id, address: `tcp://127.0.0.1:${ports[i]}` }));
  const start = (changes: object = {}): Promise<StoreNode> => {
    const config = parseConfig({ cluster: 'test', data: 'data', nodes: nodes.slice(0, 1), ...changes }, 'kv.json', place);
    const self = config.nodes[0]!;
    return startStoreNode(config, self).catch((error) => Promise.reject(startFailure(error, config, self)));
  };
  /** Asserts that the start fails with a `ConfigError`, which exits with 2, and resolves with its message. */
  const refusal = async (changes: object): Promise<string> => {
    const error = await start(changes).then(
      ({ node }) => node.stop(),
      (thrown: unknown) => thrown,
    );
    expect(error).toBeInstanceOf(ConfigError);
    return (error as ConfigError).message;
  };
  return { nodes, ports, start, refusal };
};

const LONG_PATH = `ipc://${'x'.repeat(200)}`;

test.each<[problem: string, transport: string, node: object, message: string]>([
  [
    'an address of another machine',
    'tcp',
    { address: 'tcp://192.0.2.1:7101' },
    'nodes[0].address: found "tcp://192.0.2.1:7101", where node a cannot listen (EADDRNOTAVAIL); expected an address of this machine',
  ],
  [
    'a socket in a missing directory',
    'zmq',
    { client: 'ipc:///nowhere/at/all' },
    'nodes[0].client: found "ipc:///nowhere/at/all", where node a cannot listen (ENOENT); expected a path in a directory that exists',
  ],
  [
    'an endpoint that the transport refuses',
    'zmq',
    { address: LONG_PATH },
    `nodes[0].address: BAD_ENDPOINT: zmqTransport: bind is "${LONG_PATH}"; allowed: a path of 1 to 107 bytes after ipc://`,
  ],
])('%s is reported with the file, the key, the value and the allowed values', async (_, transport, node, message) => {
  const { nodes, refusal } = await deployment();
  expect(await refusal({ transport, nodes: [{ ...nodes[0], ...node }] })).toBe(`kv.json: ${message}`);
});

test('a NATS URL that the transport refuses is reported without its password', async () => {
  const { ports, refusal } = await deployment();
  const message = await refusal({ transport: 'nats', servers: [`nats://user:secret@127.0.0.1:${ports[0]}`], nodes: [{ id: 'a' }] });
  expect(message).toContain('kv.json: servers: BAD_SERVER: natsTransport: servers holds');
  expect(message).not.toContain('secret');
});

test('a secret with a remote NATS server is refused with the remedies that the store has', async () => {
  vi.stubEnv('SYNOD_SECRET', '0123456789abcdef'.repeat(2));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { refusal } = await deployment();
  const message = await refusal({ transport: 'nats', servers: ['nats.invalid:4222'], nodes: [{ id: 'a' }] });
  expect(message).toMatch(/^NO_CREDENTIALS: .*SYNOD_INSECURE=peer.*SYNOD_NATS_USER/);
});

test('data is refused under other acceptors, another protocol or another cluster name, and stays intact', async () => {
  const { nodes, start, refusal } = await deployment();
  const first = await start();
  await first.client.submit([call('SET', 'k', 'v')], LONG_DEADLINE).finally(() => first.node.stop());

  expect(await refusal({ nodes })).toContain('kv.json: nodes: CHANGED_ACCEPTORS: node a has voted');
  expect(await refusal({ protocol: 'fast-paxos' })).toMatch(
    /^kv\.json: protocol: CHANGED_ACCEPTORS: node a has voted in group kv under.*Restore the previous protocol/s,
  );
  expect(await refusal({ protocol: 'fast-paxos', startedAs: 'fast-paxos' })).toMatch(
    /^kv\.json: protocol: .* use "startedAs": "multi-paxos" \(role/s,
  );
  expect(await refusal({ protocol: 'epaxos' })).toContain('kv.json: protocol: CHANGED_PROTOCOL');
  expect(await refusal({ cluster: 'other' })).toMatch(/^kv\.json: data: FOREIGN_STORAGE: .*\/data\/a holds the data of node "a"/);

  const again = await start();
  expect(await again.client.query([call('GET', 'k')], LONG_DEADLINE).finally(() => again.node.stop())).toEqual(['v']);
});
