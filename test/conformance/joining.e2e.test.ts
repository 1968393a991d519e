import { type JoinOptions, type NodeOptions, type RunningNode, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import type { ContainerModule } from 'inversify';
import { filter, firstValueFrom } from 'rxjs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { cluster, counters } from '../support/counters.js';
import { directory } from '../support/machine.js';
import { type Joined, overNats, overTcp, overZeroMq, type Place } from './joining.js';

const transports: readonly (readonly [name: string, open: () => Promise<Joined>])[] = [
  ['TCP', overTcp],
  ['ZeroMQ', overZeroMq],
  ['NATS', overNats],
];

/** Calls wait until the cluster serves, however busy the machine is. */
const DEADLINE = { deadline: 60_000 };

const FIRST = ['a', 'b', 'c'];

/** Three nodes that know each other, on machines with a disk each, and what starts and stops others. */
const machines = async (open: () => Promise<Joined>) => {
  const transport = await open();
  const data = await directory();
  const places = await transport.places(FIRST);
  const running = new Map<string, RunningNode>();
  onTestFinished(async () => void (await Promise.all([...running.values()].map((node) => node.stop()))));
  const start = async (options: NodeOptions | JoinOptions, over: ContainerModule, disk = options.self): Promise<RunningNode> => {
    const node = await startNode(options, over, fileStorage({ directory: `${data}/${disk}` }), counters);
    running.set(options.self, node);
    return node;
  };
  const member = (self: string, at = places): Promise<RunningNode> => start({ self, cluster }, transport.member(self, at));
  const [a] = (await Promise.all(FIRST.map((self) => member(self)))) as [RunningNode];
  expect(await a.of(counters).submit({ add: 1 }, DEADLINE)).toBe(1);
  return {
    transport,
    places,
    member,
    at: (self: string): Place => places[self] as Place,
    node: (self: string): RunningNode => running.get(self) as RunningNode,
    join: (self: string, by: string, disk?: string) => start({ self, join: [by] }, transport.newcomer(), disk),
    stop: async (...selves: string[]): Promise<void> => {
      await Promise.all(selves.map((self) => running.get(self)?.stop()));
      for (const self of selves) running.delete(self);
    },
  };
};

const hasPeers = (node: RunningNode, ...names: readonly string[]) =>
  firstValueFrom(node.status$.pipe(filter(({ peers }) => Object.keys(peers).sort().join() === names.join())));

describe.each(transports)('over %s', (_, open) => {
  test('a node joins by one address, and the cluster continues without its initial nodes and stops connecting to them', async () => {
    const { transport, at, node, join, stop } = await machines(open);
    const [d, e] = (await Promise.all(['d', 'e'].map((self) => join(self, at('b').node)))) as [RunningNode, RunningNode];
    await d.of(counters).changeMembers({ add: ['d', 'e'] }, DEADLINE);
    await node('b')
      .of(counters)
      .changeMembers({ remove: ['a', 'c'] }, DEADLINE);
    await stop('a', 'c');
    expect(await d.of(counters).submit({ add: 2 }, DEADLINE)).toBe(3);
    if (transport.tellsPeers) await hasPeers(e, 'b', 'd');

    // The address by which it joined leads nowhere now, and its own is another.
    await stop('d');
    const again = await join('d', at('a').node);
    expect(await again.of(counters).submit({ add: 4 }, DEADLINE)).toBe(7);
  });

  test('a node that lost its disk and its machine is replaced by one of its name elsewhere', async ({ skip }) => {
    const { transport, at, node, join, stop } = await machines(open);
    if (!transport.answersStrangers) return skip();
    await stop('b');
    const b = await join('b', at('a').node, 'another disk');
    await node('a').members.change({ replace: ['b'] }, DEADLINE);
    await stop('c');
    expect(await b.of(counters).submit({ add: 2 }, DEADLINE)).toBe(3);
  });

  test('nodes that restart at new addresses are listed there, although the others are configured with the old ones', async () => {
    const { transport, places, member, node, stop } = await machines(open);
    for (const self of FIRST) {
      await stop(self);
      const moved = await transport.places([self]);
      const again = await member(self, { ...places, ...moved });
      expect(await again.of(counters).submit({ add: 1 }, DEADLINE)).toBeGreaterThan(1);
      const other = node(self === 'a' ? 'b' : 'a');
      // Gossip updates the member list independently of the connection status.
      await expect
        .poll(() => other.members.list().find((each) => each.node === self))
        .toMatchObject({ at: expect.stringContaining((moved[self] as Place).node), answers: true });
    }
  });

  test('a client joins by one address, and continues with members that it was not configured with', async () => {
    const { transport, at, join, stop } = await machines(open);
    const shop = await startNode({ self: 'shop', join: [at('a').client] }, transport.client(), counters);
    onTestFinished(() => shop.stop());
    expect(await shop.of(counters).submit({ add: 1 }, DEADLINE)).toBe(2);
    expect(shop.members.list().map((each) => each.node)).toEqual(FIRST);
    const [d] = (await Promise.all(['d', 'e'].map((self) => join(self, at('b').node)))) as [RunningNode];
    await d.of(counters).changeMembers({ add: ['d', 'e'] }, DEADLINE);
    await d.of(counters).changeMembers({ remove: ['a', 'b'] }, DEADLINE);
    await d.of(counters).changeMembers({ remove: ['c'] }, DEADLINE);
    if (transport.tellsPeers) await hasPeers(shop, 'd', 'e');
    await stop('a', 'b', 'c');
    expect(await shop.of(counters).submit({ add: 2 }, DEADLINE)).toBe(4);
  });
});
