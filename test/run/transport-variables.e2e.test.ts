import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nkeys } from '@nats-io/transport-node';
import { colocated, logger, MemoryNetwork, memoryStorage, memoryTransport, silentLogger, startNode } from '@synod/core';
import { connect } from '@synod/run';
import { newCurveKeys } from '@synod/transport-zmq';
import { expect, onTestFinished, test, vi } from 'vitest';
import { environmentPart } from '../../packages/run/src/default-parts.js';
import { transportFromVariables } from '../../packages/run/src/transport/transport-from-variables.js';
import { optionalPart } from '../../packages/run/src/transport/transport-plan.js';
import { authority } from '../support/certificates.js';
import { directory, freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { operator, tlsConfiguration } from '../transport-nats/server-configuration.js';
import { counters } from './shop.js';

type Variables = Record<string, string>;

const SECRET = { SYNOD_SECRET: '0123456789abcdef'.repeat(2) };
const NATS = { SYNOD_TRANSPORT: 'nats', SYNOD_NATS_URL: 'nats://127.0.0.1:1' };
const PLACE = { self: 'a', listen: 'tcp://127.0.0.1:7101', peers: { a: 'tcp://127.0.0.1:7101' } };

/** Returns the variables that place a single member on free ports. */
const placement = async (): Promise<Variables> => {
  const [port, ...others] = await freePorts(3);
  return { SYNOD_PEERS: `a=127.0.0.1:${port}`, SYNOD_ZMQ_PORT_OFFSETS: others.map((each) => each - port!).join() };
};

const startMember = async (env: Variables, log = silentLogger) => {
  const listen = env.SYNOD_PEERS!.replace('a=', 'tcp://');
  const transport = transportFromVariables(env, { self: 'a', listen, peers: { a: listen } }, {});
  const node = await startNode(
    { self: 'a', name: 'synod', cluster: colocated(['a']), init: true },
    environmentPart(env),
    transport,
    memoryStorage(),
    logger(log),
    counters,
  );
  onTestFinished(() => node.stop());
  return node;
};

const expectServed = async (env: Variables): Promise<void> => {
  const client = await connect([counters, logger(silentLogger)], { env });
  onTestFinished(() => client.stop());
  expect(await client.of(counters).add(1, { deadline: 60_000 })).toBe(1);
};

test.each<[variables: Variables, problem: RegExp]>([
  [{ SYNOD_TRANSPORT: 'udp' }, /^SYNOD_TRANSPORT: found "udp"; expected one of tcp, nats, zmq/],
  [{ SYNOD_TRANSPORT_FROM: 'tcp' }, /^SYNOD_TRANSPORT_FROM: .* also the new transport/],
  [{ SYNOD_TRANSPORT: 'nats' }, /^SYNOD_NATS_URL: not set/],
  [{ SYNOD_NATS_URL: 'nats://nats:4222' }, /^SYNOD_NATS_URL: found, but the transport is tcp/],
  [{ ...NATS, SYNOD_NATS_URL: 'nats://me:hidden@nats:4222' }, /^(?!.*hidden)SYNOD_NATS_URL: found a login/],
  [{ ...NATS, SYNOD_SEEDS: '127.0.0.1:7104' }, /7104 without an ID/],
  [{ ...NATS, SYNOD_NATS_PASSWORD: 'x' }, /without SYNOD_NATS_USER/],
  [{ ...NATS, SYNOD_NATS_CREDS_FILE: '/missing/{node}.creds' }, /^SYNOD_NATS_CREDS_FILE: found "\/missing\/a.creds"/],
  [{ ...NATS, SYNOD_NATS_TLS_CERT: 'a.pem' }, /^SYNOD_NATS_TLS_KEY: found nothing/],
  [{ SYNOD_TRANSPORT: 'zmq', SYNOD_ZMQ_PORT_OFFSETS: '100' }, /expected two different numbers/],
  [{ SYNOD_TRANSPORT: 'zmq', SYNOD_ZMQ_PORT_OFFSETS: '1,60000' }, /would use port 67101/],
  [{ SYNOD_MAX_FRAME_BYTES: '1mb' }, /^SYNOD_MAX_FRAME_BYTES: found "1mb"/],
  [{ ...NATS, SYNOD_NATS_TOKEN: '$(cat token)' }, /^SYNOD_NATS_TOKEN: the value is shell syntax/],
])('%j is refused', (env, problem) => {
  expect(() => transportFromVariables(env, PLACE, {})).toThrow(problem);
});

test('certificates are refused without TCP', () => {
  const given = { tcp: { tls: { key: '', cert: '', ca: '' } } };
  expect(() => transportFromVariables({ SYNOD_TRANSPORT: 'zmq' }, PLACE, given)).toThrow('only "tcp" uses these certificates');
});

test('a program with its own transport refuses the variables', async () => {
  await expect(connect([counters, memoryTransport(new MemoryNetwork())], { env: { ...NATS, SYNOD_PEERS: 'a' } })).rejects.toThrow(
    'SYNOD_TRANSPORT, SYNOD_NATS_URL: found, but the program has its own transport',
  );
});

test('a transport that is not installed is named with its install command', async () => {
  const missing = Object.assign(new Error('Cannot find package'), { code: 'ERR_MODULE_NOT_FOUND' });
  const part = optionalPart(
    'zmq',
    () => Promise.reject(missing),
    () => ({}),
  );
  await expect(connect([counters, part], { env: { SYNOD_PEERS: 'a' } })).rejects.toMatchObject({
    code: 'MISSING_PACKAGE',
    message: expect.stringContaining('npm install @synod/transport-zmq'),
  });
});

test('a swap from a secret is refused while the NATS server ignores logins', async () => {
  const server = await runningNatsServer();
  const login = { SYNOD_NATS_URL: server.url, SYNOD_NATS_USER: 'shop', SYNOD_NATS_PASSWORD: 'hidden' };
  const env = { ...(await placement()), ...SECRET, ...login, SYNOD_TRANSPORT: 'nats', SYNOD_TRANSPORT_FROM: 'tcp' };
  for (const each of [env, { ...env, SYNOD_NATS_USER: '', SYNOD_NATS_PASSWORD: '' }])
    await expect(startMember(each)).rejects.toThrow('admits clients without a login');
  await server.kill();
  await server.start('authorization { user: shop, password: hidden }');
  await expect(startMember({ ...env, SYNOD_NATS_PASSWORD: 'wrong' })).rejects.toThrow('The login comes from SYNOD_NATS_USER');
  const warn = vi.fn();
  await startMember(env, { ...silentLogger, warn });
  await expectServed(env);
  expect(warn.mock.calls.join()).toContain('SYNOD_ZMQ_PORT_OFFSETS: unused');
});

test('outside a swap too, a secret or a login refuses a list with one open NATS server', async () => {
  const [closed, open] = [await runningNatsServer('authorization { token: hidden }'), await runningNatsServer()];
  const env = { ...NATS, SYNOD_PEERS: 'a=127.0.0.1:1', SYNOD_NATS_URL: `${closed.url},${open.url}` };
  const refusal = `127.0.0.1:${open.port}. It admits clients without a login`;
  await expect(startMember({ ...env, SYNOD_NATS_TOKEN: 'hidden' })).rejects.toThrow(refusal);
  await expect(startMember({ ...env, ...SECRET, SYNOD_NATS_URL: open.url })).rejects.toThrow(refusal);
  await startMember({ ...env, SYNOD_NATS_TOKEN: 'hidden', SYNOD_INSECURE: 'peer' });
});

test('a member does not reconnect to a NATS server that has lost its authorization', async () => {
  const server = await runningNatsServer('authorization { token: hidden }');
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const env = { ...NATS, SYNOD_PEERS: 'a=127.0.0.1:1', SYNOD_NATS_URL: server.url, SYNOD_NATS_TOKEN: 'hidden' };
  await startMember(env, { ...silentLogger, warn: log, error: log });
  await server.kill();
  await server.start('');
  await expect.poll(() => lines.join(), { timeout: 60_000 }).toContain('admits clients without a login');
  expect(lines.join()).not.toContain('hidden');
});

test('a member reconnects to NATS with the login that its file has by then', async () => {
  const server = await runningNatsServer('authorization { token: first }');
  const file = join(await directory(), 'token');
  writeFileSync(file, 'first');
  const env = { ...NATS, SYNOD_PEERS: 'a=127.0.0.1:1', SYNOD_NATS_URL: server.url, SYNOD_NATS_TOKEN_FILE: file };
  const lines: string[] = [];
  const log = (line: string): void => void lines.push(line);
  await startMember(env, { ...silentLogger, warn: log, error: log });
  await server.kill();
  await server.start('authorization { token: second }');
  await expect.poll(() => lines.join()).toContain('Renew the login');
  writeFileSync(file, 'second');
  await expectServed(env);
});

test('a login requires TLS beyond loopback, unless plain text is chosen', async () => {
  const { port } = await runningNatsServer('authorization { token: hidden }');
  // This address reaches the local server, but is no loopback address.
  const remote = { SYNOD_NATS_URL: `nats://0.0.0.0:${port}`, SYNOD_NATS_TOKEN: 'hidden' };
  const env = { ...NATS, ...SECRET, ...remote, SYNOD_PEERS: 'a=127.0.0.1:1' };
  await expect(startMember(env)).rejects.toMatchObject({ code: 'TLS_FAILED', message: expect.stringContaining('SYNOD_NATS_PLAINTEXT') });
  await startMember({ ...env, SYNOD_NATS_PLAINTEXT: 'true' });
});

const LOGINS: Record<string, () => Promise<[configuration: string, files: Variables]>> = {
  'a token': async () => ['authorization { token: hidden }', { SYNOD_NATS_TOKEN_FILE: 'hidden' }],
  'an nkey': async () => {
    const user = nkeys.createUser();
    return [`authorization { users: [{ nkey: ${user.getPublicKey()} }] }`, { SYNOD_NATS_NKEY_FILE: `${Buffer.from(user.getSeed())}` }];
  },
  'a credentials file': async () => {
    const { configuration, creds } = await operator();
    return [configuration, { SYNOD_NATS_CREDS_FILE: creds }];
  },
  'a client certificate': async () => {
    const ca = await authority();
    const { certificate, key } = await ca.issue('a', 'client');
    const files = { SYNOD_NATS_TLS_CA: ca.certificate, SYNOD_NATS_TLS_CERT: certificate, SYNOD_NATS_TLS_KEY: key };
    return [await tlsConfiguration(ca, ca), files];
  },
};

test.each(Object.keys(LOGINS))('a member and a client log in to NATS with %s, saved with a BOM and CRLF', async (kind) => {
  const [configuration, files] = await LOGINS[kind]!();
  const folder = await directory();
  const env: Variables = { ...NATS, ...SECRET, SYNOD_PEERS: 'a=127.0.0.1:1', SYNOD_NATS_URL: (await runningNatsServer(configuration)).url };
  for (const [name, text] of Object.entries(files)) {
    env[name] = join(folder, name);
    writeFileSync(env[name], `\ufeff${text}\n`.replaceAll(/\r?\n/g, '\r\n'));
  }
  await startMember(env);
  await expectServed(env);
});

test('a client refuses a transport variable that an env file has left unset', async () => {
  await expect(connect([counters], { env: { '\ufeffSYNOD_TRANSPORT': 'zmq', SYNOD_PEERS: 'a=127.0.0.1:1' } })).rejects.toThrow(
    'SYNOD_TRANSPORT: not set, because a byte order mark',
  );
});

test('a member and a client with CURVE keys have the same variables', async () => {
  const folder = await directory();
  const [a, client] = [newCurveKeys(), newCurveKeys()];
  const keys = JSON.stringify({ nodes: { a: a.publicKey }, clients: [client.publicKey] });
  for (const [name, text] of Object.entries({ a: a.secretKey, client: client.secretKey, keys }))
    writeFileSync(join(folder, name), `\ufeff${text}\r\n`);
  const files = { SYNOD_ZMQ_SECRET_KEY_FILE: join(folder, '{node}'), SYNOD_ZMQ_PUBLIC_KEYS_FILE: join(folder, 'keys') };
  const env = { ...(await placement()), ...files, SYNOD_TRANSPORT: 'zmq' };
  expect((await startMember(env)).status().transport).toBe('ZeroMQ with CURVE');
  await expectServed(env);
});

test('the store starts on NATS with only names, and swaps to ZeroMQ', { timeout: 300_000 }, async () => {
  const { url } = await runningNatsServer('authorization { token: hidden }');
  const cluster = await ProcessCluster.open({ ids: ['a', 'b'] });
  const { SYNOD_PEERS: a, ...offsets } = await placement();
  const start = async (id: string, variables: Variables): Promise<() => Promise<unknown>> => {
    const own = { SYNOD_NODE: id, SYNOD_DATA: cluster.directory, SYNOD_REDIS: `127.0.0.1:${cluster.clientPort(id)}` };
    const node = cluster.programWith(
      { ...SECRET, ...own, SYNOD_NATS_URL: url, SYNOD_NATS_TOKEN: 'hidden', ...variables },
      'main.js',
      '--init',
    );
    await node.prints('Redis on');
    return () => node.kill('SIGTERM');
  };
  const stops = await Promise.all(cluster.ids.map((id) => start(id, { SYNOD_TRANSPORT: 'nats', SYNOD_PEERS: 'a,b' })));
  expect(await cluster.call('a', 'INCR', 'n')).toBe(1);
  const peers = `${a},${a!.replace('a=127.0.0.1', 'b=127.0.0.2')}`;
  for (const [i, id] of cluster.ids.entries()) {
    await stops[i]!();
    await start(id, { ...offsets, SYNOD_TRANSPORT: 'zmq', SYNOD_TRANSPORT_FROM: 'nats', SYNOD_PEERS: peers });
    expect(await cluster.call(id, 'INCR', 'n')).toBe(i + 2);
  }
});
