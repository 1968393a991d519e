import { colocated, entries, group, multiPaxos, replicated, type StateMachinePart, state } from '@synod/core';
import { type Accept, Proposals, phase2 } from '@synod/core/multi-paxos';
import { calm } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { endLegacyFormat, settingsFor } from '../../support/legacy-format.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

type Protocol = ReturnType<typeof multiPaxos>;
type Machine = StateMachinePart<unknown, string, unknown, number>;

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
const clusterOf = (protocol: () => Protocol = multiPaxos, padding = '', seed = 1) => {
  let starts = 0;
  const programs = new Map<string, ReturnType<typeof programWith>>();
  const parts = (id: string) => [programs.set(id, programWith(`${id}${++starts}`, protocol(), padding)).get(id) as never];
  const cluster = new VirtualCluster({ parts, seed, network: calm });
  const client = (id: string) => cluster.node(id).of(programs.get(id) as ReturnType<typeof programWith>);
  const ids = async (nodes = cluster.running): Promise<string[]> => [
    ...new Set(await cluster.settle(Promise.all(nodes.map((id) => client(id).id(undefined, { deadline: 60_000 }))))),
  ];
  return { cluster, client, ids };
};

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
  ['EPaxos', () => epaxos(undefined, { confirm: false })],
  ['quorum reads', () => multiPaxos({ reads: 'quorum' })],
] as const)('with %s', (_, protocol) => {
  test.each([1, 2, 3])('all replicas start from one initial value, also after a crash without a snapshot (seed %i)', async (seed) => {
    const { cluster, client, ids } = clusterOf(protocol, '', seed);
    for (const id of ['a', 'b', 'c']) cluster.start(id);
    const visits = Promise.all(['a', 'b', 'c'].map((id) => client(id).visit(undefined, { deadline: 60_000 })));
    const first = await ids();
    expect(first).toEqual([expect.stringMatching(/^(\w+) \1 0$/)]);
    const chosen = first[0]?.split(' ')[0];
    expect((await cluster.settle(visits)).sort()).toEqual([1, 2, 3].map((visit) => `${chosen} ${visit}`));

    cluster.crash('a', 'b', 'c').startAll();
    expect(cluster.node('a').status().groups.replicated?.snapshot ?? 0).toBe(0);
    expect(await ids()).toEqual(first);
    expect(await cluster.settle(client('b').visit())).toBe(`${chosen} 4`);
    expect(cluster.log).toEqual([]);
  });
});

test.each([1, 2, 3, 4, 5])('with Speculative Paxos, all replicas start from one initial value (seed %i)', async (seed) => {
  let starts = 0;
  const groupOf = (id: string) =>
    group(
      'visits',
      speculativePaxos(state({ initial: { id, visits: 0 }, apply: (value) => `${value.id} ${++value.visits}`, read: () => 0 }), {
        confirm: false,
      }),
    );
  const groups = new Map<string, ReturnType<typeof groupOf>>();
  const parts = (id: string) => [groups.set(id, groupOf(`${id}${++starts}`)).get(id) as never];
  const cluster = new VirtualCluster({ parts, seed, network: calm });
  const visitAll = async (): Promise<unknown[]> => {
    const visit = (id: string) =>
      cluster
        .node(id)
        .of(groups.get(id) as ReturnType<typeof groupOf>)
        .submit(null, { deadline: 60_000 });
    return (await cluster.settle(Promise.all(['a', 'b', 'c'].map(visit)))).sort();
  };
  for (const id of ['a', 'b', 'c']) cluster.start(id);
  const first = await visitAll();
  const chosen = String(first[0]).split(' ')[0];
  expect(first).toEqual([1, 2, 3].map((visit) => `${chosen} ${visit}`));
  cluster.crash('a', 'b', 'c').startAll();
  expect(await visitAll()).toEqual([4, 5, 6].map((visit) => `${chosen} ${visit}`));
  expect(cluster.log).toEqual([]);
});

test('an initial value that is larger than a message is recorded in several entries', async () => {
  const { cluster, ids } = clusterOf(multiPaxos, 'x'.repeat(1_000_000));
  cluster.startAll();
  expect(await ids()).toEqual([expect.stringMatching(/ 1000000$/)]);
  expect(cluster.node('a').status().groups.replicated?.applied).toBeGreaterThan(3);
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

test.each([
  ['barrier', 0, 1],
  ['entry for a gap', 1, 0],
])("a third leader that finds only the second one's %s starts the log with an initial value", async (_, foundSlot, survivingSlot) => {
  const ids = ['a', 'b', 'c', 'd', 'e'];
  let leaders = 0;
  // The first leader's proposal reaches only `witness`, and the second one's for `survivingSlot` is the only one that reaches a majority.
  let witness: string | undefined;
  const lossy = phase2((leader) => {
    const slot = [foundSlot, survivingSlot][leaders++];
    return new (class extends Proposals {
      override deliver(nodes: readonly string[], accept: Accept): void {
        if (slot === undefined) return super.deliver(nodes, accept);
        witness ??= ids.find((id) => id !== leader.context.self.node);
        const entry = accept.entries[slot - accept.first];
        const receivers = slot === foundSlot ? [witness as string] : nodes;
        if (entry !== undefined) super.deliver(receivers, { ...accept, first: slot, entries: [entry] });
      }
    })(leader);
  });
  const programs = Object.fromEntries(ids.map((id) => [id, programWith(id, multiPaxos(), 'x'.repeat(300_000), lossy)]));
  const cluster = new VirtualCluster({ topology: colocated(ids), parts: (id) => [programs[id] as never] }).startAll();
  const first = cluster.leader();
  // With two nodes down, the second leader needs the promise of the witness.
  const absent = ids.findLast((id) => id !== first && id !== witness) as string;
  cluster.crash(first, absent).runUntil(() => leaders === 2);
  cluster.run(200).crash(...cluster.running);
  const rest = ids.filter((id) => id !== witness);
  cluster.startAll(rest);
  const reads = rest.map((id) =>
    cluster
      .node(id)
      .of(programs[id] as ReturnType<typeof programWith>)
      .id(undefined, { deadline: 60_000 }),
  );
  expect(new Set(await cluster.settle(Promise.all(reads))).size).toBe(1);
  expect(cluster.node(first).status().groups.replicated).toMatchObject({ format: 12 });
});

describe.each([
  ['EPaxos', (machine: Machine) => epaxos(machine, undefined, { commandBytes: 4096, confirm: false })],
  ['Speculative Paxos', (machine: Machine) => speculativePaxos(machine, { commandBytes: 4096, confirm: false })],
])('with %s, an initial value that exceeds commandBytes', (_, protocolOf) => {
  const groupOf = (id: string) => {
    const shared = { at: new Date(0), bytes: Uint8Array.of(1), nothing: undefined };
    const initial = { id, visits: 0, tags: new Map([[1n, new Set([shared])]]), shared, padding: 'x'.repeat(5000) };
    return group('visits', protocolOf(state({ initial, apply: (value) => `${value.id} ${++value.visits}`, read: () => 0 })));
  };

  test('works if all nodes have the same, and stops a node that replays its log with another', async () => {
    const visits = groupOf('same');
    const cluster = new VirtualCluster({ parts: [visits], network: calm, mayFail: true }).startAll();
    const visit = (id: string) => cluster.settle(cluster.node(id).of(visits).submit(null, { deadline: 60_000 }));
    expect(await visit('a')).toBe('same 1');
    cluster.run(1000).crash('a', 'b', 'c').startAll();
    expect([await visit('b'), cluster.failures, cluster.log]).toEqual(['same 2', [], []]);
    const restart = (): never => {
      cluster.restart('c', { parts: [groupOf('edited')] });
      throw cluster.run(2000).failures[0];
    };
    expect(restart).toThrow(/"initial" of this node differs/);
  });

  test('gives no results from different values', async () => {
    const groups = { a: groupOf('a'), b: groupOf('b'), c: groupOf('c') };
    const cluster = new VirtualCluster({ parts: (id) => [groups[id as 'a']], network: calm, mayFail: true }).startAll();
    const calls = cluster.running.map((id) =>
      cluster
        .node(id)
        .of(groups[id as 'a'])
        .submit(null, { deadline: 10_000 }),
    );
    const results = (await cluster.settle(Promise.allSettled(calls))).flatMap((call) => (call.status === 'fulfilled' ? [call.value] : []));
    expect(new Set(results.map((result) => String(result)[0])).size).toBeLessThan(2);
    expect(cluster.failures).toContainEqual(expect.objectContaining({ code: 'APPLY_FAILED' }));
  });
});

test.each(['upgrade', 'changeMembers'] as const)('%s() during the first election does not displace the initial value', async (call) => {
  // The leader of a new log waits for the last node to announce its newest version.
  const programs = { a: programWith('a').next({}), b: programWith('b').next({}), c: programWith('c').next({}) };
  const cluster = new VirtualCluster({ parts: (id) => [programs[id as 'a'] as never], network: calm });
  const client = (id: 'a' | 'b' | 'c') => cluster.node(id).of(programs[id]);
  const options = { deadline: 60_000 };
  const calls = (['a', 'b', 'c'] as const).map((id) => {
    if (id === 'c') cluster.run(637);
    cluster.start(id);
    return call === 'upgrade' ? client(id).upgrade(options) : id === 'c' || client(id).changeMembers({ remove: ['c'] }, options);
  });
  await cluster.settle(Promise.all(calls));
  cluster.run(1000);
  const ids = (['a', 'b'] as const).map((id) => client(id).id(undefined, { consistency: 'local' }));
  expect(new Set(await cluster.settle(Promise.all(ids))).size).toBe(1);
  expect(cluster.node('a').status().groups.replicated).toMatchObject({ format: 12 });
});

test('a node that joins later starts from the recorded value', async () => {
  const { cluster, client, ids } = clusterOf();
  await cluster.startAll().settle(client('a').visit());
  cluster.start('d', { joins: true });
  await cluster.settle(client('a').changeMembers({ add: ['d'] }, { deadline: 60_000 }));
  expect(await ids()).toHaveLength(1);
});

test('after a group in an older format is upgraded, neither a restart nor a new node reads `initial`', async () => {
  const old = programWith('old', multiPaxos(settingsFor(9)));
  const cluster = new VirtualCluster({ parts: [old] }).startAll();
  await cluster.settle(cluster.node('a').of(old).visit());
  const current = programWith('old');
  endLegacyFormat();
  cluster
    .crash('a', 'b', 'c')
    .startAll(['a', 'b', 'c'], { parts: [current] })
    .run(1000);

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

test.each([6, 7, 9, 10])('in format %i, a snapshot of a later version restores entries() and a Map as what they were', async (format) => {
  const v1 = replicated({ protocol: multiPaxos(settingsFor(format)), initial: { count: 0 }, commands: {}, reads: {} });
  const asEntries = replicated({
    version: 2,
    before: v1,
    migrate: () => entries({ a: 1 }),
    commands: { set: (value) => value.set('b', 2) === 2 },
    reads: {},
  });
  const asMap = replicated({
    version: 2,
    before: v1,
    migrate: () => new Map([['a', 1]]),
    commands: { set: (value) => value.set('b', 2) === value },
    reads: {},
  });
  // Format 6 turns a Map into a plain object.
  for (const value of format === 6 ? [asEntries] : [asEntries, asMap as unknown as typeof asEntries]) {
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [value] }).startAll();
    expect(await cluster.settle(cluster.node('a').of(value).set())).toBe(true);
    expect(await cluster.settle(cluster.stopGracefully('a').start('a').of(value).set())).toBe(true);
  }
});
