import { group, register } from '@synod/core';
import { expect, test } from 'vitest';
import { counters } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const HOUR = 3_600_000;

test('resyncLogTime at the leader steps log time forward to the clocks', async () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const leader = cluster.node(cluster.leader());
  for (const id of cluster.running) cluster.clockOffsetsMs.set(id, HOUR);
  cluster.run(100);
  expect(leader.status().groups.counters?.logTimeAhead).toBeLessThan(-HOUR + 1000);
  const resynced = leader.resyncLogTime();
  cluster.run(200);
  expect(await resynced).toEqual(new Map([['counters', expect.closeTo(HOUR, -3)]]));
  expect(Math.abs(Number(leader.status().groups.counters?.logTimeAhead))).toBeLessThan(100);
});

test('a follower refuses to resync log time, and names the leader', async () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  for (const groups of [undefined, ['counters']])
    await expect(cluster.node(cluster.follower()).resyncLogTime({ ...(groups && { groups }) })).rejects.toMatchObject({
      code: 'NOT_LEADING',
      message: `node ${cluster.follower()} does not lead group counters: call it at ${cluster.leader()}`,
    });
  await expect(cluster.node(cluster.leader()).resyncLogTime({ groups: ['orders'] })).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
  await expect(cluster.node(cluster.leader()).resyncLogTime({ group: 'counters' } as never)).rejects.toMatchObject({ code: 'BAD_OPTION' });
});

test('resyncing log time fails if no majority answers', async () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const leader = cluster.leader();
  const resynced = cluster.node(leader).resyncLogTime({ deadline: 50 });
  const refused = expect(resynced).rejects.toMatchObject({ code: 'UNAVAILABLE', message: expect.stringContaining('no majority') });
  for (const self of cluster.topology.nodes) if (self !== leader) cluster.stop(self);
  cluster.run(100);
  await refused;
});

test('resyncing skips a group without log time', async () => {
  const cluster = new VirtualCluster({ parts: [counters] });
  const flags = group('flags', register());
  for (const self of ['a', 'b', 'c']) cluster.start(self, { parts: [counters, flags] });
  cluster.run(2000);
  expect(await cluster.node(cluster.follower()).resyncLogTime({ groups: ['flags'] })).toEqual(new Map());
});

test('the logged warning about log time recommends the current name of the method', () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const client = cluster.node(cluster.leader()).of(counters);
  for (const id of cluster.running) cluster.clockOffsetsMs.set(id, HOUR);
  // An idle leader does not compare the clocks.
  for (let i = 0; i < 16; i++) cluster.run(500).outcome(client.submit$({ add: 1 }));
  expect(cluster.log).toContainEqual(expect.stringMatching(/behind the clocks, .* call node\.resyncLogTime\(\)/));
});
