import { type JoinOptions, type NodeOptions, type RunningNode, startNode } from '@synod/core';
import type { ContainerModule } from 'inversify';
import { filter, firstValueFrom } from 'rxjs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { cluster, counters } from '../support/counters.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { smallFileStorage } from '../support/small-file-storage.js';
import { type Address, overNats, overTcp, overZeroMq, type TransportSetup } from './joining.js';

const transports: readonly (readonly [name: string, open: () => Promise<TransportSetup>])[] = [
  ['TCP', overTcp],
  ['ZeroMQ', overZeroMq],
  ['NATS', overNats],
];

const INITIAL_NODES = ['a', 'b', 'c'];

/** Starts three nodes with file storage, and returns functions that start and stop nodes. */
const startCluster = async (open: () => Promise<TransportSetup>) => {
  const transport = await open();
  const data = await directory();
  const addresses = await transport.addresses(INITIAL_NODES);
  const nodes = new RealTimeNodes({ parts: () => [counters] });
  const start = (options: NodeOptions | JoinOptions, over: ContainerModule, disk = options.self): Promise<RunningNode> =>
    nodes.start(options, over, smallFileStorage(`${data}/${disk}`));
  const member = (self: string, at = addresses): Promise<RunningNode> => start({ self, cluster }, transport.member(self, at));
  const [a] = (await Promise.all(INITIAL_NODES.map((self) => member(self)))) as [RunningNode];
  expect(await a.of(counters).submit({ add: 1 }, LONG_DEADLINE)).toBe(1);
  return {
    transport,
    addresses,
    member,
    at: (self: string): Address => addresses[self] as Address,
    node: (self: string) => nodes.node(self),
    join: (self: string, by: string, disk?: string) => start({ self, join: [by] }, transport.newcomer(), disk),
    stop: (...selves: string[]) => nodes.stop(...selves),
  };
};

const hasPeers = (node: RunningNode, ...names: readonly string[]) =>
  firstValueFrom(node.status$.pipe(filter(({ peers }) => Object.keys(peers).sort().join() === names.join())));

describe.each(transports)('over %s', (_, open) => {
  test('a node joins by one address, and the cluster continues without its initial nodes and stops connecting to them', async () => {
    const { at, node, join, stop } = await startCluster(open);
    const [d, e] = (await Promise.all(['d', 'e'].map((self) => join(self, at('b').node)))) as [RunningNode, RunningNode];
    await d.of(counters).changeMembers({ add: ['d', 'e'] }, LONG_DEADLINE);
    await node('b')
      .of(counters)
      .changeMembers({ remove: ['a', 'c'] }, LONG_DEADLINE);
    await stop('a', 'c');
    expect(await d.of(counters).submit({ add: 2 }, LONG_DEADLINE)).toBe(3);
    await hasPeers(e, 'b', 'd');

    // Node d restarts on a new port, with a join address at which no node listens any more.
    await stop('d');
    const again = await join('d', at('a').node);
    expect(await again.of(counters).submit({ add: 4 }, LONG_DEADLINE)).toBe(7);
  });

  test('nodes that restart at new addresses are listed there, although the others are configured with the old ones', async () => {
    const { transport, addresses, member, node, stop } = await startCluster(open);
    for (const self of INITIAL_NODES) {
      await stop(self);
      const moved = await transport.addresses([self]);
      const again = await member(self, { ...addresses, ...moved });
      expect(await again.of(counters).submit({ add: 1 }, LONG_DEADLINE)).toBeGreaterThan(1);
      const other = node(self === 'a' ? 'b' : 'a');
      // Gossip updates the member list independently of the connection status.
      await expect
        .poll(() => other.members.list().find((each) => each.node === self))
        .toMatchObject({ at: expect.stringContaining((moved[self] as Address).node), answers: true });
    }
  });

  test('a client joins by one address, and continues with members that it was not configured with', async () => {
    const { transport, at, join, stop } = await startCluster(open);
    const shop = await startNode({ self: 'shop', join: [at('a').client] }, transport.client(), counters);
    onTestFinished(() => shop.stop());
    expect(await shop.of(counters).submit({ add: 1 }, LONG_DEADLINE)).toBe(2);
    expect(shop.members.list().map((each) => each.node)).toEqual(INITIAL_NODES);
    const [d] = (await Promise.all(['d', 'e'].map((self) => join(self, at('b').node)))) as [RunningNode];
    await d.of(counters).changeMembers({ add: ['d', 'e'] }, LONG_DEADLINE);
    await d.of(counters).changeMembers({ remove: ['a', 'b'] }, LONG_DEADLINE);
    await d.of(counters).changeMembers({ remove: ['c'] }, LONG_DEADLINE);
    await hasPeers(shop, 'd', 'e');
    await stop('a', 'b', 'c');
    expect(await shop.of(counters).submit({ add: 2 }, LONG_DEADLINE)).toBe(4);
  });
});

// ZeroMQ replies only to the address that it knows for a name.
test.each(transports.filter(([name]) => name !== 'ZeroMQ'))(
  'over %s, a node that lost its machine is replaced by one with its name at a new address',
  async (_, open) => {
    const { at, node, join, stop } = await startCluster(open);
    await stop('b');
    const b = await join('b', at('a').node, 'another disk');
    await node('a').members.change({ replace: ['b'] }, LONG_DEADLINE);
    await stop('c');
    expect(await b.of(counters).submit({ add: 2 }, LONG_DEADLINE)).toBe(3);
  },
);
