import { colocated, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, startNode, stateMachine } from '@synod/core';
import { expect, onTestFinished, test } from 'vitest';

const NODES = ['a', 'b', 'c'];

test('a node puts off commands while its machine is busy with the disk, and goes on voting', async () => {
  const network = new MemoryNetwork();
  const busy = new Set<string>();
  const applied: Record<string, string[]> = { a: [], b: [], c: [] };
  const listAt = (self: string) =>
    group(
      'list',
      multiPaxos(),
      stateMachine(() => ({
        apply: (item: string) => applied[self]?.push(item),
        query: () => undefined,
        snapshot: () => [],
        restore: () => {},
        onDisk: { checkpoint: () => [], saved: () => {}, isBusy: () => busy.has(self), bytes: () => 0, close: () => {} },
      })),
    );
  const [a] = await Promise.all(
    NODES.map(async (self) => {
      const list = listAt(self);
      const node = await startNode({ self, cluster: colocated(NODES) }, memoryTransport(network), memoryStorage(), list);
      onTestFinished(() => node.stop());
      return node.of(list);
    }),
  );
  await a?.submit('pen');
  await expect.poll(() => applied).toEqual({ a: ['pen'], b: ['pen'], c: ['pen'] });

  busy.add('a').add('b');
  const added = a?.submit('ink');
  await expect.poll(() => applied.c).toEqual(['pen', 'ink']);
  expect(applied).toMatchObject({ a: ['pen'], b: ['pen'] });

  busy.clear();
  expect(await added).toBe(2);
  await expect.poll(() => applied).toEqual({ a: ['pen', 'ink'], b: ['pen', 'ink'], c: ['pen', 'ink'] });
});
