import { group, initialMembers, multiPaxos, type Node, type Part, register } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, onTestFinished, test, vi } from 'vitest';
import { counterAt, counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const jobsOf = (...parts: Part[]) => group('jobs', multiPaxos(), counterAt('x'), ...parts);
type Jobs = ReturnType<typeof jobsOf>;

/** A deployment whose nodes are replaced one by one by others that have more groups, or fewer. */
class Rollout extends VirtualCluster {
  static started(...groups: Jobs[]): Rollout {
    return new Rollout().startAll(undefined, { parts: [counters, ...groups] });
  }

  replace(node: string, ...groups: Part[]): void {
    this.stop(node).run(5000);
    this.start(node, { parts: [counters, ...groups] });
    this.run(6000);
  }

  /** The reasons that block the rollout. */
  get unready(): readonly string[] {
    return this.running.flatMap((id) => whyNotReady(this.node(id).status()) ?? []);
  }

  increment(node: Node, jobs: Jobs): number | unknown {
    const call = follow(node.of(jobs).submit$({ add: 1 }));
    this.run(6000);
    return call.value ?? call.error;
  }
}

test('a group is added while nodes are replaced one by one: each is ready, and the group serves once all have it', () => {
  const cluster = Rollout.started();
  const [jobs, keys] = [jobsOf(), group('keys', register())];
  for (const node of ['a', 'b']) {
    cluster.replace(node, jobs, keys);
    expect(cluster.unready).toEqual([]);
    expect(cluster.node(node).status().groups.jobs).toMatchObject({ isNew: true, lackedBy: expect.arrayContaining(['c']) });
    expect(cluster.increment(cluster.node(node), jobs)).toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringMatching(/this group is missing from the program of (b, )?c/),
    });
  }
  cluster.replace('c', jobs, keys);
  expect(cluster.unready).toEqual([]);
  expect(cluster.increment(cluster.node('a'), jobs)).toBe(1);
  expect(cluster.node('a').status().groups.jobs).not.toHaveProperty('isNew');
});

test('a group is retired while nodes are replaced one by one: the last that has it is ready', () => {
  const jobs = jobsOf();
  const cluster = Rollout.started(jobs);
  const last = cluster.leader() === 'c' ? 'a' : 'c';
  const others = ['a', 'b', 'c']
    .filter((node) => node !== last)
    .sort((one) => (one === cluster.node('a').status().groups.jobs?.leader ? -1 : 1));
  for (const [i, node] of others.entries()) {
    cluster.replace(node);
    expect(cluster.unready).toEqual([]);
    if (i === 0) expect(cluster.increment(cluster.node(last), jobs)).toBe(1);
  }
  expect(cluster.increment(cluster.node(last), jobs)).toMatchObject({ code: expect.stringMatching(/UNAVAILABLE|UNKNOWN_OUTCOME/) });
  expect(cluster.node(last).status().groups.jobs).toMatchObject({ lackedBy: others.sort() });
  expect(cluster.unready).toEqual([]);
  // After a rollback, the group has all its data.
  for (const node of others) cluster.replace(node, jobs);
  expect(cluster.node(last).status().groups.jobs).not.toHaveProperty('lackedBy');
  expect(cluster.increment(cluster.node(last), jobs)).toBeGreaterThan(1);
});

test('a group that is unavailable although all nodes have it makes them unready, and so does a first start that waits', () => {
  const jobs = jobsOf();
  const cluster = Rollout.started(jobs);
  cluster.stop('a', 'b');
  cluster.run(20_000);
  expect(whyNotReady(cluster.node('c').status())).toMatch(/^group jobs: no node leads/m);
  const first = new Rollout();
  for (const node of ['a', 'b']) first.start(node, { parts: [counters, jobs] });
  first.run(6000);
  expect(whyNotReady(first.node('a').status())).toMatch(/^group jobs: waiting for c, which has never run this group/m);
});

test('a node that lost its data and reaches no peer does not treat its groups as new', () => {
  const cluster = Rollout.started(jobsOf());
  cluster.stop('a', 'b', 'c');
  cluster.storages.delete('a');
  cluster.start('a', { parts: [counters, jobsOf()] });
  cluster.run(6000);
  expect(whyNotReady(cluster.node('a').status())).toMatch(/^group jobs: waiting for b and c/m);
});

test('a group added after a membership change starts with the members that it names, and takes part in later changes', async () => {
  const cluster = Rollout.started();
  const begin = (self: string, ...groups: Part[]): void => {
    cluster.start(self, { join: ['a'], parts: [counters, ...groups] });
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
  cluster.replace('a', jobsOf(initialMembers(['a', 'b', 'c'])));
  expect(cluster.log.join('\n')).toMatch(
    /group jobs is new on this node and has the initial members a, b, c, .*no longer has c.*initialMembers/,
  );

  const jobs = jobsOf(initialMembers(['a', 'b', 'd']));
  for (const node of ['a', 'b']) cluster.replace(node, jobs);
  cluster.stop('d');
  begin('d', jobs);
  expect(cluster.unready).toEqual([]);
  expect(cluster.increment(cluster.node('d'), jobs)).toBe(1);

  begin('e', jobs);
  expect(change({ add: ['e'], remove: ['b'] })).toBe(true);
  expect(cluster.node('a').status().groups.jobs?.members).toEqual(['a', 'd', 'e']);
  cluster.stop('b');
  cluster.replace('a', jobs);
  expect(cluster.increment(cluster.node('a'), jobs)).toBe(2);
});

test('a node refuses to start with a renamed group, until the old name is listed as retired', () => {
  const cluster = Rollout.started(jobsOf());
  const tasks = group('tasks', multiPaxos(), counterAt('a'));
  for (let attempt = 0; attempt < 2; attempt++)
    expect(() => cluster.replace('a', tasks)).toThrow(/has data of group jobs, .* none of group tasks, .* SYNOD_RETIRED_GROUPS=jobs$/);
  vi.stubEnv('SYNOD_RETIRED_GROUPS', 'other, jobs');
  onTestFinished(() => void vi.unstubAllEnvs());
  cluster.replace('a', tasks);
  expect(cluster.node('a').status().groups.tasks).toMatchObject({ isNew: true });
});

test('a release that added a group is rolled back, beside a group that was never used', () => {
  const [cluster, keys] = [Rollout.started(), group('keys', register())];
  for (const groups of [[keys], [keys, jobsOf()], [keys]]) for (const node of ['a', 'b', 'c']) cluster.replace(node, ...groups);
  expect(cluster.unready).toEqual([]);
});
