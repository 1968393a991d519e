import { multiPaxos, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { DistantCluster } from '../../../../../support/distant-cluster.js';

const start = (settings: Parameters<typeof multiPaxos>[0]) => {
  const counter = replicated({
    protocol: multiPaxos(settings),
    initial: { total: 0 },
    commands: { add: (state) => ++state.total },
    reads: { total: (state) => state.total },
  });
  const cluster = new DistantCluster({ parts: [counter] }).startAll(['a', 'b', 'c', 'client']);
  return { cluster, at: (id: string) => cluster.node(id).of(counter) };
};

test.each([
  [{}, { leader: [2, 2], follower: [4, 4], client: [4, 4] }],
  [{ reads: 'quorum' }, { leader: [2, 2], follower: [2, 2], client: [4, 4] }],
] as const)('with %j, a read takes these message delays: %j', async (settings, delays) => {
  const { cluster, at } = start(settings);
  expect(await cluster.busyAndIdleDelaysOf((id) => at(id).total(), 'client')).toEqual(delays);
});

test("quorum reads use the leader until the log has passed a deposed leader's votes", async () => {
  const { cluster, at } = start({ reads: 'quorum' });
  const deposed = cluster.leader();
  await cluster.settle(at(deposed).add());
  const heal = cluster.isolate(deposed);
  for (let i = 0; i < 10; i++) {
    const lost = at(deposed).add();
    lost.catch(() => {});
    await cluster.settle(cluster.sleep(6));
  }
  cluster.restart(deposed);
  cluster.run(3000);
  heal();
  cluster.run(10_000);
  const read = () => cluster.delaysOf(() => at(deposed).total());
  for (let i = 0; i < 6; i++) expect(await read()).toBe(4);

  for (let i = 0; i < 10; i++) await cluster.settle(at(cluster.leader()).add());
  cluster.run(200);
  expect([await read(), await read()]).toEqual([2, 2]);
  expect(await cluster.settle(at(deposed).total())).toBe(11);
});
