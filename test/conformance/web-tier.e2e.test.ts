import {
  colocated,
  logger,
  MemoryStorage,
  memoryStorage,
  type Part,
  type RunningNode,
  replicated,
  silentLogger,
  swapTransport,
} from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { connect } from '@synod/run';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { describe, expect, onTestFinished, test } from 'vitest';
import { authority } from '../support/certificates.js';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { freePeers } from '../support/sockets.js';
import { tlsConfiguration } from '../transport-nats/server-configuration.js';

const IDS = ['a', 'b', 'c'] as const;
type Id = (typeof IDS)[number];
const MAX_CLIENTS = 3;
const PATIENT = { deadline: WAIT_TIMEOUT_MS };
const POLL = { timeout: WAIT_TIMEOUT_MS };

const counter = replicated({ initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });

/** The transports of the members and clients, and the clients' `SYNOD_PEERS`. */
interface Network {
  readonly member: (id: Id) => Part;
  readonly client: () => Part;
  readonly peers: string;
}

const listOf = (addresses: Record<Id, string>): string => IDS.map((id) => `${id}=${addresses[id]}`).join();

const tcp = async (): Promise<Network> => {
  const peers = await freePeers();
  const member = (id: Id) => tcpTransport({ listen: peers[id], peers, maxConnections: MAX_CLIENTS });
  return { member, client: () => tcpTransport(), peers: listOf(peers) };
};

const tcpSwap = async (): Promise<Network> => {
  const [from, to] = [await tcp(), await tcp()];
  return { ...from, member: (id) => swapTransport({ from: from.member(id), to: to.member(id), step: 1 }) };
};

const zmq = async (): Promise<Network> => {
  const [peers, doors] = [await freePeers(), await freePeers()];
  const member = (id: Id) => zmqTransport({ bind: peers[id], peers, clientBind: doors[id], maxClients: MAX_CLIENTS });
  return { member, client: () => zmqTransport(), peers: listOf(doors) };
};

const natsAt = (members: string, clients = members): Network => ({
  member: () => natsTransport({ servers: members }),
  client: () => natsTransport({ servers: clients }),
  peers: IDS.join(),
});

/** The layout that the NATS transport's README recommends: the members have a server that clients do not know. */
const splitNats = async (): Promise<Network> => {
  const [route] = await freePorts(1);
  const at = `127.0.0.1:${route}`;
  const members = await runningNatsServer(`cluster { name: test, listen: "${at}", no_advertise: true }`);
  const clients = await runningNatsServer(
    `max_connections: ${MAX_CLIENTS}\ncluster { name: test, listen: "127.0.0.1:-1", no_advertise: true, routes: ["nats://${at}"] }`,
  );
  return natsAt(members.url, clients.url);
};

const membersOn = (network: Network, name: string): RealTimeNodes => {
  const storages = new Map<string, MemoryStorage>(IDS.map((id) => [id, new MemoryStorage()]));
  return new RealTimeNodes({ name, parts: (id) => [network.member(id as Id), memoryStorage(storages.get(id)), counter] });
};

const clientOn = async (network: Pick<Network, 'client' | 'peers'>) => {
  const log: string[] = [];
  const failures: Error[] = [];
  const env = { SYNOD_CLUSTER: 'shop', SYNOD_PEERS: network.peers };
  const node = await connect([counter, network.client(), logger({ ...silentLogger, warn: (line) => log.push(line) })], { env });
  node.failure$.subscribe((error) => failures.push(error));
  onTestFinished(() => node.stop());
  return { node, log, failures };
};

const add = (node: RunningNode, options = PATIENT): Promise<number> => node.of(counter).add(2, options);

/** Checks that the client's readiness, its log and a call's error all match `reason`, and that it has not failed. */
const expectReason = async ({ node, log, failures }: Awaited<ReturnType<typeof clientOn>>, reason: RegExp): Promise<void> => {
  await expect.poll(() => whyNotReady(node.status()) ?? '', POLL).toMatch(reason);
  await expect(add(node, { deadline: 50 })).rejects.toThrow(reason);
  await expect.poll(() => log.join('\n'), POLL).toMatch(reason);
  expect(failures).toEqual([]);
};

test.each([
  ['TCP', tcp],
  ['TCP during a swap', tcpSwap],
  ['ZeroMQ', zmq],
  ['NATS', splitNats],
])('over %s, every member writes after each restart, beside twice the allowed number of clients', async (_, create) => {
  const network = await create();
  const members = membersOn(network, 'shop');
  await members.startAll();
  let total = await add(members.node('a'));
  const clients = await Promise.all(Array.from({ length: 2 * MAX_CLIENTS }, () => clientOn(network)));
  for (const id of IDS) {
    await members.stop(id);
    await members.start(id);
    for (const node of members.running.values()) {
      await expect.poll(() => IDS.filter((peer) => node.status().peers[peer] === 'connected'), POLL).toHaveLength(2);
      expect(await add(node)).toBe((total += 2));
    }
  }
  expect(await Promise.any(clients.map(({ node }) => add(node)))).toBeGreaterThan(total);
  expect(clients.flatMap(({ failures }) => failures)).toEqual([]);
});

describe('a surplus client names the limit, and is served once a connection is free', () => {
  test('over TCP', async () => {
    const network = await tcp();
    const members = membersOn(network, 'shop');
    await members.startAll();
    const admitted = await Promise.all(Array.from({ length: MAX_CLIENTS }, () => clientOn(network)));
    for (const { node } of admitted) await expect.poll(() => Object.values(node.status().peers), POLL).toEqual(IDS.map(() => 'connected'));
    const starting = await clientOn(network);
    const peers = Object.fromEntries(network.peers.split(',').map((entry) => entry.split('=')));
    const running = await new RealTimeNodes().start(
      { self: 'script', name: 'shop', cluster: colocated(IDS) },
      tcpTransport({ peers }),
      counter,
    );
    await expectReason(starting, /limit of 3 clients \(maxConnections\)/);
    await expectReason({ ...starting, node: running }, /limit of 3 clients \(maxConnections\)/);
    await Promise.all(admitted.map(({ node }) => node.stop()));
    expect(await add(starting.node)).toBe(2);
  });

  test.each(['without', 'with'])('over NATS %s TLS', async (tlsUse) => {
    const ca = await authority();
    const server = await runningNatsServer(`max_connections: 2\n${tlsUse === 'with' ? await tlsConfiguration(ca) : ''}`);
    const client = () => natsTransport({ servers: server.url, ...(tlsUse === 'with' && { tls: { ca: ca.certificate } }) });
    const members = new RealTimeNodes({ name: 'shop', ids: ['a'], parts: () => [client(), memoryStorage(), counter] });
    await members.startAll();
    const admitted = await clientOn({ client, peers: 'a' });
    await add(admitted.node);
    const surplus = await clientOn({ client, peers: 'a' });
    await expectReason(surplus, /connection limit \(max_connections\)/);
    await admitted.node.stop();
    expect(await add(surplus.node)).toBe(4);
  });
});

test.each([
  ['TCP', tcp, /named "shop-2" instead of "shop"/],
  ['ZeroMQ', zmq, /named "shop-2" instead of "shop"/],
  ['NATS', async () => natsAt((await runningNatsServer()).url), /cluster (name|is no longer named "shop"), as after a restore/],
])('over %s, running and new clients explain that a restore has renamed the cluster', async (_, create, reason) => {
  const network = await create();
  const before = membersOn(network, 'shop');
  await before.startAll();
  const running = await clientOn(network);
  await add(running.node);
  await before.stopAll();
  await membersOn(network, 'shop-2').startAll();
  // Over ZeroMQ, each member counts as connected from its handshake until its first reply, which would hide the reason from a call.
  const reasons = (): string[] => Object.values(running.node.status().whyDisconnected ?? {});
  await expect.poll(reasons, POLL).toEqual(IDS.map(() => expect.stringMatching(reason)));
  await Promise.all([expectReason(running, reason), expectReason(await clientOn(network), reason)]);
});
