import { colocated, multiPaxos, topology } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { always } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { costlyCounter, LoadedCluster } from '../../../../../support/loaded-cluster.js';

const ALL = ['proposer', 'leader', 'acceptor', 'learner'] as const;
const THREE = colocated(['a', 'b', 'c']);
const WITNESS = topology({ a: ALL, b: ALL, c: ['acceptor'] });
const HEALTHY = { read: always(0.02), write: always(0.02), sync: always(1), name: always(0.02) };

const start = async ({ members = THREE, protocol = multiPaxos, seed = 1 } = {}) => {
  const cluster = new LoadedCluster({
    part: (spend) => costlyCounter(spend, protocol()),
    topology: members,
    disk: HEALTHY,
    clients: 1,
    seed,
  });
  const write = (seconds: number) => cluster.offer({ perSecond: 4, seconds }, (node, part) => node.of(part).add({ costMs: 0 }));
  /** Returns a function that ends the slowdown. */
  const slow = (syncMs: number, nodes = members.nodes): (() => void) => {
    const sync = between(0.8 * syncMs, 1.2 * syncMs);
    const ends = nodes.map((id) => cluster.disk(id).slow((latency) => ({ ...latency, sync })));
    return () => ends.forEach((end) => void end());
  };
  /** Writes for `seconds`, and returns the time in ms until the first of these writes succeeded. */
  const firstWriteMs = async (seconds: number): Promise<number> => {
    const since = cluster.now;
    const calls = await write(seconds);
    return Math.min(...calls.map(({ error, endedAt }) => (error === undefined && endedAt) || Number.POSITIVE_INFINITY)) - since;
  };
  await write(1);
  return { cluster, write, slow, firstWriteMs };
};

test.each([
  ['all disks', THREE, 1000, () => ['a', 'b', 'c']],
  ["only the followers' disks", THREE, 1500, (leader: string) => THREE.nodes.filter((id) => id !== leader)],
  ['all disks beside a witness', WITNESS, 1000, () => ['a', 'b', 'c']],
])('a leader stays, and no write fails, when %s turn slow', async (_, members, syncMs, slowed) => {
  const { cluster, write, slow } = await start({ members });
  slow(syncMs, slowed(cluster.leader()));
  await write(10);
  await cluster.drain();
  expect([cluster.elections, cluster.failuresByCode()]).toEqual([0, {}]);
});

test('a leader whose disk hangs is replaced, although its group is idle between writes', async () => {
  const { cluster } = await start();
  const leader = cluster.leader();
  cluster.disk(leader).impair(() => 'hang');
  for (let i = 0; i < 5; i++) {
    await cluster.offer({ perSecond: 20, seconds: 0.2 }, (node, part) => node.of(part).add({ costMs: 0 }));
    await cluster.run(1500);
  }
  await cluster.drain();
  expect(cluster.leader()).not.toBe(leader);
  expect([cluster.elections, cluster.failuresByCode()]).toEqual([1, {}]);
});

test('Fast Paxos keeps its ballot when all disks turn slow', async () => {
  const { cluster, write, slow } = await start({ protocol: fastPaxos });
  slow(1000);
  await write(10);
  await cluster.drain();
  expect([cluster.elections, cluster.failuresByCode()]).toEqual([0, {}]);
});

test('the only possible leader stays when its own disk turns slow', async () => {
  const { cluster, write, slow } = await start({ members: WITNESS });
  const leader = cluster.leader();
  cluster.crash(leader === 'a' ? 'b' : 'a');
  await write(1);
  slow(700, [leader]);
  await write(10);
  await cluster.drain();
  expect([cluster.elections, cluster.failuresByCode()]).toEqual([0, {}]);
});

test.each([
  ['Multi-Paxos', { seed: 1 }],
  ['Multi-Paxos, with another seed', { seed: 2 }],
  ['Multi-Paxos beside a witness', { members: WITNESS }],
  ['Fast Paxos', { protocol: fastPaxos }],
])('a failover of %s on slow disks takes at most five election timeouts and eight syncs', async (_, options) => {
  const { cluster, write, slow, firstWriteMs } = await start(options);
  slow(1200);
  await write(8);
  cluster.crash(cluster.leader());
  expect(await firstWriteMs(12)).toBeLessThan(5 * 400 + 8 * 1200);
});

test('a leader that was elected on slow disks detects the loss of its quorum at the usual speed once they have recovered', async () => {
  const { cluster, write, slow } = await start({ members: WITNESS });
  const recover = slow(1000);
  await write(3);
  cluster.crash(cluster.leader());
  await write(8);
  recover();
  await write(4);
  const leader = cluster.leader();
  cluster.isolate(leader);
  await write(0.5);
  expect(cluster.node(leader).status().groups.replicated).not.toMatchObject({ leader });
});

test('a leader whose disk hangs is replaced at once if its quorum needs that disk and a successor does not', async () => {
  const { cluster, write, slow, firstWriteMs } = await start();
  const leader = cluster.leader();
  cluster.network.partition([leader], [cluster.follower()]);
  await write(1);
  slow(1e6, [leader]);
  expect(await firstWriteMs(2)).toBeLessThan(4 * 400);
});
