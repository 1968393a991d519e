import { connect as connect3 } from '@nats-io/transport-node';
import { silentLogger } from '@synod/core';
import type { NatsConnection, NatsOptions } from '@synod/transport-nats';
import { connect as connect2 } from 'nats';
import { describe, expect, onTestFinished, test } from 'vitest';
import { bytes, received, reported, resendUntil, runningNatsServer, started } from './support.js';

const WITHOUT_BROADCASTS = ['synod.test.a', 'synod.test.a.>'];
const ALL = [...WITHOUT_BROADCASTS, 'synod.test.~all'];

const users = (subscribe: readonly string[], publish = 'synod.test.>'): string =>
  `authorization { users: [{ user: a, password: x, permissions: ${JSON.stringify({ publish, subscribe })} }, { user: b, password: x }] }`;

const supplied = (connection: NatsConnection): NatsOptions => {
  onTestFinished(() => connection.close());
  return { connection };
};

describe.each<[string, (access: { servers: string; user: string; pass: string }) => Promise<NatsOptions>]>([
  ['its own connection', async (access) => access],
  ['a connection of nats 2', async (access) => supplied(await connect2(access))],
  ['a connection of @nats-io/transport-node 3', async (access) => supplied(await connect3(access))],
])('a node with %s', (_, optionsOf) => {
  const start = async (subscribe: readonly string[]) => {
    const server = await runningNatsServer(users(subscribe));
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
    const b = await started('b', { servers: server.url, user: 'b', pass: 'x' });
    const a = await started('a', await optionsOf({ servers: server.url, user: 'a', pass: 'x' }), { logger });
    const statuses: string[] = [];
    a.status$.subscribe(({ status }) => statuses.push(status));
    a.transport.hearBroadcasts();
    const expectBroadcast = (text: string) => resendUntil(() => b.transport.broadcast(bytes(text)), received(a, text));
    return { server, a, b, warnings, statuses, expectBroadcast };
  };

  test('reports revoked permissions, and receives again once they are restored', async () => {
    const { server, a, b, warnings, statuses, expectBroadcast } = await start(ALL);
    await expectBroadcast('before');
    await server.reload(users(['synod.tset.>'], 'synod.tset.>'));
    const { reason } = await reported(a, 'unreachable');
    expect(reason).toContain('denies this user access to synod.test.a');
    expect(warnings).toContainEqual(expect.stringContaining(reason));
    await server.reload(users(ALL));
    await expect.poll(() => statuses.lastIndexOf('listening') > statuses.lastIndexOf('unreachable')).toBe(true);
    b.transport.send('a', bytes('restored'));
    await received(a, 'restored');
    await expectBroadcast('after');
    expect(await b.transport.identify('a')).toBe('a');
  });

  test('works without permission for broadcasts, warns once, and receives them once they are allowed', async () => {
    const { server, a, warnings, statuses, expectBroadcast } = await start(WITHOUT_BROADCASTS);
    await reported(a, 'connected');
    await expect.poll(() => warnings).toHaveLength(1);
    await server.reload(users(ALL));
    await expectBroadcast('allowed');
    await a.transport.stop();
    expect(warnings).toEqual([expect.stringContaining('Allow it to subscribe to synod.test.~all')]);
    expect(statuses.filter((status) => status === 'refused' || status === 'unreachable')).toEqual([]);
  });
});
