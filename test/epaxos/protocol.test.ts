import { colocated, group, RefusedError, stateMachine, type Topology, topology } from '@synod/core';
import { type EPaxosSettings, EVERY_KEY, epaxos, type Keys } from '@synod/epaxos';
import { describe, expect, test } from 'vitest';
import { testCallOutcomes } from '../support/call-outcome-suite.js';
import { follow } from '../support/follow.js';
import { type Add, totals } from '../support/totals.js';
import { ONE_WAY_MS, TotalsCluster } from '../support/totals-group-cluster.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const keys = { command: ({ to }: Add) => to, query: (of: string) => of };

class Cluster extends TotalsCluster {
  constructor(placed: Topology, settings: EPaxosSettings = {}, touched: Keys<Add, string> = keys) {
    super(epaxos(totals, touched, settings), placed);
  }
}

const FIVE = colocated(['a', 'b', 'c', 'd', 'e']);
const THREE = colocated(['a', 'b', 'c']);

describe('a command', () => {
  test('takes two message delays at every node, while commands for other keys are in flight', () => {
    const cluster = new Cluster(FIVE).startAll();
    const calls = FIVE.nodes.map((node) => cluster.add(node, node));
    cluster.run(2 * ONE_WAY_MS - 1);
    expect(calls.filter(({ completed }) => completed)).toEqual([]);
    cluster.run(3);
    expect(calls.map(({ value }) => value)).toEqual([1, 1, 1, 1, 1]);
  });

  test('takes effect on the slow path if concurrent commands use the same key', () => {
    const cluster = new Cluster(THREE).startAll();
    const calls = THREE.nodes.map((node) => cluster.add(node, 'all'));
    cluster.run(6 * ONE_WAY_MS);
    expect(calls.map(({ value }) => value).toSorted()).toEqual([1, 2, 3]);
  });

  test('still takes two message delays with one of three nodes down', () => {
    const cluster = new Cluster(THREE).startAll();
    cluster.crash('c');
    const call = cluster.add('a', 'x');
    cluster.run(2 * ONE_WAY_MS + 2);
    expect(call.value).toBe(1);
  });

  test('that uses EVERY_KEY conflicts with all other commands', () => {
    const touched = { command: ({ to }: Add) => (to === 'all' ? EVERY_KEY : to), query: (of: string) => of };
    const cluster = new Cluster(THREE, {}, touched).startAll();
    const calls = ['x', 'all', 'y'].map((to, i) => cluster.add(THREE.nodes[i] as string, to));
    cluster.run(2 * ONE_WAY_MS + 2);
    expect(calls.some(({ value }) => value === undefined)).toBe(true);
    cluster.run(6 * ONE_WAY_MS);
    expect(calls.map(({ value }) => value)).toEqual([1, 1, 1]);
  });

  test('from a node outside the group is led by a member', () => {
    const cluster = new Cluster(THREE).startAll([...THREE.nodes, 'outside']);
    expect(cluster.outcome(cluster.client('outside').submit$({ to: 'x', add: 3 }))).toBe(3);
    expect(cluster.outcome(cluster.client('outside').query$('x'))).toBe(3);
  });

  test('is refused if its node could never propose it, and does not take effect later', () => {
    const cluster = new Cluster(THREE);
    cluster.restart('a');
    const call = cluster.run(100).add('a', 'x', 1, 500);
    cluster.run(600);
    expect(call.error).toBeInstanceOf(RefusedError);
    const read = cluster.startAll(['b', 'c']).read('a', 'x');
    cluster.run(100);
    expect(read.value).toBe(0);
  });

  test('from a crashed node is recovered by the others', () => {
    const cluster = new Cluster(THREE).startAll();
    cluster.add('a', 'x');
    cluster.run(ONE_WAY_MS + 1).crash('a');
    const next = cluster.add('b', 'x');
    cluster.run(3000);
    expect(next.value).toBe(2);
  });

  test.each([
    ['rejected by validate()', { to: 'x', add: 0.5 }, TypeError],
    ['not plain data', { to: 'x', add: 1, also: [() => {}] }, RefusedError],
  ])('that is %s is not sent', (_, command, error) => {
    const cluster = new Cluster(THREE).startAll();
    expect(follow(cluster.client('a').submit$(command)).error).toBeInstanceOf(error);
  });
});

describe('a query', () => {
  test('with local consistency needs no messages', () => {
    const cluster = new Cluster(THREE).startAll();
    const read = follow(cluster.client('a').query$('x', { consistency: 'local' }));
    cluster.run(1);
    expect(read.value).toBe(0);
  });
});

test('a node reports an obstacle while it cannot reach a majority', () => {
  const cluster = new Cluster(THREE).startAll();
  const obstacle = (): unknown => cluster.status('a')?.obstacle;
  cluster.crash('b');
  cluster.run(15_000);
  expect(obstacle()).toBeUndefined();
  cluster.crash('c');
  cluster.run(15_000);
  expect(obstacle()).toMatch(/^2 of 3 members must answer, and no vote can come from b, c/);
  cluster.restart('b');
  cluster.run(10_000);
  expect(obstacle()).toBeUndefined();
});

test('a node that has lost its data does not count itself toward the majority', () => {
  const cluster = new Cluster(THREE).startAll();
  cluster.crash('c');
  cluster.wipe('c');
  cluster.restart('c');
  cluster.run(15_000);
  expect(cluster.status('c')?.obstacle).toBeUndefined();
  cluster.crash('a');
  cluster.run(15_000);
  for (const node of ['b', 'c']) expect(cluster.status(node)?.obstacle).toMatch(/no vote can come from a, c/);
});

test('a node reports no obstacle once a majority has voted for its command', () => {
  const cluster = new Cluster(THREE).startAll();
  cluster.run(1000);
  cluster.crash('b', 'c');
  cluster.run(15_000);
  expect(cluster.status('a')?.obstacle).toBeDefined();
  const call = cluster.add('a', 'x');
  cluster.restart('b');
  cluster.runUntil(() => call.completed);
  expect([call.value, cluster.status('a')?.obstacle]).toEqual([1, undefined]);
});

test('a node that missed truncated commands receives a snapshot', () => {
  const cluster = new Cluster(THREE, { snapshot: 20, retry: 50 }).startAll();
  cluster.crash('c');
  for (let i = 0; i < 100; i++) {
    cluster.add('a', 'x');
    cluster.run(20);
  }
  cluster.run(2000).restart('c');
  cluster.run(3000);
  const read = follow(cluster.client('c').query$('x', { consistency: 'local' }));
  cluster.run(1);
  expect(read.value).toBe(100);
  expect(cluster.status('a')?.kept).toBeLessThan(100);
});

test('a node that has only some of the roles is rejected', () => {
  const cluster = new Cluster(topology({ a: ['*'], b: ['acceptor', 'learner'] }));
  expect(() => cluster.startAll()).toThrow(/node b must have all of the roles leader, acceptor, learner/);
});

test('a stop closes a state machine that has its own files, once', async () => {
  const closed: number[] = [];
  const machine = stateMachine(() => {
    let executed = 0;
    const snapshot = () => [Uint8Array.of(executed)];
    return {
      apply: (_: 'add') => ++executed,
      query: (_: 'count') => executed,
      snapshot,
      restore: ([chunk]: Iterable<Uint8Array>) => void (executed = chunk![0]!),
      onDisk: { checkpoint: snapshot, saved() {}, bytes: () => 1, close: () => void closed.push(executed) },
    };
  });
  const files = group('files', epaxos(machine));
  const cluster = new VirtualCluster({ parts: [files] }).startAll();
  await cluster.settle(cluster.node('a').of(files).submit('add'));
  cluster.run(1000).stopGracefully('b');
  expect(closed.filter((executed) => executed > 0)).toEqual([1]);
});

testCallOutcomes((machine, limits) => epaxos(machine, undefined, limits));
