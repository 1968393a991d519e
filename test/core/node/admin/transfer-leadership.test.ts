import { memoryStorage, memoryTransport, type RunningNode, startNode } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { Cluster, counters, follow } from '../cluster.js';

/** The minimum duration of an unsolicited election in ms: the leader must be silent for longer. */
const ELECTION = 100;

/** Runs until a node other than `before` leads, and returns the elapsed ms. */
const untilAnotherLeads = (cluster: Cluster, before: string): number => {
  const began = cluster.scheduler.now();
  const leads = () =>
    cluster.topology.nodes.some(
      (self) => self !== before && cluster.nodes.has(self) && cluster.node(self).status().groups.counters?.leader === self,
    );
  while (!leads() && cluster.scheduler.now() < began + 5000) cluster.run(1);
  return cluster.scheduler.now() - began;
};

describe('a node that leads', () => {
  test('transfers leadership at once, and loses no command in flight', async () => {
    const cluster = Cluster.of();
    const before = cluster.leader;
    const added = ['a', 'b', 'c'].map((self) => follow(cluster.client(self).submit$({ add: 1 })));
    const handed = cluster.node(before).transferLeadership();
    expect(untilAnotherLeads(cluster, before)).toBeLessThan(ELECTION / 2);
    cluster.run(100);
    expect(await handed).toEqual(new Map([['counters', cluster.leader]]));
    expect(cluster.leader).not.toBe(before);
    expect(added.map(({ value }) => value).sort()).toEqual([1, 2, 3]);
  });

  test('leaves it to the node that is named', async () => {
    const cluster = Cluster.of();
    for (const to of [cluster.follower, cluster.leader]) {
      const handed = cluster.node(cluster.leader).transferLeadership({ to, groups: ['counters'] });
      cluster.run(100);
      expect(await handed).toEqual(new Map([['counters', to]]));
      expect(cluster.leader).toBe(to);
    }
  });

  test('remains the leader if no other node can take over, and reports why', async () => {
    const cluster = Cluster.of();
    const [first, second] = cluster.topology.nodes.filter((self) => self !== cluster.leader) as [string, string];
    follow(cluster.node(first).stop$());
    // The group is idle, so the failure takes a while to detect.
    cluster.run(3000);
    const toNobody = cluster.node(cluster.leader).transferLeadership({ to: first });
    const toStranger = cluster.node(cluster.leader).transferLeadership({ to: 'x' });
    const toItself = cluster.node(cluster.leader).transferLeadership({ to: cluster.leader });
    const refused = Promise.all([
      expect(toNobody).rejects.toMatchObject({
        code: 'NO_SUCCESSOR',
        message: expect.stringContaining(`${first} does not respond`),
      }),
      expect(toStranger).rejects.toMatchObject({ code: 'NO_SUCCESSOR', message: expect.stringContaining('x is not eligible to lead') }),
      expect(toItself).rejects.toMatchObject({ code: 'NO_SUCCESSOR' }),
    ]);
    cluster.run(100);
    await refused;
    const { leader } = cluster;
    expect(leader).not.toBe(second);
    const added = follow(cluster.client(leader).submit$({ add: 1 }));
    cluster.run(10);
    expect(added.value).toBe(1);
  });

  test('gets an error if a node other than the named one takes over', async () => {
    const cluster = Cluster.of();
    const { leader, follower: to } = cluster;
    const other = cluster.topology.nodes.find((node) => node !== leader && node !== to) as string;
    // The successor receives nothing from the moment at which it should take over.
    cluster.node(leader).events$.subscribe(({ event }) => {
      if (event !== 'stepped down') return;
      for (const node of [leader, other]) {
        const transport = cluster.network.find(node);
        if (transport === undefined) throw new Error('it is not there');
        const { send } = transport;
        transport.send = (target, frame) => target === to || send.call(transport, target, frame);
      }
    });
    const handed = expect(cluster.node(leader).transferLeadership({ to })).rejects.toMatchObject({ code: 'ANOTHER_LEADS' });
    cluster.run(2000);
    // Elected again, it is asked to leave the lead to the third.
    const toOther = cluster.node(leader).transferLeadership({ to: other });
    cluster.run(1000);
    await Promise.all([handed, toOther]);
    expect(cluster.leader).toBe(other);
  });

  test('gets an error if it names an unknown group', async () => {
    const cluster = Cluster.of();
    await expect(cluster.node('a').transferLeadership({ groups: ['orders'] })).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
  });
});

test('a node that does not lead has nothing to hand over', async () => {
  const cluster = Cluster.of();
  expect(await cluster.node(cluster.follower).transferLeadership()).toEqual(new Map());
});

test('a node that was started by startNode transfers leadership when it is stopped, which avoids an election timeout', async () => {
  const cluster = new Cluster();
  const starting = ['a', 'b', 'c'].map((self) =>
    startNode(
      { self, cluster: cluster.topology },
      cluster.time(self.charCodeAt(0)),
      memoryTransport(cluster.network),
      memoryStorage(),
      counters(self),
    ),
  );
  cluster.run(2000);
  const nodes = await Promise.all(starting);
  const leader = () => nodes.find((node) => node.status().state === 'running' && node.status().groups.counters?.leader === node.id);
  const first = leader() as RunningNode;
  const stopped = first.stop();
  cluster.run(ELECTION / 2);
  await stopped;
  expect(first.status().state).toBe('stopped');
  expect(leader()).toBeDefined();
});
