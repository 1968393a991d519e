import { group, state } from '@synod/core';
import { always, calm, quickDisk } from '@synod/core/simulation';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';

const nodes = ['a', 'b', 'c'];

/** Three nodes that serve a counter. */
const counting = () => {
  const counters = group(
    'counters',
    speculativePaxos(state({ initial: { count: 0 }, apply: (all, by: number) => (all.count += by), read: (all) => all.count }), {}),
  );
  const cluster = new VirtualCluster({
    parts: [counters],
    network: { ...calm, delay: always(1) },
    disk: { ...quickDisk, sync: always(1) },
  }).startAll();
  return { cluster, counters };
};

test('a leader or follower without a majority reports the silent nodes until enough of them return', () => {
  const { cluster } = counting();
  const statusOf = (id: string) => {
    const { leader, obstacle } = cluster.node(id).status().groups.counters ?? {};
    return { leader, obstacle };
  };
  const silent = (...ids: readonly string[]) => ({
    leader: undefined,
    obstacle: expect.stringContaining(`2 of 3 members must answer, and no vote can come from ${ids.join(', ')}`),
  });
  const serves = { leader: expect.any(String), obstacle: undefined };
  expect(nodes.map(statusOf)).toEqual([serves, serves, serves]);
  const leader = String(statusOf('a').leader);
  for (const left of [leader, nodes.find((id) => id !== leader) as string]) {
    const others = nodes.filter((id) => id !== left);
    cluster.crash(...others);
    cluster.run(5000);
    expect(statusOf(left)).toEqual(silent(...others));
    cluster.startAll(others).run(3000);
    expect(nodes.map(statusOf)).toEqual([serves, serves, serves]);
  }
});

test.each(nodes)('a node that has lost its data does not report a quorum: %s', (emptied) => {
  const { cluster } = counting();
  const [down, survivor] = nodes.filter((id) => id !== emptied) as [string, string];
  const hasQuorum = (id: string) => cluster.node(id).status().groups.counters?.verdict?.checks.quorum;
  cluster.crash(emptied).wipe(emptied).startAll([emptied]).run(10_000);
  expect([survivor, emptied].map(hasQuorum)).toEqual([true, undefined]);
  cluster.crash(down).run(10_000);
  expect([survivor, emptied].map(hasQuorum)).toEqual([false, undefined]);
});

test.each(nodes)('a node that can send but not receive does not keep disrupting the views of the others: %s', (deaf) => {
  const { cluster, counters } = counting();
  const others = nodes.filter((id) => id !== deaf);
  cluster.network.sever(others.map((id) => [id, deaf] as const));
  cluster.run(2000);
  let longest = 0;
  for (let i = 0; i < 100; i++) {
    const begun = cluster.scheduler.now();
    let ended = Number.POSITIVE_INFINITY;
    const node = cluster.node(others[i % 2] as string);
    node
      .of(counters)
      .submit$(1, { deadline: 10_000 })
      .subscribe({ next: () => (ended = cluster.scheduler.now()), error: () => {} });
    cluster.runUntil(() => ended < Number.POSITIVE_INFINITY, 10_000);
    longest = Math.max(longest, ended - begun);
    cluster.run(100);
  }
  expect(longest).toBeLessThan(500);
});
