import { expect, test } from 'vitest';
import { costlyCounter, LoadedCluster } from '../../../../support/loaded-cluster.js';

test.each([1000, 2070])('calls that expire around an outage of %i ms are not blamed on overload', async (outageMs) => {
  const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend), clients: 1 });
  const offer = (ms: number) =>
    cluster.offer({ perSecond: 100, seconds: ms / 1000 }, (node, part) => node.of(part).add({ costMs: 0 }, { deadline: 1000 }));
  await offer(1000);
  const leader = cluster.leader();
  const reconnects = cluster.topology.nodes.filter((node) => node !== leader).map((node) => cluster.isolate(node));
  await offer(outageMs);
  for (const reconnect of reconnects) reconnect();
  await offer(4000);
  await cluster.drain();
  const errors = cluster.calls.flatMap(({ error }) => error?.message ?? []);
  expect([errors.length > 0, cluster.calls.at(-1)?.error]).toEqual([true, undefined]);
  expect(errors.filter((message) => message.includes('overloaded'))).toEqual([]);
});
