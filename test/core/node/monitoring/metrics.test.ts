import { type GroupStatus, METRICS, type Metrics } from '@synod/core';
import { expect, test } from 'vitest';
import { Cluster, follow, part } from '../cluster.js';

test('a node counts what callers asked and what became of it, elections and batches, for each group', () => {
  const told: [string, number | undefined, string | undefined][] = [];
  const metrics: Metrics = { count: (name, by, group) => void told.push([name, by, group]) };
  const cluster = new Cluster();
  for (const self of ['a', 'b', 'c'])
    cluster.add(
      self,
      part(({ bind }) => void bind(METRICS).toConstantValue(metrics)),
    );
  cluster.run(2000);
  const { leader, follower } = cluster;
  for (let i = 0; i < 3; i++) follow(cluster.client(follower).submit$({ add: 1 }));
  follow(cluster.client(follower).submit$({ explode: 'nobody' }));
  cluster.run(100);
  follow(cluster.client(follower).query$('total'));
  follow(cluster.client(follower).query$('nonsense'));
  cluster.run(100);
  for (const self of ['a', 'b', 'c']) if (self !== follower) follow(cluster.node(self).stop$());
  follow(cluster.client(follower).submit$({ add: 1 }, { deadline: 500 }));
  follow(cluster.client(follower).query$('total', { deadline: 500 }));
  cluster.run(2000);

  const { counts, durations, sizes } = cluster.node(follower).measures();
  const counted = Object.fromEntries(counts.filter(({ group }) => group === 'counters').map(({ name, value }) => [name, value]));
  expect(counted).toMatchObject({ 'commands.done': 4, 'commands.unknown': 1, 'reads.done': 2, 'reads.refused': 1, 'leader.changes': 1 });
  expect(cluster.node(leader).measures().counts).toContainEqual({ name: 'ballots', group: 'counters', value: expect.any(Number) });
  expect(durations.find(({ name }) => name === 'command')).toMatchObject({ group: 'counters', count: 5, longest: expect.closeTo(500, -2) });
  expect(durations.find(({ name }) => name === 'sync')).not.toHaveProperty('group');
  expect(sizes).toContainEqual(expect.objectContaining({ name: 'batch', group: 'counters', count: 2, sum: 5 }));
  expect(told).toContainEqual(['commands.done', 4, 'counters']);
});

test('the leader tells how far each learner is', () => {
  const cluster = Cluster.of();
  follow(cluster.client('a').submit$({ add: 1 }));
  cluster.run(5000);
  const { executed, chosen } = cluster.node(cluster.leader).status().groups.counters as GroupStatus;
  expect(executed).toEqual({ a: chosen, b: chosen, c: chosen });
  expect(cluster.node(cluster.follower).status().groups.counters).not.toHaveProperty('executed', expect.anything());
});
