import { autoJoin, colocated, createNode, memoryStorage, type Node, type Part, service } from '@synod/core';
import { TRANSPORT } from '@synod/core/transport';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { expect, test } from 'vitest';
import { counters } from '../support/counters.js';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
import { part } from '../support/part.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';

interface Network {
  /** The address of node a. */
  readonly founder: string;
  transport(self: string): Part;
}

const onPorts = async (transportAt: (endpoint: string) => Part): Promise<Network> => {
  const ports = await freePorts(3);
  const at = (self: string): string => `tcp://127.0.0.1:${ports['abc'.indexOf(self)]}`;
  return { founder: at('a'), transport: (self) => transportAt(at(self)) };
};

const NETWORKS: Readonly<Record<string, () => Promise<Network>>> = {
  TCP: () => onPorts((listen) => tcpTransport({ listen })),
  ZeroMQ: () => onPorts((bind) => zmqTransport({ bind })),
  async NATS() {
    const { url } = await runningNatsServer();
    return { founder: 'a', transport: () => natsTransport({ servers: [url] }) };
  },
};

test.each(Object.entries(NETWORKS))('a lone founder that has lost its data rejoins its grown cluster over %s', async (_, open) => {
  const { founder, transport } = await open();
  const nodes = new RealTimeNodes({ parts: (self) => [transport(self), memoryStorage(), counters, autoJoin()] });
  const startFounder = () => nodes.start({ self: 'a', cluster: colocated(['a']) });
  const add = (self: string, amount: number) => nodes.node(self).of(counters).submit({ add: amount }, LONG_DEADLINE);
  const isAdmitted = (self: string): boolean => nodes.node(self).status().groups.counters?.admitted === true;
  await startFounder();
  await add('a', 5);
  await Promise.all(['b', 'c'].map((self) => nodes.start({ self, join: [founder] })));
  await nodes.node('a').members.change({ add: ['b'], force: true });
  await nodes.node('a').members.change({ add: ['c'] });
  await nodes.stop('a');
  await startFounder();
  expect(await add('a', 1)).toBe(6);
  await expect.poll(() => isAdmitted('a'), { timeout: 60_000 }).toBe(true);
});

test.each(Object.entries(NETWORKS))('a founder and a joining node wait until the cluster is initialized over %s', async (_, open) => {
  const { founder, transport } = await open();
  const starting = new Map<string, Pick<Node, 'status' | 'init'>>();
  const watch = (self: string) => service((node) => ({ start: async () => void starting.set(self, node), stop: async () => {} }));
  const nodes = new RealTimeNodes({ parts: (self) => [transport(self), memoryStorage(), counters, watch(self)] });
  const started = [
    nodes.start({ self: 'a', cluster: colocated(['a']), init: false }),
    nodes.start({ self: 'b', join: [founder], init: false }),
  ];
  await expect.poll(() => starting.get('a')?.status().foundingWait?.advice).toContain('"synod init"');
  expect([starting.get('b')?.init(), starting.get('a')?.init()]).toEqual([false, true]);
  await Promise.all(started);
  expect(await nodes.node('b').of(counters).submit({ add: 5 }, LONG_DEADLINE)).toBe(5);
});

test.each<[string, Part, boolean]>([
  ['TCP on loopback', tcpTransport({ listen: '127.0.0.1:7101', peers: { b: 'localhost:7102' } }), true],
  ['TCP with a remote peer', tcpTransport({ listen: '127.0.0.1:7101', peers: { b: 'shop-b.invalid:7101' } }), false],
  ['ZeroMQ on loopback', zmqTransport({ bind: 'tcp://127.0.0.1:7101', peers: { b: 'tcp://[::1]:7102' } }), true],
  ['ZeroMQ with a remote peer', zmqTransport({ bind: 'tcp://127.0.0.1:7101', peers: { b: 'tcp://shop-b.invalid:7101' } }), false],
  ['NATS on loopback', natsTransport({ servers: 'nats://127.0.0.1:4222' }), true],
  ['NATS with a remote server', natsTransport({ servers: 'nats://nats.invalid:4222' }), false],
])('only a local transport is a development setup: %s', (_, transport, isLocal) => {
  let found: boolean | undefined;
  const watch = part(({ onActivation }) =>
    onActivation(TRANSPORT, (_, each) => {
      found = each.isLocal;
      return each;
    }),
  );
  // The node is not started, so it opens no socket.
  createNode({ self: 'a', cluster: colocated(['a', 'b']) }, transport, watch, memoryStorage(), counters);
  expect(found).toBe(isLocal);
});
