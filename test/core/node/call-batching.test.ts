import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { expect, test } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { counters } from './cluster.js';

test('calls from several connections in one event loop iteration share one log entry', async () => {
  const counter = counters('a');
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counter);
  try {
    const client = node.of(counter);
    await client.submit({ add: 1 }, LONG_DEADLINE);
    const applied = (): number => node.status().groups.counters?.applied ?? 0;
    const before = applied();
    // Each callback has a turn of its own, with its microtasks, as the data of each socket has.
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
