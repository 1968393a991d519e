import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
import { expect, onTestFinished, test } from 'vitest';

test('a node tells those of others that ask what its program says of itself', async () => {
  const network = new MemoryNetwork();
  const counters = group('counters', multiPaxos(), state({ initial: 0, apply: (sum, add: number) => sum + add, query: (sum) => sum }));
  const cluster = colocated(['a', 'b', 'c']);
  const start = (self: string, remark?: string) =>
    startNode({ self, cluster, ...(remark !== undefined && { remark }) }, memoryTransport(network), memoryStorage(), counters);
  const nodes = await Promise.all([start('a', 'blue'), start('b', 'grün'), start('c')]);
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  const [a, , c] = nodes as [(typeof nodes)[0], unknown, (typeof nodes)[0]];
  await expect
    .poll(() => a.remarks())
    .toEqual(
      new Map([
        ['b', 'grün'],
        ['c', ''],
      ]),
    );
  await expect
    .poll(() => c.remarks())
    .toEqual(
      new Map([
        ['a', 'blue'],
        ['b', 'grün'],
      ]),
    );
  await expect(start('d', 'x'.repeat(1_001))).rejects.toThrow('"remark" must be a string of at most 1000 characters');
});
