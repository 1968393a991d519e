import { colocated, createNode, group, state } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { always, calm, quickDisk, simulated, World } from '@synod/core/simulation';
import { speculativePaxos } from '@synod/speculative-paxos';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';

const NODES = ['a', 'b', 'c'];
const ONE_WAY_MS = 5;

const counters = state({
  initial: {} as Record<string, number>,
  apply: (all, key: string) => (all[key] = (all[key] ?? 0) + 1),
  read: (all, key: string) => all[key] ?? 0,
});

/** Runs one caller per node for 10 s, with `reordering` of 1000 frames delayed. `through` distributes the commands. */
const load = (through: 'an acceptor' | 'a broker', reordering: number) => {
  const cluster = colocated(NODES);
  const served = group('counters', speculativePaxos(counters));
  const world: World = new World({
    seed: 1,
    nodes: NODES,
    cluster,
    broker: through === 'a broker',
    network: { ...calm, delay: always(ONE_WAY_MS), late: between(1, 10), reordering },
    disk: { ...quickDisk, sync: always(0) },
    create: (parts) =>
      createNode({ self: parts.id, cluster }, simulated(parts), logStorage({ disk: parts.disk, segmentBytes: 2 ** 20 }), served),
  });
  world.boot();
  world.runFor(2000);
  const nodeOf = (name: string) => world.host(name).node as NonNullable<ReturnType<typeof world.host>['node']>;
  const took = new Map(NODES.map((name) => [name, [] as number[]]));
  const end = world.now() + 10_000;
  let asked = 0;
  const call = (name: string): void => {
    const begun = world.now();
    if (begun >= end) return;
    asked++;
    nodeOf(name)
      .of(served)
      .submit$('shared')
      .subscribe(() => {
        took.get(name)?.push(world.now() - begun);
        world.scheduler.schedule(() => call(name), 7);
      });
  };
  for (const name of NODES) call(name);
  world.runFor(15_000);
  const totals: unknown[] = [];
  for (const name of NODES)
    nodeOf(name)
      .of(served)
      .query$('shared')
      .subscribe((total) => totals.push(total));
  world.runFor(1000);
  const groups = NODES.map((name) => nodeOf(name).status().groups.counters);
  const median = (name: string): number => took.get(name)?.toSorted((a, b) => a - b)[(took.get(name)?.length ?? 0) >> 1] as number;
  return {
    asked,
    totals,
    medians: NODES.map(median),
    rolledBack: groups.reduce((sum, counted) => sum + (counted?.takenBack as number), 0) / asked / NODES.length,
    views: groups[0]?.view as number,
  };
};

test('without reordering, nothing is rolled back, and a command takes two or three message delays', () => {
  const { asked, totals, medians, rolledBack, views } = load('an acceptor', 0);
  expect(totals).toEqual([asked, asked, asked]);
  expect([rolledBack, views]).toEqual([0, 0]);
  // A command travels to the relaying acceptor, then to all others, and the replies travel back.
  expect(medians.map((ms) => Math.round(ms / ONE_WAY_MS))).toEqual([2, 3, 3]);
});

test.each([
  { through: 'an acceptor', reordering: 1, percent: 0.2, lastView: 6, delays: [2, 3, 3] },
  { through: 'an acceptor', reordering: 10, percent: 0.72, lastView: 18, delays: [2, 2, 2] },
  { through: 'an acceptor', reordering: 100, percent: 0.55, lastView: 18, delays: [2, 2, 2] },
  { through: 'a broker', reordering: 0, percent: 0, lastView: 0, delays: [2, 2, 2] },
  { through: 'a broker', reordering: 1, percent: 0.61, lastView: 18, delays: [3, 2, 2] },
  { through: 'a broker', reordering: 10, percent: 0.61, lastView: 18, delays: [3, 2, 2] },
  { through: 'a broker', reordering: 100, percent: 0.91, lastView: 21, delays: [3, 2, 2] },
] as const)(
  'through $through, with $reordering of 1000 frames reordered, $percent % are rolled back, and every command takes effect once',
  (expected) => {
    const { asked, totals, medians, rolledBack, views } = load(expected.through, expected.reordering);
    expect(totals).toEqual([asked, asked, asked]);
    expect(medians.map((ms) => Math.round(ms / ONE_WAY_MS))).toEqual(expected.delays);
    expect([Math.round(rolledBack * 10_000) / 100, views]).toEqual([expected.percent, expected.lastView]);
  },
);
