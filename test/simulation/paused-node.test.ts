import { expect, test } from 'vitest';
import { cluster } from './cluster.js';

test('a node promptly retransmits messages that were lost just after a long pause', () => {
  const { world, clients, leaders } = cluster({ seed: 1 });
  world.boot();
  expect(world.runUntil(() => leaders().length === 1, 5000)).toBe(true);
  const client = clients({ clients: 0 });
  const served = (node: string, within: number): boolean => {
    client.invokeOnce(node);
    return world.runUntil(() => client.pending === 0, within);
  };
  const [leader] = leaders();
  const [node, other] = ['a', 'b', 'c'].filter((each) => each !== leader) as [string, string];
  expect(served(node, 5000)).toBe(true);
  world.pause(node, 15_000);
  world.runFor(15_000.01);
  // Its connections have broken, and are restored while it processes its backlog.
  for (const each of [leader as string, other]) world.network.cut(node, each);
  client.invokeOnce(node);
  world.runFor(20);
  world.network.heal();
  expect(world.runUntil(() => client.pending === 0, 3000)).toBe(true);
  expect(client.operations.at(-1)?.outcome).toBe('done');
});
