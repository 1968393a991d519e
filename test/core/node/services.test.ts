import { MemoryNetwork, memoryStorage, memoryTransport, type Node, service, startNode } from '@synod/core';
import { EMPTY, throwError } from 'rxjs';
import { expect, test } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { Cluster, colocatedOne, counters as counterGroup, follow } from './cluster.js';

/** A part that tells what it is called for, and in which state the node is then. */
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

test('a service starts before the data of its node are open, and ends with the node', () => {
  const cluster = new Cluster(colocatedOne);
  const calls: string[] = [];
  const node = cluster.add('a', watching(calls), watching(calls));
  cluster.run(1000);
  expect(calls).toEqual(['start starting', 'start starting']);
  follow(node.stop$());
  cluster.run(1000);
  expect(calls.slice(2)).toEqual(['stop stopped', 'stop stopped']);
});

test('a node whose service cannot start does not start, and leaves nothing open', () => {
  const cluster = new Cluster(colocatedOne);
  const calls: string[] = [];
  const taken = new Error('the port is taken');
  expect(() => cluster.add('a', watching(calls), watching(calls, taken))).toThrow(taken);
  expect(calls).toEqual(['start starting', 'start starting', 'stop failed', 'stop failed']);
});

test('a service may leave while its node still serves, and cannot keep it from its end', async () => {
  const said: string[] = [];
  const leaving = service((node) => ({
    start: () => EMPTY,
    leave: async () => {
      said.push(`the state is ${node.status().state}, and the total ${await node.of(counters).submit({ add: 2 }, LONG_DEADLINE)}`);
      throw new Error('nobody is there');
    },
    stop: () => {
      said.push('stopped');
      return EMPTY;
    },
  }));
  const counters = counterGroup('a');
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), counters, leaving];
  const node = await startNode({ self: 'a', cluster: colocatedOne }, ...parts);
  await node.stop();
  expect(said).toEqual(['the state is running, and the total 2', 'stopped']);
});
