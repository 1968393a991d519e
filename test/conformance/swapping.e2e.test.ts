import { colocated, group, multiPaxos, quorums, type RunningNode, topology } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { DEPLOYMENTS, type Deployment } from '../../examples/topologies/src/deployments.js';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../support/counters.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { byTier } from '../support/tier.js';
import type { Address } from './joining.js';
import { EVERY_SWAP, machinesFor, TRANSPORTS } from './swapping.js';

const ADD = { add: 1 };

describe.each([
  { protocol: 'Multi-Paxos', counters: group('counters', multiPaxos(), counter) },
  { protocol: 'Fast Paxos', counters: group('counters', fastPaxos(), counter) },
])('a cluster of $protocol that grew by join', ({ counters }) => {
  const cluster = colocated(['a']);

  test('serves every node and a client after each change of transport', async () => {
    const { start, startClient, stopAll } = await machinesFor(counters);
    let total = 0;
    for (const [round, name] of byTier(EVERY_SWAP.slice(0, 4), EVERY_SWAP).entries()) {
      const transport = await TRANSPORTS[name]();
      const addresses = await transport.addresses(['a']);
      const founder = addresses.a as Address;
      const nodes: RunningNode[] = [];
      // In every second round the founder starts last.
      for (const self of round % 2 === 0 ? 'abc' : 'cba')
        nodes.push(
          await (self === 'a'
            ? start({ self, cluster }, transport.member(self, addresses))
            : start({ self, join: [founder.node] }, transport.newcomer())),
        );
      if (round === 0) for (const self of 'bc') await nodes[0]?.members.change({ add: [self], force: true }, LONG_DEADLINE);
      nodes.push(await startClient({ self: 'shop', join: [founder.client] }, transport.client()));
      for (const node of nodes) expect([name, await node.of(counters).submit(ADD, LONG_DEADLINE)]).toEqual([name, ++total]);
      await stopAll();
    }
  });
});

test('a member that was added with "joins: true" keeps its configuration across changes of transport', async () => {
  const counters = group('counters', multiPaxos(), counter);
  const cluster = colocated(['a']);
  const { start, stopAll } = await machinesFor(counters);
  for (const [round, name] of EVERY_SWAP.slice(0, 3).entries()) {
    const transport = await TRANSPORTS[name]();
    const addresses = await transport.addresses(['a', 'b']);
    const a = await start({ self: 'a', cluster }, transport.member('a', { a: addresses.a as Address }));
    const b = await start({ self: 'b', cluster, joins: true }, transport.member('b', addresses));
    if (round === 0) await a.members.change({ add: ['b'], force: true }, LONG_DEADLINE);
    expect(await b.of(counters).submit(ADD, LONG_DEADLINE)).toBe(round + 1);
    await stopAll();
  }
});

describe('each deployment of examples/topologies keeps its data and serves after each change of transport', () => {
  const deployments = Object.entries(DEPLOYMENTS).map(([name, { roles, quorums: rule }]) => ({
    name,
    roles,
    counters: group('counters', multiPaxos(), counter, quorums(rule)),
  }));
  const fastApart = {
    name: 'apart, with Fast Paxos',
    roles: (DEPLOYMENTS.apart as Deployment).roles,
    counters: group('counters', fastPaxos(), counter),
  };

  test.each([...deployments, fastApart])('$name', async ({ roles, counters }) => {
    const cluster = topology(roles);
    const { start, startClient, stopAll } = await machinesFor(counters);
    let total = 0;
    for (const [round, name] of EVERY_SWAP.slice(0, byTier(2, 4)).entries()) {
      const transport = await TRANSPORTS[name]();
      const addresses = await transport.addresses(cluster.nodes);
      const order = round % 2 === 0 ? cluster.nodes : cluster.nodes.toReversed();
      const nodes = await Promise.all(order.map((self) => start({ self, cluster }, transport.member(self, addresses))));
      const client = await startClient({ self: 'shop', join: [(addresses[order[0] as string] as Address).client] }, transport.client());
      for (const node of [client, ...nodes.filter(({ id }) => cluster.plays(id, 'proposer'))])
        expect([name, await node.of(counters).submit(ADD, LONG_DEADLINE)]).toEqual([name, ++total]);
      await stopAll();
    }
  });
});
