import type { RunningNode } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** The minimum duration of an unsolicited election in ms: the leader must be silent for longer. */
const MIN_ELECTION_MS = 100;

/** Runs until a node other than `before` leads, and returns the elapsed ms. */
const untilAnotherLeads = (cluster: VirtualCluster, before: string): number => {
  const began = cluster.scheduler.now();
  const leads = () => cluster.running.some((id) => id !== before && cluster.node(id).status().groups.counters?.leader === id);
  while (!leads() && cluster.scheduler.now() < began + 5000) cluster.run(1);
  return cluster.scheduler.now() - began;
};

describe('a leader', () => {
  test('transfers leadership at once, and loses no command in flight', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const before = cluster.leader();
    const added = ['a', 'b', 'c'].map((self) => follow(cluster.node(self).of(counters).submit$({ add: 1 })));
    const transferred = cluster.node(before).transferLeadership();
    expect(untilAnotherLeads(cluster, before)).toBeLessThan(MIN_ELECTION_MS / 2);
    cluster.run(100);
    expect(await transferred).toEqual(new Map([['counters', cluster.leader()]]));
    expect(cluster.leader()).not.toBe(before);
    expect(added.map(({ value }) => value).sort()).toEqual([1, 2, 3]);
  });

  test('transfers leadership to the named node', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    for (const to of [cluster.follower(), cluster.leader()]) {
      const transferred = cluster.node(cluster.leader()).transferLeadership({ to, groups: ['counters'] });
      cluster.run(100);
      expect(await transferred).toEqual(new Map([['counters', to]]));
      expect(cluster.leader()).toBe(to);
    }
  });

  test('remains the leader if no other node can take over, and reports why', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const [first, second] = cluster.topology.nodes.filter((self) => self !== cluster.leader()) as [string, string];
    cluster.stop(first);
    // The group is idle, so the failure takes a while to detect.
    cluster.run(3000);
    const toStopped = cluster.node(cluster.leader()).transferLeadership({ to: first });
    const toUnknown = cluster.node(cluster.leader()).transferLeadership({ to: 'x' });
    const toItself = cluster.node(cluster.leader()).transferLeadership({ to: cluster.leader() });
    const refused = Promise.all([
      expect(toStopped).rejects.toMatchObject({
        code: 'NO_SUCCESSOR',
        message: expect.stringContaining(`${first} does not respond`),
      }),
      expect(toUnknown).rejects.toMatchObject({ code: 'NO_SUCCESSOR', message: expect.stringContaining('x is not eligible to lead') }),
      expect(toItself).rejects.toMatchObject({ code: 'NO_SUCCESSOR' }),
    ]);
    cluster.run(100);
    await refused;
    const leader = cluster.leader();
    expect(leader).not.toBe(second);
    const added = follow(cluster.node(leader).of(counters).submit$({ add: 1 }));
    cluster.run(10);
    expect(added.value).toBe(1);
  });

  test('gets an error if a node other than the named one takes over', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    const leader = cluster.leader();
    const to = cluster.follower();
    const other = cluster.topology.nodes.find((node) => node !== leader && node !== to) as string;
    // The successor receives nothing from the moment at which it should take over.
    cluster.node(leader).events$.subscribe(({ event }) => {
      if (event !== 'stepped down') return;
      cluster.network.sever([
        [leader, to],
        [other, to],
      ]);
    });
    const transferred = expect(cluster.node(leader).transferLeadership({ to })).rejects.toMatchObject({ code: 'ANOTHER_LEADS' });
    cluster.run(2000);
    // The old leader is elected again, and now transfers leadership to the third node.
    const toOther = cluster.node(leader).transferLeadership({ to: other });
    cluster.run(1000);
    await Promise.all([transferred, toOther]);
    expect(cluster.leader()).toBe(other);
  });

  test('gets an error if it names an unknown group', async () => {
    const cluster = new VirtualCluster({ parts: [counters] }).startAll();
    await expect(cluster.node('a').transferLeadership({ groups: ['orders'] })).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
  });
});

test('a leadership transfer on a follower does nothing', async () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  expect(await cluster.node(cluster.follower()).transferLeadership()).toEqual(new Map());
});

test('a node that was started by startNode transfers leadership when it is stopped, which avoids an election timeout', async () => {
  const cluster = new VirtualCluster({ parts: [counters] });
  const starting = cluster.topology.nodes.map((id) => cluster.startAsync(id));
  cluster.run(2000);
  const nodes = await Promise.all(starting);
  const leader = () => nodes.find((node) => node.status().state === 'running' && node.status().groups.counters?.leader === node.id);
  const first = leader() as RunningNode;
  const stopped = first.stop();
  cluster.run(MIN_ELECTION_MS / 2);
  await stopped;
  expect(first.status().state).toBe('stopped');
  expect(leader()).toBeDefined();
});
