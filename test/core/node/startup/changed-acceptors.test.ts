import { colocated, group, multiPaxos, state } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

test('a node that has voted refuses a topology with other acceptors, whose quorums might miss its votes', async () => {
  const counters = group('counters', multiPaxos(), state({ initial: { n: 0 }, apply: (value) => ++value.n, read: (value) => value.n }));
  const cluster = new VirtualCluster({ parts: [counters] }).autoAdvance();
  const start = (nodes: string[]) => cluster.startAsync('a', { cluster: colocated(nodes) });
  const first = await start(['a']);
  await first.of(counters).submit({});
  await first.stop();
  await expect(start(['a', 'b', 'c'])).rejects.toMatchObject({
    code: 'CHANGED_ACCEPTORS',
    message: expect.stringMatching(/^(?!.*startedAs).*Restore the initial list.*"synod members add NODE"/),
  });
  const again = await start(['a']);
  expect(await again.of(counters).query({})).toBe(1);
  await again.stop();
});
