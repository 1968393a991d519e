import * as core from '@synod/core';
import * as fast from '@synod/fast-paxos';
import * as nats from '@synod/transport-nats';
import * as tcp from '@synod/transport-tcp';
import { connect } from 'nats';
import { distinct, interval, lastValueFrom, map, take, toArray } from 'rxjs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { authority } from '../support/certificates.js';
import { runningNatsServer } from '../support/nats-server.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';

type Network = (name: string) => Promise<core.Part>;

const overTls = async (): Promise<Network> => {
  const [{ a, b }, issuer] = await Promise.all([freePeers(), authority()]);
  const peers: Record<string, string> = { a, b };
  return async (name) => {
    const { certificate: cert, key } = await issuer.issue(name, 'both');
    const listen = peers[name];
    return tcp.tcpTransport({ ...(listen && { listen }), peers, tls: { key, cert, ca: issuer.certificate } });
  };
};

const overNats = async ({ below = ['>'], suppliesConnection = false } = {}): Promise<Network> => {
  const users = ['a', 'b', 'web'].map((user) => {
    const subscribe = [`synod.synod.${user}`, ...below.map((tokens) => `synod.synod.${user}.${tokens}`)];
    return { user, password: 'x', permissions: { publish: 'synod.synod.>', subscribe } };
  });
  const { url: servers } = await runningNatsServer(`authorization { users: ${JSON.stringify(users)} }`);
  return async (user) => {
    if (!suppliesConnection) return nats.natsTransport({ servers, user, pass: 'x' });
    const connection = await connect({ servers, user, pass: 'x' });
    onTestFinished(() => connection.close());
    return nats.natsTransport({ connection });
  };
};

const start = async (self: string, ...parts: readonly core.Part[]) => {
  const definition = {
    initial: { total: 0 },
    apply: (value: { total: number }, _: string) => ++value.total,
    read: (value: { total: number }, _: null) => value.total,
  };
  const groups = [core.multiPaxos(), fast.fastPaxos()].map((protocol, i) => core.group(`g${i}`, protocol, core.state(definition)));
  const echo = core.actor<{ kind: 'ask' }, { kind: 'sender'; node: string }>({
    name: 'echo',
    behavior: (mailbox$) => mailbox$.pipe(map(({ from }) => ({ effect: 'send', to: from, message: { kind: 'sender', node: from.node } }))),
  });
  const node = await core.startNode({ self, cluster: core.colocated(['a', 'b']) }, ...parts, ...groups, echo);
  onTestFinished(() => node.stop());
  const nameAt = async (server: string) => (await node.of(echo).ask({ kind: 'ask' }, { node: server })).node;
  return { node, counters: groups.map((group) => node.of(group)), nameAt };
};

type Pod = Awaited<ReturnType<typeof start>>;

const expectServed = async (pods: readonly Pod[]): Promise<void> => {
  for (const group of [0, 1]) {
    const clients = pods.map(({ counters }) => counters[group]!);
    const before = await clients[0]!.query(null, LONG_DEADLINE);
    // The large command is sent in chunks.
    for (const text of ['small', 'x'.repeat(100_000)]) await Promise.all(clients.map((client) => client.submit(text, LONG_DEADLINE)));
    for (const client of clients) expect(await client.query(null, LONG_DEADLINE)).toBe(before + 2 * pods.length);
  }
};

const INSTANCE_NAME = /^web\.[0-9a-f]{8}$/;

describe.each([
  ['a certificate', overTls],
  ['a NATS login', overNats],
])('clients that share %s', (_, createNetwork) => {
  test('use their own names, also during a swap of the transport', async () => {
    const network = await createNetwork();
    for (const id of ['a', 'b']) await start(id, await network(id), core.memoryStorage());
    const swap = core.swapTransport({ from: await network('web'), to: await network('web'), step: 2 });
    const pods = [await start('web', await network('web')), await start('web', swap)];
    await expectServed(pods);
    for (const { nameAt } of pods) await expect.poll(() => nameAt('a'), { timeout: 30_000 }).toMatch(INSTANCE_NAME);
    expect(new Set(await Promise.all(pods.map(({ nameAt }) => nameAt('b')))).size).toBe(2);
  });
});

test.each([
  ['supplied connections have their own names', { suppliesConnection: true }, INSTANCE_NAME],
  ['too narrow permissions use the shared name', { below: ['here', 'here.*'] }, /^web$/],
])('NATS clients with %s', async (_, options, name) => {
  const network = await overNats(options);
  for (const id of ['a', 'b']) await start(id, await network(id), core.memoryStorage());
  const pods = await Promise.all([1, 2].map(async () => start('web', await network('web'))));
  await expectServed(pods);
  for (const { nameAt } of pods) expect(await nameAt('a')).toMatch(name);
  const namedLikeMember = core.startNode({ self: 'b', join: ['a'] }, await network('b'));
  await expect(namedLikeMember).rejects.toMatchObject({ code: 'DUPLICATE_NODE' });
});

test('a client under a shared name ignores the wrong settings of another, and notices that the servers have stopped', async () => {
  const network = await overNats({ below: ['here', 'here.*'] });
  const servers = await Promise.all(['a', 'b'].map(async (id) => start(id, await network(id), core.memoryStorage())));
  const pod = await start('web', await network('web'));
  await expectServed([pod]);
  const misconfigured = core.group('g0', core.register());
  const canary = await core.startNode({ self: 'web', cluster: core.colocated(['a', 'b']) }, await network('web'), misconfigured);
  onTestFinished(() => canary.stop());
  const obstacle = () => pod.node.status().groups.g0?.obstacle;
  expect(await lastValueFrom(interval(20).pipe(take(50), map(obstacle), distinct(), toArray()))).toEqual([undefined]);
  await Promise.all(servers.map(({ node }) => node.stop()));
  await expect.poll(obstacle, { timeout: 30_000 }).toMatch(/no member answers|not connected/);
});

test('a client whose certificate has another name does not start', async () => {
  const transport = await (await overTls())('web');
  await expect(start('web-7d9f8', transport)).rejects.toMatchObject({
    code: 'BAD_TLS',
    message: expect.stringContaining('for web'),
  });
});
