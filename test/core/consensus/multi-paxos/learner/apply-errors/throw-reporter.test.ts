import { colocated, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

interface Cart {
  readonly items: number[];
  readonly payment: { readonly amount: number };
}

const shop = replicated({
  initial: { carts: {} as Record<string, Cart> },
  commands: {
    add: ({ carts }, cart: string) => carts[cart]!.items.push(1),
    count: ({ carts }, cart: string) => carts[cart]!.items.length,
    pay: ({ carts }, cart: string) => carts[cart]!.payment.amount,
    reject: (_, cart: string): void => {
      throw new Error(`cart ${cart} is closed`);
    },
  },
});

const start = async () => {
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: () => [shop] }).startAll().autoAdvance();
  const node = cluster.node('a');
  await cluster.sleep(2000);
  const events: string[] = [];
  node.events$.subscribe(({ event, reason }) => event === 'command threw' && events.push(String(reason)));
  return { cluster, client: node.of(shop), events, logged: () => cluster.log.filter((line) => line.includes('threw')) };
};

test('each distinct bug reaches the events and the log, even among many distinct rejections', async () => {
  const { client, events, logged } = await start();
  const rejections = Array.from({ length: 300 }, (_, cart) => client.reject(String(cart)));
  await Promise.allSettled([...rejections, client.add('x'), client.add('y'), client.count('x'), client.pay('x')]);
  // The log names only the error's class, because its message may quote user data.
  const bugs = ['add, 7', 'count, 9', 'pay, 7'].map((command) => expect.stringContaining(`(${command} bytes): TypeError. The command`));
  expect(events.slice(99).map((event) => event.replace(/.*batch /, ''))).toEqual([
    '(reject, 11 bytes): Error.',
    '(add, 7 bytes): TypeError.',
    '(count, 9 bytes): TypeError.',
    '(pay, 7 bytes): TypeError.',
  ]);
  expect(logged()).toEqual(bugs);
});

test('a repeated bug is emitted once a second, and logged once a minute', async () => {
  const { cluster, client, events, logged } = await start();
  const counts: number[][] = [];
  for (const pauseMs of [100, 1000, 60_000, 0]) {
    await expect(client.pay('x')).rejects.toMatchObject({ code: 'COMMAND_THREW' });
    counts.push([events.length, logged().length]);
    await cluster.sleep(pauseMs);
  }
  expect(counts).toEqual([
    [1, 1],
    [1, 1],
    [2, 1],
    [3, 2],
  ]);
});
