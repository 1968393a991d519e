import { colocated, RefusedError, type Topology } from '@synod/core';
import { type SpeculativePaxosSettings, speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { testCallOutcomes } from '../support/call-outcome-suite.js';
import { totals } from '../support/totals.js';
import { ONE_WAY_MS, TotalsCluster } from '../support/totals-group-cluster.js';

const THREE = colocated(['a', 'b', 'c']);

const start = (settings: SpeculativePaxosSettings = {}, placed: Topology = THREE): TotalsCluster =>
  new TotalsCluster(speculativePaxos(totals, settings), placed).startAll();

test('every node submits and reads, and so does one outside the group', () => {
  const cluster = start().startAll(['outside']);
  const nodes = [...THREE.nodes, 'outside'];
  const calls = nodes.map((node) => cluster.add(node, 'x'));
  cluster.run(200);
  expect(calls.map(({ value }) => value).toSorted()).toEqual([1, 2, 3, 4]);
  const reads = nodes.map((node) => cluster.read(node, 'x'));
  cluster.run(200);
  expect(reads.map(({ value }) => value)).toEqual([4, 4, 4, 4]);
});

test('a single node serves commands', () => {
  const cluster = start({}, colocated(['a']));
  const call = cluster.add('a', 'x');
  expect(cluster.run(100) && call.value).toBe(1);
});

test.each(THREE.nodes)('three nodes use leader ordering while %s is down, and network ordering again when it returns', (down) => {
  const cluster = start();
  const [up = ''] = THREE.nodes.filter((node) => node !== down);
  cluster.crash(down);
  const call = cluster.add(up, 'x');
  cluster.run(3000);
  expect([call.value, cluster.status(up)?.order]).toEqual([1, 'leader']);
  const next = cluster.add(up, 'x');
  cluster.run(4 * ONE_WAY_MS);
  expect(next.value).toBe(2);
  cluster.restart(down);
  cluster.run(5000);
  expect(cluster.status(up)?.order).toBe('network');
  // A node's first call starts by reading the clocks of the others.
  const read = cluster.read(down, 'x');
  cluster.run(6 * ONE_WAY_MS);
  expect(read.value).toBe(2);
});

test('a leader that has lost its disk does not report that it still leads', () => {
  const cluster = start();
  const leader = String(cluster.status('a')?.leader);
  cluster.crash(leader);
  cluster.wipe(leader);
  cluster.restart(leader);
  cluster.run(5000);
  expect(cluster.status(leader)?.noVote).toBeDefined();
  expect(THREE.nodes.map((node) => cluster.status(node)?.leader)).not.toContain(leader);
});

test('a node that missed truncated commands receives a snapshot', () => {
  const cluster = start({ tail: 5, logBytes: 1024 });
  cluster.crash('c');
  for (let i = 0; i < 100; i++) {
    cluster.add('a', 'x');
    cluster.run(20);
  }
  cluster.run(3000);
  expect(cluster.status('a')?.kept).toBeLessThan(100);
  cluster.restart('c');
  cluster.run(3000);
  const read = cluster.read('c', 'x');
  cluster.run(100);
  expect(read.value).toBe(100);
  expect(cluster.status('c')?.kept).toBeLessThan(100);
});

test('a command from outside is refused if no member is running, and does not take effect later', () => {
  const cluster = new TotalsCluster(speculativePaxos(totals), THREE);
  cluster.restart('outside');
  const call = cluster.run(100).add('outside', 'x', 1, 500);
  cluster.run(600);
  expect(call.error).toBeInstanceOf(RefusedError);
  const read = cluster.startAll().read('a', 'x');
  cluster.run(100);
  expect(read.value).toBe(0);
});

testCallOutcomes((machine, limits) => speculativePaxos(machine, limits));
