import { colocated, memoryStorage, startNode } from '@synod/core';
import { connect } from '@synod/run';
import { type NatsConnection, type NatsOptions, natsTransport } from '@synod/transport-nats';
import { expect, test } from 'vitest';
import { checkOptions } from '../../packages/transport-nats/src/options.js';
import { ServerPolicy } from '../../packages/transport-nats/src/server-policy.js';
import { counters } from '../support/counters.js';

const SYNOD_SECRET = '0123456789abcdef'.repeat(2);
/** No test connects to it. */
const REMOTE = 'nats.invalid:4222';

/** A connection whose other methods do nothing. */
const connectionTo = (server: string): NatsConnection =>
  new Proxy({ info: { max_payload: 1024 * 1024 }, getServer: () => server } as NatsConnection, {
    get: (target, name) => Reflect.get(target, name) ?? (async () => {}),
  });

const outcomeOf = (options: NatsOptions, env: Record<string, string>, hasDefaultName = false): string => {
  const identity = { self: 'a', cluster: 'synod', topology: colocated(['a']), hasDefaultName };
  const servers = new ServerPolicy(identity, checkOptions(options), env);
  try {
    servers.checkOptions();
    return servers.isOpen ? 'open' : 'accepted';
  } catch (error) {
    return (error as { code: string }).code;
  }
};

test('the default name is refused as soon as one server is beyond loopback, even with the opt-out', () => {
  const local = ['127.0.0.1', 'localhost:4223', '[::1]:4222'];
  expect(outcomeOf({ servers: local }, { SYNOD_SECRET }, true)).toBe('accepted');
  expect(outcomeOf({ servers: [...local, REMOTE] }, { SYNOD_INSECURE: '1' }, true)).toBe('NO_CLUSTER_NAME');
  expect(outcomeOf({ connection: connectionTo(REMOTE) }, {}, true)).toBe('NO_CLUSTER_NAME');
  expect(outcomeOf({ servers: REMOTE, token: 't' }, {})).toBe('accepted');
});

test('a node needs a login for a remote server, or the opt-out', () => {
  const logins = [{ user: 'a', pass: 'b' }, { token: 't' }, { authenticator: () => {} }, { tls: { certFile: 'a.pem', keyFile: 'a.key' } }];
  for (const login of logins) expect(outcomeOf({ servers: REMOTE, ...login }, {})).toBe('accepted');
  for (const options of [{ servers: REMOTE }, { servers: REMOTE, tls: { caFile: 'ca.pem' } }, { servers: REMOTE, requireLogin: false }]) {
    expect(outcomeOf(options, {})).toBe('NO_CREDENTIALS');
    expect(outcomeOf(options, { SYNOD_SECRET, SYNOD_INSECURE: 'redis' })).toBe('NO_CREDENTIALS');
    expect(outcomeOf(options, { SYNOD_SECRET, SYNOD_INSECURE: 'peer' })).toBe('open');
  }
});

test('a remote server is used without TLS only with SYNOD_NATS_PLAINTEXT', () => {
  const options = { servers: REMOTE, token: 't', tls: null };
  expect([outcomeOf(options, {}), outcomeOf(options, { SYNOD_NATS_PLAINTEXT: 'true' })]).toEqual(['BAD_TLS', 'accepted']);
});

test('startNode and connect report an omitted name to the transport, and accept the default if it is explicit', async () => {
  const transport = () => natsTransport({ servers: REMOTE });
  const start = (name: object) => startNode({ self: 'a', cluster: colocated(['a']), ...name }, transport(), memoryStorage(), counters);
  const refusal = { code: 'NO_CLUSTER_NAME', message: expect.stringContaining('SYNOD_CLUSTER=synod') };
  await expect(start({})).rejects.toMatchObject(refusal);
  await expect(start({ name: 'synod' })).rejects.toMatchObject({ code: 'NO_CREDENTIALS' });
  await expect(connect([transport(), counters], { env: { SYNOD_PEERS: 'a' } })).rejects.toMatchObject(refusal);
  const env = { SYNOD_PEERS: 'a', SYNOD_CLUSTER: 'synod', SYNOD_SECRET };
  await expect(connect([transport(), counters], { env })).rejects.toMatchObject({ code: 'NO_CREDENTIALS' });
});
