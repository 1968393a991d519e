import { colocated, entries, multiPaxos, replicated } from '@synod/core';
import { type Accept, Proposals, phase2 } from '@synod/core/multi-paxos';
import { fastPaxos } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

type Protocol = ReturnType<typeof multiPaxos>;

/** A program whose `initial` is different for each `id`. */
const programWith = (id: string, protocol: Protocol = multiPaxos(), padding = '', ...parts: ReturnType<typeof phase2>[]) =>
  replicated(
    {
      protocol,
      initial: { id, visits: 0, tags: new Map([[1n, new Set([id])]]), padding },
      commands: { visit: (value) => `${value.id} ${++value.visits}` },
      reads: { id: (value) => `${value.id} ${[...(value.tags.get(1n) ?? [])]} ${value.padding.length}` },
    },
    ...parts,
  );

/** A cluster in which each start of a node computes another `initial`. */
const clusterOf = (protocol: () => Protocol = multiPaxos, padding = '', topology = colocated(['a', 'b', 'c'])) => {
  let starts = 0;
  const programs = new Map<string, ReturnType<typeof programWith>>();
  const parts = (id: string) => [programs.set(id, programWith(`${id}${++starts}`, protocol(), padding)).get(id) as never];
  const cluster = new VirtualCluster({ parts, topology });
  const client = (id: string) => cluster.node(id).of(programs.get(id) as ReturnType<typeof programWith>);
  const ids = async (nodes = cluster.running): Promise<string[]> => [
    ...new Set(await cluster.settle(Promise.all(nodes.map((id) => client(id).id(undefined, { deadline: 60_000 }))))),
  ];
  return { cluster, client, ids };
};

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
  ['quorum reads', () => multiPaxos({ reads: 'quorum' })],
] as const)('with %s', (_, protocol) => {
  test('all replicas start from one initial value, also for the first reads and after a crash without a snapshot', async () => {
    const { cluster, client, ids } = clusterOf(protocol);
    for (const id of ['a', 'b', 'c']) cluster.start(id);
    const first = await ids();
    expect(first).toEqual([expect.stringMatching(/^(\w+) \1 0$/)]);
    await cluster.settle(client('a').visit());

    cluster.crash('a', 'b', 'c').startAll();
    expect(cluster.node('a').status().groups.replicated?.snapshot).toBe(0);
    expect(await ids()).toEqual(first);
    expect(await cluster.settle(client('b').visit())).toBe(`${first[0]?.split(' ')[0]} 2`);
    expect(cluster.log).toEqual([]);
  });
});

test('an initial value that is larger than a message is recorded in several entries', async () => {
  const { cluster, ids } = clusterOf(multiPaxos, 'x'.repeat(3_000_000));
  cluster.startAll();
  expect(await ids()).toEqual([expect.stringMatching(/ 3000000$/)]);
  expect(cluster.node('a').status().groups.replicated?.applied).toBeGreaterThan(10);
});

test('if the first leader fails before its whole initial value is chosen, the next leader records its own', async () => {
  let isLossy = true;
  class LossyProposals extends Proposals {
    override deliver(nodes: readonly string[], accept: Accept): void {
      if (!isLossy || accept.first !== 1) super.deliver(nodes, accept);
    }
  }
  const lossy = phase2((leader) => new LossyProposals(leader));
  const programs = Object.fromEntries(['a', 'b', 'c'].map((id) => [id, programWith(id, multiPaxos(), 'x'.repeat(600_000), lossy)]));
  const cluster = new VirtualCluster({ parts: (id) => [programs[id] as never] }).startAll();
  const client = (id: string) => cluster.node(id).of(programs[id] as ReturnType<typeof programWith>);
  const [read, visit] = [
    client(cluster.follower()).id(undefined, { deadline: 60_000 }),
    client(cluster.follower()).visit(undefined, { deadline: 60_000 }),
  ];
  cluster.run(1000).crash(cluster.leader());
  isLossy = false;
  const results = await cluster.settle(Promise.all([read, visit]));
  const leader = cluster.leader();
  expect(results).toEqual([`${leader} ${leader} 600000`, `${leader} 1`]);
  for (const id of cluster.running) expect(await cluster.settle(client(id).id())).toBe(results[0]);
});

test('a node that joins later starts from the recorded value', async () => {
  const { cluster, client, ids } = clusterOf();
  await cluster.startAll().settle(client('a').visit());
  cluster.start('d', { joins: true });
  await cluster.settle(client('a').changeMembers({ add: ['d'] }, { deadline: 60_000 }));
  expect(await ids()).toHaveLength(1);
});

test('after a group in an older format is upgraded, neither a restart nor a new node reads `initial`', async () => {
  const old = programWith('old', multiPaxos({ format: 9 }));
  const cluster = new VirtualCluster({ parts: [old] }).startAll();
  await cluster.settle(cluster.node('a').of(old).visit());
  const current = programWith('old');
  for (const id of ['a', 'b', 'c']) cluster.restart(id, { parts: [current] });
  await cluster.run(2000).settle(cluster.node('a').of(current).upgrade());
  cluster.run(1000);

  const edited = programWith('edited');
  cluster.start('d', { joins: true, parts: [edited] });
  await cluster.settle(
    cluster
      .node('a')
      .of(current)
      .changeMembers({ add: ['d'] }, { deadline: 60_000 }),
  );
  expect(await cluster.settle(cluster.node('d').of(edited).id())).toBe('old old 0');
  cluster.crash('a', 'b', 'c').startAll(['a', 'b', 'c'], { parts: [edited] });
  expect(await cluster.settle(cluster.node('b').of(edited).visit())).toBe('old 2');
});

test('`migrate` runs only on the data, however the nodes restart, and may turn the value into entries()', async () => {
  const seen: string[] = [];
  const v1 = replicated({ initial: { names: [] as string[] }, commands: { open: (value, name: string) => value.names.push(name) } });
  const v2 = replicated({
    version: 2,
    before: v1,
    migrate: ({ names }) => {
      seen.push(names.join());
      return entries({ [(names[0] as string).toLowerCase()]: 1 });
    },
    commands: { add: (counts, name: string) => counts.set(name, (counts.get(name) ?? 0) + 1) },
  });
  const cluster = new VirtualCluster({ parts: [v1] }).startAll();
  await cluster.settle(cluster.node('a').of(v1).open('Ada'));
  cluster.crash('a', 'b', 'c').startAll(['a', 'b', 'c'], { parts: [v2] });
  await cluster.settle(cluster.node('a').of(v2).upgrade({ deadline: 60_000 }));

  cluster.run(1000).crash('a', 'b', 'c').startAll();
  expect(await cluster.settle(cluster.node('c').of(v2).add('ada'))).toBe(2);
  expect(new Set(seen)).toEqual(new Set(['Ada']));
  expect(cluster.log).toEqual([]);
});
