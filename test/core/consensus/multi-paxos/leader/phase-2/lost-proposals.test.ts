import { always, calm } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { costlyCounter, LoadedCluster } from '../../../../../support/loaded-cluster.js';

test('a proposal that a live acceptor has lost is resent to it in time, although another acceptor is down', async () => {
  const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend), clients: 0, network: { ...calm, delay: always(30) } });
  const [leader, dead] = [cluster.leader(), cluster.follower()];
  cluster.crash(dead).run(1500);
  const live = cluster.follower();
  const offer = async (ms: number): Promise<void> => {
    for (const end = cluster.now + ms; cluster.now < end; await cluster.runAsync(10))
      cluster.call((node, part) => node.of(part).add({ costMs: 0 }), leader);
  };
  for (const ms of [500, 1520, 1530]) {
    await offer(ms);
    cluster.network.cut(leader, live);
    await offer(50);
    cluster.network.heal();
  }
  await offer(1500);
  await cluster.drain();
  expect(cluster.failuresByCode()).toEqual({});
  expect(Math.max(...cluster.calls.map(({ startedAt, endedAt = Number.POSITIVE_INFINITY }) => endedAt - startedAt))).toBeLessThan(700);
});
