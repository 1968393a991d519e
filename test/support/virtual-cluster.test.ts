import { calm, quickDisk } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { counters } from './counters.js';
import { VirtualCluster } from './virtual-cluster.js';

describe.each([
  ['in memory', {}],
  ['on a simulated network and disks', { network: calm, disk: quickDisk }],
])('a virtual cluster %s', (_, options) => {
  const add = (cluster: VirtualCluster, id: string) => cluster.outcome(cluster.node(id).of(counters).submit$({ add: 1 }));

  test('keeps the data of nodes that crash or stop', () => {
    const cluster = new VirtualCluster({ ...options, parts: [counters] }).startAll();
    expect(add(cluster, cluster.follower())).toBe(1);
    expect(cluster.stopGracefully('a').stop('b').crash('c').running).toEqual([]);
    expect(add(cluster.startAll(), 'a')).toBe(2);
  });

  test('cuts the links of an isolated node', () => {
    const cluster = new VirtualCluster({ ...options, parts: [counters] }).startAll();
    const reconnect = cluster.isolate('a');
    expect(add(cluster, 'a')).toBeInstanceOf(Error);
    reconnect();
    expect(add(cluster, 'a')).toBeTypeOf('number');
  });

  test('advances time while the test awaits a call', async () => {
    const cluster = new VirtualCluster({ ...options, parts: [counters] }).autoAdvance();
    const [node] = await Promise.all([cluster.startAsync('a'), cluster.startAsync('b'), cluster.startAsync('c')]);
    expect(await node.of(counters).submit({ add: 2 })).toBe(2);
  });
});
