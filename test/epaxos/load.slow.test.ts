import { colocated, createNode, type Group, group, multiPaxos, type ReplicatedClient, state } from '@synod/core';
import { always, calm, quickDisk, SeededRandom, simulated, World } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';

const NODES = ['a', 'b', 'c', 'd', 'e'];
const CALLERS = ['0', '1'];
const ONE_WAY_MS = 5;

type Counts = Record<string, number>;
type Counters = Group<ReplicatedClient<string, number, string, number>>;

const counters = () =>
  state({
    initial: {} as Counts,
    apply: (all, key: string) => (all[key] = (all[key] ?? 0) + 1),
    read: (all, key: string) => all[key] ?? 0,
  });

const PROTOCOLS = {
  'multi-paxos': () => group('counters', multiPaxos({ confirm: false }), counters()) as Counters,
  epaxos: () => group('counters', epaxos(counters(), { command: (key) => key, query: (key) => key })) as Counters,
};

/**
 * Runs two callers per node for 3 s. Returns the mean latency in ms at non-leaders, and the ratio of the busiest node's work to the
 * idlest's.
 */
const load = (protocol: keyof typeof PROTOCOLS, conflictsPerMille: number) => {
  const cluster = colocated(NODES);
  const served = PROTOCOLS[protocol]();
  const world: World = new World({
    seed: 1,
    nodes: NODES,
    cluster,
    network: { ...calm, delay: always(ONE_WAY_MS) },
    disk: { ...quickDisk, sync: always(0) },
    create: (parts) =>
      createNode({ self: parts.id, cluster }, simulated(parts), logStorage({ disk: parts.disk, segmentBytes: 2 ** 20 }), served),
  });
  world.boot();
  world.runFor(4000);
  const nodeOf = (name: string) => world.host(name).node as NonNullable<ReturnType<typeof world.host>['node']>;
  const handled = (): readonly number[] => NODES.map((name) => nodeOf(name).status().handled);
  const leader = NODES.find((name) => nodeOf(name).status().groups.counters?.phase === 'active');
  const random = new SeededRandom(7);
  const took: number[] = [];
  const end = world.now() + 3000;
  const call = (name: string, caller: string): void => {
    const begun = world.now();
    if (begun >= end) return;
    nodeOf(name)
      .of(served)
      .submit$(random.chance(conflictsPerMille) ? 'shared' : name + caller)
      .subscribe(() => {
        if (name !== leader) took.push(world.now() - begun);
        world.scheduler.schedule(() => call(name, caller), random.below(10));
      });
  };
  const before = handled();
  for (const name of NODES) for (const caller of CALLERS) call(name, caller);
  world.runFor(3000);
  const work = handled().map((count, i) => count - (before[i] as number));
  return { mean: took.reduce((sum, ms) => sum + ms, 0) / took.length, spread: Math.max(...work) / Math.min(...work) };
};

// These are the figures of packages/epaxos/README.md.
test('commands with different keys take 10 ms at every node, and all nodes do the same work', () => {
  const { mean, spread } = load('epaxos', 0);
  expect(Math.round(mean)).toBe(10);
  expect(spread).toBeLessThan(1.2);
});

test.each([
  [25, 13],
  [100, 29],
])('if %i percent of the commands use the same key, a command takes %i ms', (percent, meanMs) => {
  expect(Math.round(load('epaxos', 10 * percent).mean)).toBe(meanMs);
});

test('Multi-Paxos takes 20 ms at a follower under the same load', () => {
  expect(Math.round(load('multi-paxos', 250).mean)).toBe(20);
});
