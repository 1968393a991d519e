import { colocated, MemoryNetwork, memoryStorage, memoryTransport, replicated, SCHEDULER, startNode } from '@synod/core';
import { expect, test, vi } from 'vitest';
import { CallDispatcher } from '../../../../../packages/core/src/consensus/multi-paxos/client/call-dispatcher.js';
import type { CommandCall } from '../../../../../packages/core/src/consensus/multi-paxos/messages/calls.js';
import { counters } from '../../../../support/counters.js';
import { part } from '../../../../support/part.js';
import { LONG_DEADLINE } from '../../../../support/single-node.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const counterNamed = (name: string) => replicated({ name, initial: { total: 0 }, commands: { add: (value) => ++value.total } });
const [first, second] = [counterNamed('first'), counterNamed('second')];

/** Starts one node whose scheduler has `defer`, like the real one. Only a wait for the next event-loop iteration takes virtual time. */
const start = () => {
  const withDefer = part((container) => {
    const scheduler = cluster.scheduler.child();
    container.bind(SCHEDULER).toConstantValue(Object.assign(scheduler, { defer: (work: () => void) => void scheduler.schedule(work) }));
  });
  const cluster: VirtualCluster = new VirtualCluster({ topology: colocated(['a']), parts: [first, second, withDefer] });
  const node = cluster.startAll().node('a');
  /** Calls the counters concurrently, and returns true if the calls waited for the event loop. */
  return async (...counters: (typeof first)[]): Promise<boolean> => {
    const before = cluster.scheduler.micros;
    await cluster.settle(Promise.all(counters.map((counter) => node.of(counter).add())));
    return cluster.scheduler.micros > before;
  };
};

/** Makes sequential calls, and returns the positions of those that did not wait. */
const positionsWithoutWait = async (waits: ReturnType<typeof start>, counters: readonly (typeof first)[]): Promise<number[]> => {
  const positions: number[] = [];
  for (const [i, counter] of counters.entries()) if (!(await waits(counter))) positions.push(i);
  return positions;
};

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);

test('after a streak of lone calls, only every 16th waits for the event loop, until a batch has several calls', async () => {
  const waits = start();
  expect(await positionsWithoutWait(waits, Array(40).fill(first))).toEqual([...range(17, 32), ...range(33, 40)]);
  await waits(first, first);
  expect(await positionsWithoutWait(waits, Array(18).fill(first))).toEqual([17]);
});

test('lone calls to alternating groups always wait for the event loop, so that they can share frames and syncs', async () => {
  const alternating = range(0, 60).map((i) => (i % 2 === 0 ? first : second));
  expect(await positionsWithoutWait(start(), alternating)).toEqual([]);
});

test('calls from several connections in one event loop iteration share one log entry', async () => {
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);
  try {
    const client = node.of(counters);
    await client.submit({ add: 1 }, LONG_DEADLINE);
    const applied = (): number => node.status().groups.counters?.applied ?? 0;
    const before = applied();
    // The subject is the real event loop: each callback runs separately, with its microtasks, as the data of each socket would.
    const calls = Array.from(
      { length: 50 },
      () => new Promise((resolve) => setImmediate(() => resolve(client.submit({ add: 1 }, LONG_DEADLINE)))),
    );
    await Promise.all(calls);
    expect([await client.query('total', LONG_DEADLINE), applied() - before]).toEqual([51, 1]);
  } finally {
    await node.stop();
  }
});

test('calls that are refused together share one search for the obstacle', () => {
  const obstacle = vi.fn(() => 'no node leads');
  const codecs = { command: { encode: () => Uint8Array.of(7) } };
  const dispatcher = new CallDispatcher({ now: () => 5, soon: () => {}, obstacle } as never, codecs as never, () => {}, 100, {} as never);
  const errors: unknown[] = [];
  const settle = { resolve: () => {}, reject: (error: unknown) => void errors.push(error) };
  const calls = range(0, 3).map((i) => dispatcher.submit(i, undefined, settle) as CommandCall);
  dispatcher.settled({ calls, settlement: { status: 'refused', reason: 'too late' }, seen: 0 } as never);
  expect(errors).toMatchObject(calls.map(() => ({ code: 'UNAVAILABLE', message: expect.stringContaining('too late (no node leads') })));
  expect(obstacle).toHaveBeenCalledOnce();
});
