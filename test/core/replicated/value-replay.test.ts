import { MemoryStorage, memoryStorage, multiPaxos, replicated } from '@synod/core';
import { lastValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { startSingleNode } from '../../support/virtual-cluster.js';

/** `step` is the amount that `bump` adds. `executed` counts the calls of `bump`. */
const shopOf = (format: number, slots: number, step = 1, executed = { count: 0 }) =>
  replicated({
    protocol: multiPaxos({ format, snapshot: { slots } }),
    initial: { total: 0, orders: new Map<number, object>(), queue: [] as object[], due: new Date(0), flags: new Uint8Array(2) },
    commands: {
      order(value, id: number, { random }) {
        const order = { id, tags: new Set([random()]) };
        value.orders.set(id, order).delete(id - 3);
        if (value.queue.unshift(order) > 2) value.queue.pop();
        value.due.setTime(id);
        value.flags[id % 2] = id;
        return value.queue;
      },
      bump(value) {
        executed.count++;
        value.total += step;
      },
      fail(value) {
        value.orders.clear();
        throw new Error('refused');
      },
      keepFunction: (value) => void value.queue.push({ run: () => 0 }),
    },
    reads: { all: (value) => value },
  });

const start = async (storage: MemoryStorage, shop: ReturnType<typeof shopOf>) => {
  const node = await startSingleNode(memoryStorage(storage), shop);
  /** Stops without a final snapshot. */
  const crash = () => lastValueFrom(node.stop$(), { defaultValue: undefined });

  return { client: node.of(shop), crash };
};

test.each([
  [11, 'from the start', 10_000],
  [11, 'from a snapshot', 7],
  [12, 'from the start', 10_000],
  [12, 'from a snapshot', 7],
])('in log format %i, an unchanged program recovers its value after each crash, %s', async (format, _, slots) => {
  const storage = new MemoryStorage();
  const executed = { count: 0 };
  let before: unknown;
  for (let run = 0; run < 4; run++) {
    const { client, crash } = await start(storage, shopOf(format, slots, 1, executed));
    if (run > 0) expect(await client.all()).toEqual(before);
    for (let id = 3 * run; id < 3 * run + 3; id++) await client.order(id);
    const outcomes = await Promise.allSettled([client.order(99), client.fail(), client.keepFunction(), client.order(100)]);
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected', 'fulfilled']);
    for (let i = 0; i < 2; i++) await client.bump();
    before = await client.all();
    await crash();
  }
  expect(before).toMatchObject({ total: 8 });
  expect(executed.count > 8).toBe(format === 11);
});

test('in log format 11, a changed command that returns nothing fails the replay check', async () => {
  const storage = new MemoryStorage();
  const { client, crash } = await start(storage, shopOf(11, 10_000));
  // The digest of a slot is saved with a later log write.
  for (let i = 0; i < 4; i++) await client.bump();
  await crash();
  await expect(start(storage, shopOf(11, 10_000, 2)).then((changed) => changed.client.all())).rejects.toThrow(
    /changes the state differently/,
  );
});
