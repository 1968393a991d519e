import {
  colocated,
  createNode,
  group,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  register,
  sets,
  type Topology,
  topology,
} from '@synod/core';
import { expect, test } from 'vitest';
import { counters } from '../../../support/counters.js';
import { MembersCluster } from './members-cluster.js';

test('registers follow the only log of a deployment when members are replaced, added and removed, while they serve', () => {
  const cluster = new MembersCluster().startAll();
  const keys = Array.from({ length: 100 }, (_, i) => `key ${i}`);
  for (const key of keys) cluster.increment('a', key);
  cluster.run(500);
  cluster.remove('a', 'key 7');
  cluster.wipe('b');
  cluster.start('b', { joins: true });
  const callers = cluster.keepIncrementing('c', 'busy');
  expect(cluster.change('a', { replace: ['b'] })).toBe('done');
  cluster.start('d', { joins: true });
  expect(cluster.change('b', { add: ['d'] })).toBe('done');
  expect(cluster.change('c', { remove: ['a'] })).toBe('done');
  cluster.stop('a');
  const busy = callers.end();
  expect(cluster.change('b', { remove: ['c'] })).toBe('done');
  // None of the nodes that first held the keys is left.
  cluster.stop('c');
  expect(busy).toBeGreaterThan(100);
  expect(cluster.read('d', 'busy')).toBe(busy);
  expect(keys.map((key) => cluster.read('b', key))).toEqual(keys.map((key) => (key === 'key 7' ? undefined : 1)));
  expect(cluster.status('d').members).toEqual(['b', 'd']);
});

test('a call that a removed node may have executed soon ends with an unknown outcome', () => {
  const cluster = new MembersCluster().startAll();
  const outside = Array.from({ length: 6 }, (_, i) => `outside-${i}`);
  for (const each of outside) cluster.start(each);
  cluster.run(500);
  for (const each of outside) cluster.setOnce(each, 'x');
  cluster.run(100);
  cluster.stop('b');
  const calls = outside.map((each) => cluster.setOnce(each, each, 60_000));
  cluster.run(100);
  // Each client picks a member at random. These picked b.
  const open = calls.filter(({ completed }) => !completed);
  expect(open).not.toEqual([]);
  expect(cluster.change('a', { remove: ['b'] })).toBe('done');
  cluster.run(1000);
  for (const { error } of open)
    expect(error).toMatchObject({ code: 'UNKNOWN_OUTCOME', message: expect.stringContaining('b is no longer a member') });
});

test('a node that loses its disk again after it was replaced is served by the others', () => {
  const cluster = new MembersCluster().startAll();
  const lose = (): void => {
    cluster.wipe('c');
    cluster.start('c', { joins: true });
    cluster.run(1000);
  };
  lose();
  expect(cluster.change('a', { replace: ['c'] })).toBe('done');
  // Each incarnation picks its first proposer at random.
  const calls = Array.from({ length: 6 }, (_, i) => {
    lose();
    const call = cluster.setOnce('c', `key ${i}`);
    cluster.run(1000);
    return call;
  });
  expect(calls.map(({ completed, error }) => error ?? completed)).toEqual(calls.map(() => true));
});

test('a membership change that would leave the registers without quorums is refused', () => {
  const two = ['a', 'b', 'c'].flatMap((one, i, all) => all.slice(i + 1).map((other) => [one, other]));
  const cluster = new MembersCluster(sets({ phase1: two, phase2: two })).startAll();
  expect(cluster.change('a', { remove: ['c'] })).toContain('group counts, which has the same members');
  cluster.increment('a', 'x');
  cluster.run(500);
  expect(cluster.read('b', 'x')).toBe(1);
});

test('membersOf must name a group that can decide the membership of the registers', () => {
  const made =
    (membersOf: string, placed: Topology = colocated(['a', 'b', 'c'])) =>
    () =>
      createNode(
        { self: 'a', cluster: placed },
        memoryTransport(new MemoryNetwork()),
        memoryStorage(),
        counters,
        group('counts', register({ membersOf })),
      );
  expect(made('counters')).not.toThrow();
  expect(made('orders')).toThrow(expect.objectContaining({ code: 'CANNOT_FOLLOW', message: expect.stringContaining('no such group') }));
  expect(made('counts')).toThrow(expect.objectContaining({ code: 'CANNOT_FOLLOW' }));
  const apart = topology({ a: ['leader', 'acceptor', 'learner'], b: ['proposer', 'caller'] });
  expect(made('counters', apart)).toThrow(
    expect.objectContaining({ code: 'CANNOT_FOLLOW', message: expect.stringContaining('a can lead') }),
  );
});
