import { colocated, RefusedError, type Topology, topology } from '@synod/core';
import { type EPaxosSettings, EVERY_KEY, epaxos, type Keys } from '@synod/epaxos';
import { describe, expect, test } from 'vitest';
import { follow } from '../core/node/cluster.js';
import { tellsCallers } from '../support/call-outcome-suite.js';
import { type Add, ONE_WAY, TotalsCluster, totals } from '../support/totals-cluster.js';

const keys = { command: ({ to }: Add) => to, query: (of: string) => of };

class Cluster extends TotalsCluster {
  constructor(placed: Topology, outside: readonly string[] = [], settings: EPaxosSettings = {}, touched: Keys<Add, string> = keys) {
    super(epaxos(totals, touched, settings), placed, outside);
  }
}

const FIVE = colocated(['a', 'b', 'c', 'd', 'e']);
const THREE = colocated(['a', 'b', 'c']);

describe('a command', () => {
  test('takes two message delays at every node, with others that touch other keys under way', () => {
    const cluster = new Cluster(FIVE).begun();
    const calls = FIVE.nodes.map((node) => cluster.add(node, node));
    cluster.run(2 * ONE_WAY - 1);
    expect(calls.filter(({ completed }) => completed)).toEqual([]);
    cluster.run(3);
    expect(calls.map(({ value }) => value)).toEqual([1, 1, 1, 1, 1]);
  });

  test('takes four where another touches the same key, and both happen', () => {
    const cluster = new Cluster(THREE).begun();
    const calls = THREE.nodes.map((node) => cluster.add(node, 'all'));
    cluster.run(6 * ONE_WAY);
    expect(calls.map(({ value }) => value).toSorted()).toEqual([1, 2, 3]);
  });

  test('goes on with one of three nodes down, as fast as before', () => {
    const cluster = new Cluster(THREE).begun();
    cluster.world.crash('c');
    const call = cluster.add('a', 'x');
    cluster.run(2 * ONE_WAY + 2);
    expect(call.value).toBe(1);
  });

  test('waits for what may touch any key, and that for all before it', () => {
    const touched = { command: ({ to }: Add) => (to === 'all' ? EVERY_KEY : to), query: (of: string) => of };
    const cluster = new Cluster(THREE, [], {}, touched).begun();
    const calls = ['x', 'all', 'y'].map((to, i) => cluster.add(THREE.nodes[i] as string, to));
    cluster.run(2 * ONE_WAY + 2);
    expect(calls.some(({ value }) => value === undefined)).toBe(true);
    cluster.run(6 * ONE_WAY);
    expect(calls.map(({ value }) => value)).toEqual([1, 1, 1]);
  });

  test('of a node outside the group is led by a member', () => {
    const cluster = new Cluster(THREE, ['outside']).begun();
    const added = cluster.add('outside', 'x', 3);
    cluster.run(100);
    expect(added.value).toBe(3);
    const read = cluster.read('outside', 'x');
    cluster.run(100);
    expect(read.value).toBe(3);
  });

  test('is refused if its node never came to lead it, and does not happen later', () => {
    const cluster = new Cluster(THREE);
    cluster.world.restart('a');
    const call = cluster.run(100).add('a', 'x', 1, 500);
    cluster.run(600);
    expect(call.error).toBeInstanceOf(RefusedError);
    const read = cluster.begun().read('a', 'x');
    cluster.run(100);
    expect(read.value).toBe(0);
  });

  test('of a node that died with it is finished by the others', () => {
    const cluster = new Cluster(THREE).begun();
    cluster.add('a', 'x');
    cluster.run(ONE_WAY + 1).world.crash('a');
    const next = cluster.add('b', 'x');
    cluster.run(3000);
    expect(next.value).toBe(2);
  });

  test.each([
    ['refused by validate', { to: 'x', add: 0.5 }, TypeError],
    ['no plain data', { to: 'x', add: 1, also: [() => {}] }, RefusedError],
  ])('that is %s is not sent', (_, command, error) => {
    const cluster = new Cluster(THREE).begun();
    expect(follow(cluster.at('a').submit$(command)).error).toBeInstanceOf(error);
  });
});

describe('a query', () => {
  test('of the local state asks nobody', () => {
    const cluster = new Cluster(THREE).begun();
    const read = follow(cluster.at('a').query$('x', { consistency: 'local' }));
    cluster.run(1);
    expect(read.value).toBe(0);
  });
});

test('a node that hears of no majority says so, until it does again', () => {
  const cluster = new Cluster(THREE).begun();
  const obstacle = (): unknown => cluster.world.host('a').node?.status().groups.totals?.obstacle;
  cluster.world.crash('b');
  cluster.run(15_000);
  expect(obstacle()).toBeUndefined();
  cluster.world.crash('c');
  cluster.run(15_000);
  expect(obstacle()).toMatch(/^2 of 3 members must answer, and no vote can come from b, c/);
  cluster.world.restart('b');
  cluster.run(10_000);
  expect(obstacle()).toBeUndefined();
});

test('a node that was away while the others forgot what it missed is sent their state', () => {
  const cluster = new Cluster(THREE, [], { snapshot: 20, retry: 50 }).begun();
  cluster.world.crash('c');
  for (let i = 0; i < 100; i++) {
    cluster.add('a', 'x');
    cluster.run(20);
  }
  cluster.run(2000).world.restart('c');
  cluster.run(3000);
  const read = follow(cluster.at('c').query$('x', { consistency: 'local' }));
  cluster.run(1);
  expect(read.value).toBe(100);
  expect(cluster.world.host('a').node?.status().groups.totals?.kept).toBeLessThan(100);
});

test('a node that plays only some of the roles is refused', () => {
  const cluster = new Cluster(topology({ a: ['*'], b: ['acceptor', 'learner'] }));
  expect(() => cluster.begun()).toThrow(/node b must have all of the roles leader, acceptor, learner/);
});

tellsCallers((machine, limits) => epaxos(machine, undefined, limits));
