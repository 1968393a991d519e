import { group, type MemberChanges, multiPaxos, state, synod } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const log = group('log', multiPaxos(), state({ initial: { count: 0 }, apply: () => 0, read: () => 0 }));
const decree = group('decree', synod<string>());

const start = (): VirtualCluster => new VirtualCluster({ parts: [log, decree] }).startAll();

const propose = (cluster: VirtualCluster, id: string, value: string): unknown =>
  cluster.outcome(cluster.node(id).of(decree).propose$(value));

/** Replaces a, b and c with d, e and f, in three changes. */
const replaceAll = (cluster: VirtualCluster): void => {
  const change = (id: string, changes: MemberChanges): void =>
    expect(cluster.outcome(cluster.node(id).members.change$(changes, { deadline: 30_000 }))).not.toBeInstanceOf(Error);
  for (const id of ['d', 'e', 'f']) cluster.start(id, { joins: true });
  change('a', { add: ['d', 'e'] });
  change('b', { remove: ['a', 'b'] });
  cluster.stop('a', 'b');
  change('d', { add: ['f'], remove: ['c'] });
  cluster.stop('c');
};

test('a decision survives the replacement of all members', () => {
  const cluster = start();
  expect(propose(cluster, 'a', 'first')).toBe('first');
  replaceAll(cluster);
  expect(propose(cluster, 'f', 'second')).toBe('first');
  expect(propose(cluster, 'd', 'third')).toBe('first');
});

test('new members decide a value that was still undecided', () => {
  const cluster = start();
  replaceAll(cluster);
  expect(propose(cluster, 'f', 'second')).toBe('second');
  expect(propose(cluster, 'e', 'third')).toBe('second');
});
