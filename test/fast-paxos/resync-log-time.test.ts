import { group } from '@synod/core';
import { expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../support/counters.js';
import { follow } from '../support/follow.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const HOUR_MS = 3_600_000;

test('commands that are in flight while log time steps forward take effect once', async () => {
  const fast = group('fast', fastPaxos(), counter);
  const cluster = new VirtualCluster({ parts: [fast] }).startAll();
  const clientOf = (id: string) => cluster.node(id).of(fast);
  for (const id of cluster.running) cluster.clockOffsetsMs.set(id, HOUR_MS);
  const resynced = cluster.node(cluster.leader()).resyncLogTime({ groups: ['fast'] });
  const added = Array.from({ length: 60 }, (_, i) => {
    cluster.run(5);
    return follow(clientOf(['a', 'b', 'c'][i % 3] as string).submit$({ add: 1 }));
  });
  cluster.run(2000);
  expect(await resynced).toEqual(new Map([['fast', expect.closeTo(HOUR_MS, -4)]]));
  expect(added.map(({ value, error }) => error ?? value).sort((a, b) => Number(a) - Number(b))).toEqual(added.map((_, i) => i + 1));
});
