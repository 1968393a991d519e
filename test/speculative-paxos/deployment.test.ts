import { colocated, RefusedError, type Topology } from '@synod/core';
import { type SpeculativePaxosSettings, speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { tellsCallers } from '../support/call-outcome-suite.js';
import { ONE_WAY, TotalsCluster, totals } from '../support/totals-cluster.js';

const THREE = colocated(['a', 'b', 'c']);

class Cluster extends TotalsCluster {
  constructor(outside: readonly string[] = [], settings: SpeculativePaxosSettings = {}, placed: Topology = THREE) {
    super(speculativePaxos(totals, settings), placed, outside);
  }

  group(node: string) {
    return this.world.host(node).node?.status().groups.totals;
  }
}

test('every node submits and reads, and so does one outside the group', () => {
  const cluster = new Cluster(['outside']).begun();
  const nodes = [...THREE.nodes, 'outside'];
  const calls = nodes.map((node) => cluster.add(node, 'x'));
  cluster.run(200);
  expect(calls.map(({ value }) => value).toSorted()).toEqual([1, 2, 3, 4]);
  const reads = nodes.map((node) => cluster.read(node, 'x'));
  cluster.run(200);
  expect(reads.map(({ value }) => value)).toEqual([4, 4, 4, 4]);
});

test('a node alone serves', () => {
  const cluster = new Cluster([], {}, colocated(['a'])).begun();
  const call = cluster.add('a', 'x');
  expect(cluster.run(100) && call.value).toBe(1);
});

test.each(THREE.nodes)('three nodes serve while %s is down, ordered by a leader, and by the network again when it is back', (down) => {
  const cluster = new Cluster().begun();
  const [up = ''] = THREE.nodes.filter((node) => node !== down);
  cluster.world.crash(down);
  const call = cluster.add(up, 'x');
  cluster.run(3000);
  expect([call.value, cluster.group(up)?.order]).toEqual([1, 'leader']);
  const next = cluster.add(up, 'x');
  cluster.run(4 * ONE_WAY);
  expect(next.value).toBe(2);
  cluster.world.restart(down);
  cluster.run(5000);
  expect(cluster.group(up)?.order).toBe('network');
  // The first call of a node asks the others for their clocks before.
  const read = cluster.read(down, 'x');
  cluster.run(6 * ONE_WAY);
  expect(read.value).toBe(2);
});

test('a node that was away while the others forgot what it missed is sent their state', () => {
  const cluster = new Cluster([], { tail: 5, logBytes: 1024 }).begun();
  cluster.world.crash('c');
  for (let i = 0; i < 100; i++) {
    cluster.add('a', 'x');
    cluster.run(20);
  }
  cluster.run(3000);
  expect(cluster.group('a')?.kept).toBeLessThan(100);
  cluster.world.restart('c');
  cluster.run(3000);
  const read = cluster.read('c', 'x');
  cluster.run(100);
  expect(read.value).toBe(100);
  expect(cluster.group('c')?.kept).toBeLessThan(100);
});

test('a command from outside is refused if no member is there, and does not happen later', () => {
  const cluster = new Cluster(['outside']);
  cluster.world.restart('outside');
  const call = cluster.run(100).add('outside', 'x', 1, 500);
  cluster.run(600);
  expect(call.error).toBeInstanceOf(RefusedError);
  const read = cluster.begun().read('a', 'x');
  cluster.run(100);
  expect(read.value).toBe(0);
});

tellsCallers(speculativePaxos);
