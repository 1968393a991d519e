import { colocated, group, register } from '@synod/core';
import { always, calm, quickDisk } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const ONE_WAY_MS = 5;
const IDS = ['a', 'b', 'c', 'd', 'e'];
const counts = group('counts', register<{ n: number }>());

/** A cluster in which only messages take time. */
const clusterOf = (ids: readonly string[]): VirtualCluster =>
  new VirtualCluster({
    topology: colocated(ids),
    parts: [counts],
    network: { ...calm, delay: always(ONE_WAY_MS) },
    disk: { ...quickDisk, sync: always(0) },
  }).startAll();

/** Returns the number of message delays that a change takes. */
const delaysOf = (cluster: VirtualCluster, id: string, key: string): number => {
  const begun = cluster.scheduler.now();
  let took: number | undefined;
  const changed$ = cluster
    .node(id)
    .of(counts)
    .change$(key, (count) => ({ n: (count?.n ?? 0) + 1 }));
  changed$.subscribe(() => {
    took = cluster.scheduler.now() - begun;
  });
  cluster.runUntil(() => took !== undefined, 1000, 1);
  return Math.round((took as number) / ONE_WAY_MS);
};

describe.each([3, 5])(`with ${ONE_WAY_MS} ms from node to node, a change at one of %i nodes`, (count) => {
  test('takes two round trips at first, and one when the ballot is cached', () => {
    const cluster = clusterOf(IDS.slice(0, count));
    expect([1, 2, 3, 4].map(() => delaysOf(cluster, 'a', 'x'))).toEqual([4, 2, 2, 2]);
  });

  test('needs a cached ballot for each key to take one round trip', () => {
    const cluster = clusterOf(IDS.slice(0, count));
    expect(['x', 'y', 'x', 'y'].map((key) => delaysOf(cluster, 'a', key))).toEqual([4, 4, 2, 2]);
  });

  test('takes one round trip only at the proposer that made the previous change', () => {
    const cluster = clusterOf(IDS.slice(0, count));
    const [cold, warm, elsewhere, there] = ['a', 'a', 'b', 'b'].map((id) => delaysOf(cluster, id, 'x'));
    expect([cold, warm, there]).toEqual([4, 2, 2]);
    expect(elsewhere).toBeGreaterThanOrEqual(4);
  });
});
