import { group, multiPaxos, stateMachine } from '@synod/core';
import { expect, test } from 'vitest';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

test('a node defers commands while its state machine is busy with the disk, and continues to vote', async () => {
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
  const list = listAt('a');
  const cluster = new VirtualCluster({ parts: (id) => [id === 'a' ? list : listAt(id)] }).startAll();
  const client = cluster.node('a').of(list);
  follow(client.submit$('pen'));
  cluster.run(1000);
  expect(applied).toEqual({ a: ['pen'], b: ['pen'], c: ['pen'] });

  busy.add('a').add('b');
  const added = follow(client.submit$('ink'));
  cluster.run(1000);
  expect(applied).toEqual({ a: ['pen'], b: ['pen'], c: ['pen', 'ink'] });

  busy.clear();
  cluster.run(1000);
  expect(added.value).toBe(2);
  expect(applied).toEqual({ a: ['pen', 'ink'], b: ['pen', 'ink'], c: ['pen', 'ink'] });
});
