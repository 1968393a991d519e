import { replicated } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const MEGABYTE = new Uint8Array(1_000_000);
const counterNamed = (name: string) =>
  replicated({ name, initial: { count: 0 }, commands: { add: (value, _: Uint8Array) => ++value.count }, reads: {} });
const [files, other] = [counterNamed('files'), counterNamed('other')];

/** Starts groups that a leads, and the client web. `elections` lists all later leaders. */
const started = async (parts = [files, other]) => {
  const cluster = new VirtualCluster({ parts, network: { ...calm, delay: always(5) } }).startAll().startAll(['web']);
  for (const id of ['b', 'c'])
    await cluster.settle(
      cluster
        .node(id)
        .transferLeadership({ to: 'a' })
        .catch(() => {}),
    );
  const elections: string[] = [];
  cluster.run(2000);
  for (const id of ['a', 'b', 'c']) cluster.node(id).events$.subscribe(({ event }) => event === 'leading' && elections.push(id));
  const write = async (id: string): Promise<number> => {
    const startedAt = cluster.scheduler.now();
    await cluster.settle(cluster.node(id).of(files).add(MEGABYTE, { deadline: 30_000 }));
    return cluster.scheduler.now() - startedAt;
  };
  return { cluster, elections, write };
};

test.each([
  // A transfer takes less than the 2 s after which an entry's timestamp is outdated.
  { caller: 'a', mbitPerSecond: 4.1, overtaking: false, transfers: 1 },
  { caller: 'b', mbitPerSecond: 4.6, overtaking: false, transfers: 2 },
  { caller: 'a', mbitPerSecond: 5, overtaking: true, transfers: 1 },
  { caller: 'web', mbitPerSecond: 5, overtaking: true, transfers: 2 },
  // An acceptor ignores an entry whose timestamp is outdated by the time it arrives, until it is resent.
  { caller: 'a', mbitPerSecond: 4, overtaking: true, transfers: 2.4 },
])('writes of 1 MB cause no election, and take the time of $transfers transfers: %j', async ({ caller, transfers, ...bandwidth }) => {
  const { cluster, elections, write } = await started();
  cluster.network.bandwidthOf = () => bandwidth;
  for (let i = 0; i < 3; i++) {
    // The other group is not idle, so it depends on its own heartbeats.
    await cluster.settle(cluster.node('a').of(other).add(new Uint8Array(1)));
    expect(await write(caller)).toBeLessThan((transfers * 8000) / bandwidth.mbitPerSecond + 400);
  }
  cluster.run(5000);
  expect(elections).toEqual([]);
});

test('on fast links, a leader that is cut off during a large write is replaced as soon as any other', async () => {
  const { cluster, elections, write } = await started();
  await write('a');
  void cluster
    .node('a')
    .of(files)
    .add(MEGABYTE)
    .catch(() => {});
  cluster.run(6).isolate('a');
  cluster.run(1000);
  expect([cluster.node('b').status().groups.files?.leader, elections.length > 0]).toEqual([expect.stringMatching(/^[bc]$/), true]);
});

test('large writes of many groups delay neither the election nor the step-down beyond election.max, on which settledIn relies', async () => {
  const names = ['w', 'x', 'y', 'z'];
  const groups = names.map(counterNamed);
  const { cluster } = await started(groups);
  const clients = groups.map((each) => cluster.node('a').of(each));
  for (const client of clients) await cluster.settle(client.add(new Uint8Array(1)));
  for (const client of clients) void client.add(MEGABYTE).catch(() => {});
  cluster.run(7).isolate('a');
  cluster.run(6500);
  const leadersOn = (id: string) => names.map((name) => cluster.node(id).status().groups[name]?.leader);
  expect(leadersOn('a')).not.toContain('a');
  expect(leadersOn('b')).toEqual(groups.map(() => expect.stringMatching(/^[bc]$/)));
});
