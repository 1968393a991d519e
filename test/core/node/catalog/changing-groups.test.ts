import {
  createNode,
  group,
  initialMembers,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type Node,
  register,
} from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { Cluster, counterAt, follow } from '../cluster.js';

const jobsOf = (...parts: Parameters<typeof createNode>[1][]) => group('jobs', multiPaxos(), counterAt('x'), ...parts);
type Jobs = ReturnType<typeof jobsOf>;

/** A deployment whose nodes are replaced one by one by others that have more groups, or fewer. */
class Rollout extends Cluster {
  static begun(...groups: Jobs[]): Rollout {
    const cluster = new Rollout();
    for (const node of cluster.topology.nodes) cluster.add(node, ...groups);
    cluster.run(2000);
    return cluster;
  }

  replace(node: string, ...groups: Parameters<typeof createNode>[1][]): void {
    this.stop(node);
    this.run(5000);
    this.add(node, ...groups);
    this.run(6000);
  }

  stop(node: string): void {
    follow(this.node(node).stop$());
  }

  /** The reasons that block the rollout. */
  get unready(): readonly string[] {
    return [...this.nodes.values()].flatMap(({ node }) => whyNotReady(node.status()) ?? []);
  }

  add1(node: Node, jobs: Jobs): number | unknown {
    const { value, error } = this.#after(follow(node.of(jobs).submit$({ add: 1 })));
    return value ?? error;
  }

  #after<T>(told: T): T {
    this.run(6000);
    return told;
  }
}

test('a group is added while nodes are replaced one by one: each is ready, and the group serves once all have it', () => {
  const cluster = Rollout.begun();
  const [jobs, keys] = [jobsOf(), group('keys', register())];
  for (const node of ['a', 'b']) {
    cluster.replace(node, jobs, keys);
    expect(cluster.unready).toEqual([]);
    expect(cluster.node(node).status().groups.jobs).toMatchObject({ isNew: true, lackedBy: expect.arrayContaining(['c']) });
    expect(cluster.add1(cluster.node(node), jobs)).toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringMatching(/this group is missing from the program of (b, )?c/),
    });
  }
  cluster.replace('c', jobs, keys);
  expect(cluster.unready).toEqual([]);
  expect(cluster.add1(cluster.node('a'), jobs)).toBe(1);
  expect(cluster.node('a').status().groups.jobs).not.toHaveProperty('isNew');
});

test('a group is retired while nodes are replaced one by one: the last that has it is ready', () => {
  const jobs = jobsOf();
  const cluster = Rollout.begun(jobs);
  const last = cluster.leader === 'c' ? 'a' : 'c';
  const others = ['a', 'b', 'c']
    .filter((node) => node !== last)
    .sort((one) => (one === cluster.node('a').status().groups.jobs?.leader ? -1 : 1));
  for (const [i, node] of others.entries()) {
    cluster.replace(node);
    expect(cluster.unready).toEqual([]);
    if (i === 0) expect(cluster.add1(cluster.node(last), jobs)).toBe(1);
  }
  expect(cluster.add1(cluster.node(last), jobs)).toMatchObject({ code: expect.stringMatching(/UNAVAILABLE|UNKNOWN_OUTCOME/) });
  expect(cluster.node(last).status().groups.jobs).toMatchObject({ lackedBy: others.sort() });
  expect(cluster.unready).toEqual([]);
  // Taken back, it has all that it had.
  for (const node of others) cluster.replace(node, jobs);
  expect(cluster.node(last).status().groups.jobs).not.toHaveProperty('lackedBy');
  expect(cluster.add1(cluster.node(last), jobs)).toBeGreaterThan(1);
});

test('a group that is unavailable although all nodes have it makes them unready, and so does a first start that waits', () => {
  const jobs = jobsOf();
  const cluster = Rollout.begun(jobs);
  for (const node of ['a', 'b']) cluster.stop(node);
  cluster.run(20_000);
  expect(whyNotReady(cluster.node('c').status())).toMatch(/^group jobs: no node leads/m);
  const first = new Rollout();
  for (const node of ['a', 'b']) first.add(node, jobs);
  first.run(6000);
  expect(whyNotReady(first.node('a').status())).toMatch(/^group jobs: waiting for c, which has never run this group/m);
});

test('a node that lost its data and reaches no peer does not treat its groups as new', () => {
  const cluster = Rollout.begun(jobsOf());
  for (const node of ['a', 'b', 'c']) cluster.stop(node);
  cluster.storages.delete('a');
  cluster.add('a', jobsOf());
  cluster.run(6000);
  expect(whyNotReady(cluster.node('a').status())).toMatch(/^group jobs: waiting for b and c/m);
});

test('a group that comes after members have changed begins with the nodes that it names, and their changes include it', async () => {
  const cluster = Rollout.begun();
  const begin = (self: string, ...groups: Parameters<typeof createNode>[1][]): void => {
    cluster.nodes.delete(self);
    const storage = cluster.storages.get(self) ?? new MemoryStorage();
    cluster.storages.set(self, storage);
    const counters = group('counters', multiPaxos(), counterAt(self));
    const parts = [cluster.time(self.charCodeAt(0)), memoryTransport(cluster.network), memoryStorage(storage), counters, ...groups];
    const node = createNode({ self, join: ['a'] }, ...parts);
    cluster.nodes.set(self, { node, counters });
    follow(node.start$());
    cluster.run(2000);
  };
  const change = (changes: Parameters<Node['members']['change']>[0]): unknown => {
    const changed = follow(cluster.node('a').members.change$(changes));
    cluster.run(10_000);
    return changed.error ?? changed.completed;
  };
  begin('d');
  expect(change({ add: ['d'], remove: ['c'] })).toBe(true);
  cluster.stop('c');
  cluster.nodes.delete('c');

  // As the cluster began: with c, which is gone.
  cluster.replace('a', jobsOf());
  expect(cluster.log.join('\n')).toMatch(
    /group jobs is new on this node and has the initial members a, b, c, .*beginsWith\(\["a","b","d"\]\)/,
  );

  const jobs = jobsOf(initialMembers(['a', 'b', 'd']));
  for (const node of ['a', 'b']) cluster.replace(node, jobs);
  cluster.stop('d');
  begin('d', jobs);
  expect(cluster.unready).toEqual([]);
  expect(cluster.add1(cluster.node('d'), jobs)).toBe(1);

  begin('e', jobs);
  expect(change({ add: ['e'], remove: ['b'] })).toBe(true);
  expect(cluster.node('a').status().groups.jobs?.members).toEqual(['a', 'd', 'e']);
  cluster.stop('b');
  cluster.nodes.delete('b');
  for (const node of ['a']) cluster.replace(node, jobs);
  expect(cluster.add1(cluster.node('a'), jobs)).toBe(2);
});

test('renaming a group logs that its data are kept under the old name', () => {
  const cluster = Rollout.begun(jobsOf());
  cluster.replace('a', group('tasks', multiPaxos(), counterAt('a')));
  expect(cluster.log.join('\n')).toContain('this node has data of group jobs, which its program does not have, and none of group tasks');
});
