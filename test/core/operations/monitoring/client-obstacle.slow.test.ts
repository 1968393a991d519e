import { colocated, group, multiPaxos, register, topology } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter, counters } from '../../../support/counters.js';
import { type StartOptions, VirtualCluster } from '../../../support/virtual-cluster.js';

const problemOf = (cluster: VirtualCluster): string | undefined => whyNotReady(cluster.node('web').status());
const add = (cluster: VirtualCluster, id = 'web') => cluster.outcome(cluster.node(id).of(counters).submit$({ add: 2 }));

test.each<[string, StartOptions, RegExp]>([
  ['other initial nodes', { cluster: colocated(['a', 'b', 'c', 'd']) }, /other settings.*initial nodes \(a, b, c\)/],
  ['another protocol', { parts: [group('counters', fastPaxos(), counter)] }, /other settings/],
  ['other limits', { parts: [group('counters', multiPaxos({ resultBytes: 4096 }), counter)] }, /other settings/],
  ['a group that the members lack', { parts: [counters, group('jobs', multiPaxos(), counter)] }, /^group jobs: node . does not have/],
])('an idle client with %s is not ready, and logs why', (_, options, reason) => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  cluster.start('web', options);
  expect(problemOf(cluster.run(100))).toMatch(reason);
  expect(problemOf(cluster.run(5000))).toMatch(reason);
  expect(cluster.log).toContainEqual(expect.stringMatching(/unavailable for \d s: node/));
});

test('a client with more than a hundred groups checks them all', () => {
  const groups = Array.from({ length: 101 }, (_, i) => group(`g${i}`, multiPaxos(), counter));
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] }).startAll().run(1000);
  cluster.start('web', { parts: groups });
  expect(problemOf(cluster.run(5000))).toMatch(/and 96 more groups$/);
});

test('a client stays ready through an election, and is not ready without a quorum, even beside a read replica', () => {
  const all = ['proposer', 'leader', 'acceptor', 'learner'];
  const nodes = topology({ a: all, b: all, c: all, replica: ['proposer', 'learner'] });
  const cluster = new VirtualCluster({ topology: nodes, parts: [counters] }).startAll().startAll(['web']);
  expect(add(cluster)).toBe(2);
  cluster.crash(cluster.leader());
  for (let i = 0; i < 40; i++) expect(problemOf(cluster.run(250))).toBeUndefined();
  cluster.crash(cluster.leader());
  expect(problemOf(cluster.run(12_000))).toMatch(/reports this group as unavailable/);
  cluster.crash(...nodes.nodes);
  expect(problemOf(cluster.run(7000))).toMatch(/no member answers/);
  expect(problemOf(cluster.startAll().run(3000))).toBeUndefined();
});

test('an idle client stays ready while the members add a group, and while all of them are replaced', () => {
  const parts = [counters, group('flags', register({ membersOf: 'counters' }))];
  const cluster = new VirtualCluster({ parts }).startAll().startAll(['web']);
  const expectReadyFor = (ms: number): void => {
    for (let elapsed = 0; elapsed < ms; elapsed += 250) expect(problemOf(cluster.run(250))).toBeUndefined();
  };
  expect(add(cluster)).toBe(2);
  const extended = [...parts, group('jobs', multiPaxos(), counter)];
  for (const id of ['a', 'b', 'c']) {
    cluster.restart(id, { parts: extended });
    expectReadyFor(6000);
  }
  for (const id of ['a', 'b', 'c']) {
    cluster.startAll([`${id}2`], { join: [id], parts: extended });
    expect(cluster.outcome(cluster.node(id).members.change$({ add: [`${id}2`], remove: [id] }))).not.toBeInstanceOf(Error);
    cluster.crash(id);
    expectReadyFor(8000);
  }
  expect(add(cluster)).toBe(4);
});

test('a client that has never reached a member is not ready', () => {
  expect(problemOf(new VirtualCluster({ parts: [counters] }).startAll(['web']))).toMatch(/no member answers/);
});

test('idle clients fail when their cluster is recreated, and do not pass its id to the new one', () => {
  const clients = ['web', 'web2', 'web3'];
  const cluster = new VirtualCluster({ parts: [counters], mayFail: true }).startAll().startAll(clients);
  expect(add(cluster)).toBe(2);
  cluster.wipe('a').wipe('b').wipe('c');
  for (const id of ['a', 'b', 'c']) cluster.startAll([id]);
  cluster.run(10_000);
  expect(cluster.failures).toMatchObject(clients.map(() => ({ code: 'OTHER_CLUSTER', message: expect.stringContaining('recreated') })));
  cluster.start('web');
  expect(add(cluster)).toBe(2);
});

test('an idle client fails when its cluster is recreated by a node that first looks for the previous one', () => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters], mayFail: true })
    .startAll()
    .startAll(['web', 'x', 'y']);
  expect(add(cluster)).toBe(2);
  cluster
    .run(12_000)
    .wipe('a')
    .start('a', { seeds: ['b'] });
  expect(cluster.run(6000).failures).toMatchObject(Array(3).fill({ code: 'OTHER_CLUSTER' }));
  expect(add(cluster, 'a')).toBe(2);
});

test('a client keeps working if one of three addresses leads to another cluster', () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll().startAll(['web']);
  cluster.network.partition(['c'], ['a', 'b']);
  const heal = cluster.isolate('c');
  cluster.wipe('c').startAll(['c', 'd'], { cluster: colocated(['c', 'd']) });
  heal();
  expect(problemOf(cluster.run(10_000))).toBeUndefined();
  expect(cluster.log).toContainEqual(expect.stringContaining('node c is a member of another cluster'));
  expect(add(cluster)).toBe(2);
});

test('a silent join address delays a client by a fraction of a second', () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  cluster.pause('a', 60_000);
  const web = cluster.start('web', { join: ['a', 'b'], isClient: true });
  cluster.run(300);
  expect(web.status().state).toBe('running');
});
