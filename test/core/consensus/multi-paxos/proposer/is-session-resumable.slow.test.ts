import { colocated, type MultiPaxosSettings, multiPaxos, replicated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { DistantCluster } from '../../../../support/distant-cluster.js';

describe.each([
  ['Multi-Paxos', multiPaxos, 4, 4.1],
  // The loser of a collision is drafted again.
  ['Fast Paxos', fastPaxos, 5, 6.1],
] as const)('an idle session in %s', (_, protocol, concurrentDelays, staleClockDelays) => {
  /** Starts a cluster whose leader and first follower have each written once, ten seconds ago. */
  const start = async (settings: Pick<MultiPaxosSettings, 'sessions'> = {}, nodes = ['a', 'b', 'c']) => {
    // A write takes two delays at the leader under either protocol, and with any number of nodes.
    const counter = replicated({
      protocol: protocol({ ...settings }),
      initial: { total: 0 },
      commands: { add: (state) => ++state.total },
    });
    const cluster = new DistantCluster({ topology: colocated(nodes), parts: [counter] }).startAll();
    const add = (id: string) => cluster.node(id).of(counter).add();
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    for (const id of [leader, follower]) await cluster.settle(add(id));
    const openSessions = async (count: number) => {
      for (let i = 0; i < count; i++) {
        cluster.restart('client');
        await cluster.settle(add('client'));
      }
    };
    return { cluster: cluster.run(10_000), add, openSessions, leader, follower };
  };

  test('is resumed only while the table is less than half full', async () => {
    const { cluster, add, openSessions, leader } = await start({ sessions: { sessions: 6 } });
    expect(await cluster.delaysOf(() => add(leader))).toBe(2);
    await openSessions(1);
    expect(await cluster.run(10_000).delaysOf(() => add(leader))).toBe(4);
  });

  test('is resumed among five nodes, while another node writes', async () => {
    const { cluster, add, leader, follower } = await start({}, [...'abcde']);
    await cluster.settle(add(leader));
    expect(await cluster.delaysOf(() => Promise.all([add(leader), add(follower)]))).toBeLessThanOrEqual(concurrentDelays);
  });

  test("is resumed after two idle minutes, and a follower then needs one more round trip to read the leader's clock", async () => {
    const { cluster, add, leader, follower } = await start();
    // The batch is resent with the leader's clock, and a leader announces a pause before it drafts a resent batch.
    expect(await cluster.run(120_000).delaysOf(() => add(leader))).toBe(2.1);
    expect(await cluster.delaysOf(() => add(follower))).toBe(staleClockDelays);
    expect(await cluster.settle(add(follower))).toBe(5);
  });

  test('is replaced after an eviction, and the write takes effect once', async () => {
    const { cluster, add, openSessions, follower } = await start({ sessions: { sessions: 6 } });
    await openSessions(6);
    expect(await cluster.settle(add(follower))).toBe(9);
  });

  test.each([0, 120])('is replaced %i ms after a partition that hid its eviction', async (ms) => {
    const { cluster, add, openSessions, follower } = await start({ sessions: { sessions: 6 } });
    const heal = cluster.isolate(follower);
    await openSessions(6);
    cluster.run(3000);
    heal();
    expect(await cluster.run(ms).settle(add(follower))).toBe(9);
  });

  test.each(['leader', 'follower'] as const)('is not resumed at a %s that is cut off, which refuses the write', async (role) => {
    const { cluster, add, [role]: id } = await start();
    cluster.isolate(id);
    await expect(cluster.run(2000).settle(add(id))).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('is not resumed once the transport has reported the loss of the other nodes', async () => {
    const { cluster, add, leader } = await start();
    for (const id of cluster.running) if (id !== leader) cluster.crash(id).network.reportDisconnected(id);
    await expect(cluster.run(1).settle(add(leader))).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  test('is not resumed again after an unanswered write, although heartbeats arrive', async () => {
    const { cluster, add, follower } = await start();
    cluster.network.sever(cluster.running.filter((id) => id !== follower).map((id) => [follower, id]));
    await expect(cluster.settle(add(follower))).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    await expect(cluster.settle(add(follower))).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });
});
