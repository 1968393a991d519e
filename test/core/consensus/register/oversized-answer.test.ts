import { colocated, group, register, UnknownOutcomeError } from '@synod/core';
import { expect, test } from 'vitest';
import { calmWorld } from '../../../support/calm-world.js';
import { follow } from '../../node/cluster.js';

test('whoever asked through another node for an answer that no message can carry is not told that nothing happened', () => {
  const cluster = colocated(['a', 'b', 'c']);
  const counts = group(
    'counts',
    register<number>({ changes: { add: (state, by: number) => (state ?? 0) + by }, queries: { huge: () => 2n ** 80n } }),
  );
  const world = calmWorld(cluster, counts, {
    // x is a client of the cluster: it has no proposer.
    nodes: [...cluster.nodes, 'x'],
  });
  const at = (node: string) => world.host(node).node!.of(counts);
  world.boot();
  world.runFor(2000);
  const told = follow(at('x').call$('k', 'add', 1, { query: 'huge' }));
  world.runFor(6000);
  const read = follow(at('b').read$('k'));
  world.runFor(1000);
  expect(read.value?.value).toBe(1);
  expect(told.error).toBeInstanceOf(UnknownOutcomeError);
  expect(cluster.nodes.map((node) => world.host(node).node!.status().state)).toEqual(['running', 'running', 'running']);
});
