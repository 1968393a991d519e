import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { expect, test } from 'vitest';
import { counters } from '../../support/counters.js';
import { LONG_DEADLINE } from '../../support/single-node.js';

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
