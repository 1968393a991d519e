import { colocated, group, type MemberChanges, multiPaxos } from '@synod/core';
import { replicatedLog } from '@synod/core/multi-paxos';
import { allFaults, rough, simulate } from '@synod/core/simulation';
import { fastCounts, fastMajority, fastSets, twoThirds } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { homeSite } from '../../../examples/fast-paxos-plugin/src/index.js';
import { changeMembers, newQuorums } from '../../simulator/src/changing-members.js';
import { fastPaxos, fastPaxosLog } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { changingFastListOn } from '../../simulator/src/subjects/fast-lists.js';
import { counter } from '../../support/counters.js';
import { seeds } from '../../support/tier.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const ABC = ['a', 'b', 'c'];
const topology = colocated([...ABC, 'd', 'e']);
const counters = group('counters', fastPaxos(), counter);
const atHome = group('counters', fastPaxos(), counter, homeSite(ABC));
const withoutRules = group('counters', replicatedLog({ ...fastPaxosLog(), addedRules: {} }), counter);

const change = (cluster: VirtualCluster, changes: MemberChanges, at = 'a'): string => {
  const outcome = cluster.outcome(cluster.node(at).members.change$(changes, { deadline: 20_000 }));
  return outcome instanceof Error ? outcome.message : 'done';
};
const add = (cluster: VirtualCluster, to = counters, at = 'a'): unknown => cluster.outcome(cluster.node(at).of(to).submit$({ add: 2 }));

test.each([
  ['twoThirds', twoThirds],
  ['fastCounts', fastCounts({ phase1: 2, phase2: 3, fast: 3 })],
  ['fastSets', fastSets({ phase1: [['a', 'b']], phase2: [ABC], fast: [ABC] })],
])('a change to %s survives a restart, and a Multi-Paxos group keeps its quorums', (_, quorums) => {
  const classic = group('classic', multiPaxos(), counter);
  const cluster = new VirtualCluster({ parts: [classic, counters] }).startAll();
  expect([add(cluster), change(cluster, { quorums })]).toEqual([2, 'done']);
  expect(add(cluster.crash(...ABC).startAll())).toBe(4);
  cluster.crash('c');
  expect([add(cluster), add(cluster, classic)]).toEqual([expect.any(Error), 2]);
});

test("the tutorial's home nodes can be removed one by one", () => {
  const cluster = new VirtualCluster({ topology, parts: [atHome] }).startAll();
  for (const [i, node] of ABC.entries()) {
    expect(change(cluster, { remove: [node] }, 'e')).toBe('done');
    expect(add(cluster.crash(node), atHome, 'e')).toBe(2 * i + 2);
  }
});

test('after a change that removes a dead home node and sets fastMajority, the plug-in can be removed node by node', () => {
  const cluster = new VirtualCluster({ topology, parts: [atHome] }).startAll().crash('c');
  expect(change(cluster, { remove: ['c'], quorums: fastMajority })).toBe('done');
  for (const [i, node] of cluster.running.entries()) {
    cluster.run(2000).restart(node, { parts: [counters] });
    expect(add(cluster, counters, node)).toBe(2 * i + 2);
  }
});

test('a change waits for a member or a new node that lacks the rule', () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const [leader, old] = [cluster.leader(), cluster.follower()];
  cluster.restart(old, { parts: [withoutRules] });
  cluster.start('d', { joins: true, parts: [withoutRules] });
  for (const [node, changes] of [
    [old, { quorums: twoThirds }],
    ['d', { add: ['d'] }],
  ] as const) {
    expect(change(cluster, changes, leader)).toContain(`${node} must confirm support for the quorums twoThirds`);
    cluster.restart(node, { joins: node === 'd', parts: [counters] });
    expect(change(cluster, changes, leader)).toBe('done');
  }
});

test('a client that lacks the rule keeps writing and reading', () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const client = cluster.start('client', { parts: [withoutRules] });
  expect([add(cluster, withoutRules, 'client'), change(cluster, { quorums: fastMajority }, 'client')]).toEqual([2, 'done']);
  expect(add(cluster.crash(cluster.leader()), withoutRules, 'client')).toBe(4);
  expect(cluster.outcome(client.of(withoutRules).query$('total'))).toBe(4);
});

test('unsafe fast quorums are refused, and so is a fast rule without a Fast Paxos group', () => {
  expect(change(new VirtualCluster({ parts: [counters] }).startAll(), { quorums: fastCounts({ fast: 2 }) })).toContain(
    'twice the acceptors',
  );
  const classic = new VirtualCluster({ parts: [group('classic', multiPaxos(), counter)] }).startAll();
  expect(change(classic, { quorums: twoThirds })).toContain('does not know the quorums "twoThirds" for such a group');
});

test('changes of the fast quorums keep every invariant under faults', () => {
  const operate = changeMembers(ABC, fastMajority, (random, { length }) =>
    random.pick([fastMajority, twoThirds, fastCounts({ phase1: length, fast: Math.floor(length / 2) + 1 })]),
  );
  const subject = { ...changingFastListOn(colocated(ABC)), operate, coverage: [newQuorums] };
  const runs = seeds(1, 40).map((seed) => simulate({ ...subject, seed, faults: allFaults, network: rough }));
  for (const { verdict } of runs) expect(verdict).toEqual({ verdict: 'passed' });
  expect(runs.some(({ coverage }) => coverage[newQuorums.name])).toBe(true);
});
