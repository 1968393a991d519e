import { type GroupStatus, group, METRICS, type Metrics, multiPaxos } from '@synod/core';
import { expect, test } from 'vitest';
import { counterAt } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { constantPart } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const counters = group('counters', multiPaxos(), counterAt('no node'));

test('a node counts call outcomes, elections and batches for each group', () => {
  const reported: [string, number | undefined, string | undefined][] = [];
  const metrics: Metrics = { count: (name, by, group) => void reported.push([name, by, group]) };
  const cluster = new VirtualCluster({ parts: [counters, constantPart(METRICS, metrics)] }).startAll();
  const leader = cluster.leader();
  const follower = cluster.follower();
  for (let i = 0; i < 3; i++) follow(cluster.node(follower).of(counters).submit$({ add: 1 }));
  follow(cluster.node(follower).of(counters).submit$({ explode: 'nobody' }));
  cluster.run(100);
  follow(cluster.node(follower).of(counters).query$('total'));
  follow(cluster.node(follower).of(counters).query$('nonsense'));
  cluster.run(100);
  for (const self of ['a', 'b', 'c']) if (self !== follower) cluster.stop(self);
  follow(cluster.node(follower).of(counters).submit$({ add: 1 }, { deadline: 500 }));
  follow(cluster.node(follower).of(counters).query$('total', { deadline: 500 }));
  cluster.run(2000);

  const { counts, durations, sizes } = cluster.node(follower).measures();
  const counted = Object.fromEntries(counts.filter(({ group }) => group === 'counters').map(({ name, value }) => [name, value]));
  expect(counted).toMatchObject({ 'commands.done': 4, 'commands.unknown': 1, 'reads.done': 2, 'reads.refused': 1, 'leader.changes': 1 });
  expect(cluster.node(leader).measures().counts).toContainEqual({ name: 'ballots', group: 'counters', value: expect.any(Number) });
  expect(durations.find(({ name }) => name === 'command')).toMatchObject({ group: 'counters', count: 5, longest: expect.closeTo(500, -2) });
  expect(durations.find(({ name }) => name === 'sync')).not.toHaveProperty('group');
  expect(sizes).toContainEqual(expect.objectContaining({ name: 'batch', group: 'counters', count: 2, sum: 5 }));
  expect(reported).toContainEqual(['commands.done', 4, 'counters']);
});

test('only the leader reports the progress of each learner', () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  follow(cluster.node('a').of(counters).submit$({ add: 1 }));
  cluster.run(5000);
  const { executed, chosen } = cluster.node(cluster.leader()).status().groups.counters as GroupStatus;
  expect(executed).toEqual({ a: chosen, b: chosen, c: chosen });
  expect(cluster.node(cluster.follower()).status().groups.counters).not.toHaveProperty('executed', expect.anything());
});
