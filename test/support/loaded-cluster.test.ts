import { expect, test } from 'vitest';
import { costlyCounter, LoadedCluster } from './loaded-cluster.js';

test('a loaded cluster completes no more commands than its CPU time allows', async () => {
  const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend) });
  await cluster.warmUp((node, part) => node.of(part).add({ costMs: 0 }));
  const start = cluster.now;
  await cluster.offer({ perSecond: 100, seconds: 0.2 }, (node, part) => node.of(part).add({ costMs: 20 }));
  await cluster.drain();
  expect(cluster.failuresByCode()).toEqual({});
  expect(cluster.successesPerSecond(start)).toBeGreaterThan(40);
  expect(cluster.successesPerSecond(start)).toBeLessThanOrEqual(50);
});

test('a loaded cluster counts bytes, failures and elections', async () => {
  const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend), mbitPerSecond: 8 });
  await cluster.warmUp((node, part) => node.of(part).add({ costMs: 0 }));
  const payload = new Uint8Array(50_000);
  for (const deadline of [70, 1000]) cluster.call((node, part) => node.of(part).add({ costMs: 0, payload }, { deadline }));
  await cluster.drain();
  expect(Object.values(cluster.failuresByCode())).toEqual([1]);
  expect(cluster.network.sentBytes).toBeGreaterThan(3 * payload.length);
  expect(cluster.elections).toBe(0);
  expect(cluster.crash(cluster.leader()).run(3000).elections).toBe(1);
});
