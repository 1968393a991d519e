import { autoJoin, colocated, memoryStorage, type Node, type Part, service } from '@synod/core';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { expect, test } from 'vitest';
import { counters } from '../support/counters.js';
import { freePorts } from '../support/machine.js';
import { runningNatsServer } from '../support/nats-server.js';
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

test.each(Object.entries(NETWORKS))('a founder waits for the answers of the joining nodes in foundWith over %s', async (_, open) => {
  const { founder, transport } = await open();
  const starting = new Map<string, Pick<Node, 'status'>>();
  const watch = (self: string) => service((node) => ({ start: async () => void starting.set(self, node), stop: async () => {} }));
  const nodes = new RealTimeNodes({ parts: (self) => [transport(self), memoryStorage(), counters, watch(self)] });
  const foundWith = ['a', 'b', 'c'];
  const join = (self: string) => nodes.start({ self, join: [founder], foundWith });
  const early = [nodes.start({ self: 'a', cluster: colocated(['a']), foundWith }), join('b')];
  await expect.poll(() => starting.get('a')?.status().foundingWait?.reason).toMatch(/^c has not answered/);
  await Promise.all([...early, join('c')]);
  expect(await nodes.node('c').of(counters).submit({ add: 5 }, LONG_DEADLINE)).toBe(5);
});
