import { colocated, type Node, service } from '@synod/core';
import { EMPTY, Subject, throwError } from 'rxjs';
import { expect, test } from 'vitest';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { startSingleNode, VirtualCluster } from '../../../support/virtual-cluster.js';

/** A service that records its calls, and the state of the node at each. */
const watching = (calls: string[], failure?: Error) =>
  service((node: Node) => ({
    start: () => {
      calls.push(`start ${node.status().state}`);
      return failure === undefined ? EMPTY : throwError(() => failure);
    },
    stop: () => {
      calls.push(`stop ${node.status().state}`);
      return EMPTY;
    },
  }));

test('a service starts before its node opens the storage, and stops with the node', () => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] });
  const calls: string[] = [];
  const node = cluster.start('a', { parts: [counters, watching(calls), watching(calls)] });
  cluster.run(1000);
  expect(calls).toEqual(['start starting', 'start starting']);
  follow(node.stop$());
  cluster.run(1000);
  expect(calls.slice(2)).toEqual(['stop stopped', 'stop stopped']);
});

test('a node whose service cannot start does not start, and leaves nothing open', () => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters] });
  const calls: string[] = [];
  const taken = new Error('the port is taken');
  expect(() => cluster.start('a', { parts: [counters, watching(calls), watching(calls, taken)] })).toThrow(taken);
  expect(calls).toEqual(['start starting', 'start starting', 'stop failed', 'stop failed']);
});

test('a node that stops while a service is starting starts no further service', () => {
  const calls: string[] = [];
  const slowStart$ = new Subject<never>();
  const slow = service(() => ({ start: () => slowStart$, stop: () => EMPTY }));
  const node = new VirtualCluster({ topology: colocated(['a']), parts: [counters, slow, watching(calls)] }).create('a');
  const started = follow(node.start$());
  expect(follow(node.stop$()).completed).toBe(true);
  slowStart$.complete();
  expect(started.completed).toBe(true);
  expect(calls).toEqual(['stop stopped']);
});

test('the leave hook of a service runs while the node still serves, and its failure does not prevent the stop', async () => {
  const calls: string[] = [];
  const leaving = service((node) => ({
    start: () => EMPTY,
    leave: async () => {
      calls.push(`the state is ${node.status().state}, and the total ${await node.of(counters).submit({ add: 2 })}`);
      throw new Error('nobody is there');
    },
    stop: () => {
      calls.push('stopped');
      return EMPTY;
    },
  }));
  const node = await startSingleNode(counters, leaving);
  await node.stop();
  expect(calls).toEqual(['the state is running, and the total 2', 'stopped']);
});
