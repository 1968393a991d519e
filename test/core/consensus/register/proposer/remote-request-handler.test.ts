import { group, register, UnknownOutcomeError } from '@synod/core';
import { calm, quickDisk } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { follow } from '../../../../support/follow.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

test('a remote caller gets an unknown outcome, not a refusal, if the result cannot be encoded', () => {
  const counts = group(
    'counts',
    register<number>({ changes: { add: (state, by: number) => (state ?? 0) + by }, queries: { huge: () => 2n ** 80n } }),
  );
  // x is a client of the cluster: it has no proposer.
  const cluster = new VirtualCluster({ parts: [counts], network: calm, disk: quickDisk }).startAll(['a', 'b', 'c', 'x']);
  const at = (node: string) => cluster.node(node).of(counts);
  const result = follow(at('x').call$('k', 'add', 1, { query: 'huge' }));
  cluster.run(6000);
  const read = follow(at('b').read$('k'));
  cluster.run(1000);
  expect(read.value?.value).toBe(1);
  expect(result.error).toBeInstanceOf(UnknownOutcomeError);
  expect(cluster.topology.nodes.map((node) => cluster.node(node).status().state)).toEqual(['running', 'running', 'running']);
});
