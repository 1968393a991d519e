import {
  colocated,
  group,
  logger,
  MemoryNetwork,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  silentLogger,
  startNode,
  stateMachine,
} from '@synod/core';
import { expect, onTestFinished, test } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';

const NODES = ['a', 'b', 'c'];

test('a node defers commands while its state machine is busy with the disk, and continues to vote', async () => {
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
  await a?.submit('pen', LONG_DEADLINE);
  await expect.poll(() => applied).toEqual({ a: ['pen'], b: ['pen'], c: ['pen'] });

  busy.add('a').add('b');
  const added = a?.submit('ink', LONG_DEADLINE);
  await expect.poll(() => applied.c).toEqual(['pen', 'ink']);
  expect(applied).toMatchObject({ a: ['pen'], b: ['pen'] });

  busy.clear();
  expect(await added).toBe(2);
  await expect.poll(() => applied).toEqual({ a: ['pen', 'ink'], b: ['pen', 'ink'], c: ['pen', 'ink'] });
});

test('a node that is alone executes a long log again, although its machine is busy while the acceptor hands that over', async () => {
  /** More commands than a learner buffers while it cannot execute them. */
  const commands = 9000;
  const storage = new MemoryStorage();
  let [isBusy, isFull] = [false, false];
  const start = async () => {
    let count = 0;
    const counter = group(
      'counter',
      multiPaxos({ batchBytes: 1 }),
      stateMachine(() => ({
        apply: () => {
          if (isFull) throw new Error('the disk is full');
          return ++count;
        },
        query: () => count,
        snapshot: () => [],
        restore: (pieces) => {
          for (const piece of pieces) count = Number(new TextDecoder().decode(piece));
        },
        onDisk: {
          checkpoint: () => [new TextEncoder().encode(`${count}`)],
          saved: () => {},
          isBusy: () => isBusy,
          bytes: () => 0,
          close: () => {},
        },
      })),
    );
    const node = await startNode(
      { self: 'a', cluster: colocated(['a']) },
      memoryTransport(new MemoryNetwork()),
      memoryStorage(storage),
      counter,
      logger(silentLogger),
    );
    onTestFinished(() => node.stop());
    return { node, client: node.of(counter) };
  };
  const first = await start();
  for (let i = 0; i < commands; i += 100)
    await Promise.all(Array.from({ length: 100 }, () => first.client.submit(1, { deadline: 30_000 })));
  const slots = first.node.status().groups.counter?.applied ?? 0;
  expect(slots).toBeGreaterThan(commands);
  // A node that stops in order would save its state.
  isFull = true;
  await expect(first.client.submit(1, LONG_DEADLINE)).rejects.toThrow();
  await first.node.stop();
  [isBusy, isFull] = [true, false];
  const second = await start();
  // Until it leads, and has had all that was chosen once more.
  await expect.poll(() => second.node.status().groups.counter?.chosen, { timeout: 30_000 }).toBeGreaterThan(slots + 1);
  isBusy = false;
  expect(await second.client.query(undefined, { deadline: 30_000 })).toBe(commands + 1);
});
