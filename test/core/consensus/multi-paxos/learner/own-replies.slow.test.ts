import {
  colocated,
  counts,
  type MultiPaxosSettings,
  multiPaxos,
  type Part,
  quorums,
  replicated,
  type Topology,
  topology,
} from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const DELAY_MS = 30;
const DISK = { read: always(0), write: always(0), name: always(0), sync: always(0) };
const FIVE = colocated(['a', 'b', 'c', 'd', 'e']);

const start = async (placed: Topology = colocated(['a', 'b', 'c']), settings: MultiPaxosSettings = {}, ...parts: Part[]) => {
  const counter = replicated({
    protocol: multiPaxos(settings),
    initial: { count: 0 },
    commands: { add: (value) => ++value.count },
    reads: { count: ({ count }) => count },
  });
  const network = { ...calm, delay: always(DELAY_MS) };
  const cluster = new VirtualCluster({ topology: placed, parts: [counter, ...parts], network, disk: DISK }).startAll().run(3000);
  const leader = cluster.leader();
  const follower = placed.playing('proposer').find((id) => id !== leader) as string;
  const at = (id: string) => cluster.node(id).of(counter);
  await cluster.settle(at(follower).add());
  const delaysOfWrite = async (): Promise<number> => {
    const startedAt = cluster.run(200).scheduler.now();
    await cluster.settle(at(follower).add());
    return Math.round((cluster.scheduler.now() - startedAt) / DELAY_MS);
  };
  return { cluster, leader, follower, at, delaysOfWrite };
};

test.each([
  ['three nodes', 2, undefined, []],
  ['two replicas and a witness', 2, topology({ a: ['*'], b: ['*'], w: ['acceptor'] }), []],
  ['five nodes', 4, FIVE, []],
  ['five nodes of which two choose', 2, FIVE, [quorums(counts({ phase1: 4, phase2: 2 }))]],
])("on %s, a follower's write takes %i message delays", async (_, delays, placed, parts) => {
  const { delaysOfWrite } = await start(placed, {}, ...parts);
  expect(await delaysOfWrite()).toBe(delays);
});

test('the leader answers for a follower whose disk hangs', async () => {
  const { cluster, follower, delaysOfWrite } = await start();
  cluster.disk(follower).slow((latency) => ({ ...latency, sync: always(60_000) }));
  expect([await delaysOfWrite(), await delaysOfWrite()]).toEqual([4, 4]);
});

test.each(['index', 'lease', 'quorum'] as const)(
  'a read by %s at the leader includes a write that only a follower knows',
  async (reads) => {
    const { cluster, leader, follower, at } = await start(undefined, { reads });
    const other = cluster.running.find((id) => id !== leader && id !== follower) as string;
    const slowVotes = [follower, other].map((id) => [id, leader] as const);
    const written = at(follower).add();
    await cluster.settle(cluster.sleep(1));
    cluster.network.degradeLinks(slowVotes, (conditions) => ({ ...conditions, delay: always(2 * DELAY_MS) }));
    expect(await cluster.settle(written)).toBe(2);
    expect(cluster.node(leader).status().groups.replicated?.open).toBe(1);
    expect(await cluster.settle(at(leader).count())).toBe(2);
  },
);
