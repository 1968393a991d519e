import * as core from '@synod/core';
import * as fast from '@synod/fast-paxos';
import * as file from '@synod/storage-file';
import * as nats from '@synod/transport-nats';
import * as tcp from '@synod/transport-tcp';
import { connect } from 'nats';
import { distinct, interval, lastValueFrom, map, take, toArray } from 'rxjs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { authority } from '../support/certificates.js';
import { directory as temporaryDirectory } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { freePeers } from '../support/sockets.js';
import { ReleasedBuild } from './released-build.js';

const CURRENT = { ...core, ...fast, ...file, ...nats, ...tcp };
type Synod = typeof CURRENT;
type Network = (synod: Synod, name: string) => Promise<core.Part>;

const build = ReleasedBuild.of('935859d5');
const packages = ['core', 'fast-paxos', 'storage-file', 'transport-nats', 'transport-tcp'].map((name) =>
  build.url(`packages/${name}/dist/index.js`),
);
const RELEASE_0_8: Synod = Object.assign({}, ...(await Promise.all(packages.map(({ href }) => import(href)))));

const overTls = async (): Promise<Network> => {
  const [{ a, b }, issuer] = await Promise.all([freePeers(), authority()]);
  const peers: Record<string, string> = { a, b };
  return async (synod, name) => {
    const { certificate: cert, key } = await issuer.issue(name, 'both');
    const listen = peers[name];
    return synod.tcpTransport({ ...(listen && { listen }), peers, tls: { key, cert, ca: issuer.certificate } });
  };
};

const overNats = async ({ below = ['>'], suppliesConnection = false } = {}): Promise<Network> => {
  const users = ['a', 'b', 'web'].map((user) => {
    const subscribe = [`synod.synod.${user}`, ...below.map((tokens) => `synod.synod.${user}.${tokens}`)];
    return { user, password: 'x', permissions: { publish: 'synod.synod.>', subscribe } };
  });
  const { url: servers } = await runningNatsServer(`authorization { users: ${JSON.stringify(users)} }`);
  return async (synod, user) => {
    if (!suppliesConnection) return synod.natsTransport({ servers, user, pass: 'x' });
    const connection = await connect({ servers, user, pass: 'x' });
    onTestFinished(() => connection.close());
    return synod.natsTransport({ connection });
  };
};

const start = async (synod: Synod, self: string, ...parts: readonly core.Part[]) => {
  const definition = {
    initial: { total: 0 },
    apply: (value: { total: number }, _: string) => ++value.total,
    read: (value: { total: number }, _: null) => value.total,
  };
  const groups = [synod.multiPaxos(), synod.fastPaxos()].map((protocol, i) => synod.group(`g${i}`, protocol, synod.state(definition)));
  const echo = synod.actor<{ kind: 'synod:submitQueries' }, { kind: 'sender'; node: string }>({
    name: 'echo',
    behavior: (mailbox$) => mailbox$.pipe(map(({ from }) => ({ effect: 'send', to: from, message: { kind: 'sender', node: from.node } }))),
  });
  const node = await synod.startNode({ self, cluster: synod.colocated(['a', 'b']) }, ...parts, ...groups, echo);
  onTestFinished(() => node.stop());
  const nameAt = async (server: string) => (await node.of(echo).ask({ kind: 'synod:submitQueries' }, { node: server })).node;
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
  test('use the shared name while a server runs 0.8, and their own names after its upgrade', async () => {
    const network = await createNetwork();
    const directory = await temporaryDirectory();
    const startB = async (synod: Synod) => start(synod, 'b', await network(synod, 'b'), synod.fileStorage({ directory }));
    await start(CURRENT, 'a', await network(CURRENT, 'a'), core.memoryStorage());
    const b = await startB(RELEASE_0_8);
    const oldPod = await start(RELEASE_0_8, 'web', await network(RELEASE_0_8, 'web'));
    const swap = core.swapTransport({ from: await network(CURRENT, 'web'), to: await network(CURRENT, 'web'), step: 2 });
    const pods = [await start(CURRENT, 'web', await network(CURRENT, 'web')), await start(CURRENT, 'web', swap)];
    await expectServed([...pods, oldPod]);
    for (const { nameAt } of pods) expect([await nameAt('b'), await nameAt('a')]).toEqual(['web', 'web']);

    await b.node.stop();
    await startB(CURRENT);
    for (const { nameAt } of pods) await expect.poll(() => nameAt('a'), { timeout: 30_000 }).toMatch(INSTANCE_NAME);
    await expectServed([...pods, oldPod]);
    expect(new Set(await Promise.all(pods.map(({ nameAt }) => nameAt('b')))).size).toBe(2);
  });
});

test.each([
  ['supplied connections have their own names', { suppliesConnection: true }, INSTANCE_NAME],
  ['too narrow permissions use the shared name', { below: ['here', 'here.*'] }, /^web$/],
])('NATS clients with %s', async (_, options, name) => {
  const network = await overNats(options);
  for (const id of ['a', 'b']) await start(CURRENT, id, await network(CURRENT, id), core.memoryStorage());
  const pods = await Promise.all([1, 2].map(async () => start(CURRENT, 'web', await network(CURRENT, 'web'))));
  await expectServed(pods);
  for (const { nameAt } of pods) expect(await nameAt('a')).toMatch(name);
  const namedLikeMember = core.startNode({ self: 'b', join: ['a'] }, await network(CURRENT, 'b'));
  await expect(namedLikeMember).rejects.toMatchObject({ code: 'DUPLICATE_NODE' });
});

test('a client under a shared name ignores the wrong settings of another, and notices that the servers have stopped', async () => {
  const network = await overNats({ below: ['here', 'here.*'] });
  const servers = await Promise.all(['a', 'b'].map(async (id) => start(CURRENT, id, await network(CURRENT, id), core.memoryStorage())));
  const pod = await start(CURRENT, 'web', await network(CURRENT, 'web'));
  await expectServed([pod]);
  const misconfigured = core.group('g0', core.register());
  const canary = await core.startNode({ self: 'web', cluster: core.colocated(['a', 'b']) }, await network(CURRENT, 'web'), misconfigured);
  onTestFinished(() => canary.stop());
  const obstacle = () => pod.node.status().groups.g0?.obstacle;
  expect(await lastValueFrom(interval(20).pipe(take(50), map(obstacle), distinct(), toArray()))).toEqual([undefined]);
  await Promise.all(servers.map(({ node }) => node.stop()));
  await expect.poll(obstacle, { timeout: 30_000 }).toMatch(/no member answers|not connected/);
});

test('a client whose certificate has another name does not start', async () => {
  const transport = await (await overTls())(CURRENT, 'web');
  await expect(start(CURRENT, 'web-7d9f8', transport)).rejects.toMatchObject({
    code: 'BAD_TLS',
    message: expect.stringContaining('for web'),
  });
});
