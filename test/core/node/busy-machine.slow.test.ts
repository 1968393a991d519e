import { colocated, group, multiPaxos, stateMachine } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';

test('a single node replays a long log, although its state machine is busy while the acceptor supplies the entries', async () => {
  /** More commands than a learner buffers while it cannot execute them. */
  const commands = 9000;
  const cluster = new VirtualCluster({ topology: colocated(['a']), mayFail: true }).autoAdvance();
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
    const node = await cluster.startAsync('a', { parts: [counter] });
    return { node, client: node.of(counter) };
  };
  const first = await start();
  for (let i = 0; i < commands; i += 100) await Promise.all(Array.from({ length: 100 }, () => first.client.submit(1)));
  const slots = first.node.status().groups.counter?.applied ?? 0;
  expect(slots).toBeGreaterThan(commands);
  // Make the node fail, because a graceful stop would save its state.
  isFull = true;
  await expect(first.client.submit(1)).rejects.toThrow();
  await first.node.stop();
  [isBusy, isFull] = [true, false];
  const second = await start();
  // Wait until the node leads, and has learned all chosen slots again.
  await cluster.until(() => Number(second.node.status().groups.counter?.chosen) > slots + 1);
  isBusy = false;
  expect(await second.client.query(undefined)).toBe(commands + 1);
});
