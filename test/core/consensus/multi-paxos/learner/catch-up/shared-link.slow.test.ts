import { group, multiPaxos, replicated, stateMachine } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const MBIT_PER_SECOND = 5;
const CHUNK = new Uint8Array(250_000);

/** A state of `chunks` chunks, which no command changes. */
const archiveOf = (name: string, chunks: number, settings: Parameters<typeof multiPaxos>[0]) =>
  group(
    name,
    multiPaxos(settings),
    stateMachine(() => ({
      apply: (_: Uint8Array) => 0,
      query: () => 0,
      snapshot: () => Array.from({ length: chunks }, () => CHUNK),
      restore: () => {},
    })),
  );

const copiesOf = (cluster: VirtualCluster, id: string): string[] => {
  const copies: string[] = [];
  cluster.start(id).events$.subscribe(({ event }) => event === 'snapshot transfer' && copies.push(event));
  return copies;
};

const isLevel = (cluster: VirtualCluster): boolean =>
  Object.entries(cluster.node('a').status().groups).every(
    ([name, { applied = 0 }]) => (cluster.node('c').status().groups[name]?.applied ?? -1) >= applied,
  );

/** Restarts c behind a slow link, after each group has taken `commands`. Returns its copies, and the time until it has caught up. */
const catchUp = (archives: readonly ReturnType<typeof archiveOf>[], commands: readonly Uint8Array[]) => {
  const cluster = new VirtualCluster({ parts: archives, network: { ...calm, delay: always(40) } }).startAll();
  cluster.run(2000).crash('c').run(3000);
  for (const command of commands) {
    for (const archive of archives) cluster.node('a').of(archive).submit$(command).subscribe();
    cluster.run(500);
  }
  cluster.run(5000).network.bandwidthOf = (_, to) => (to === 'c' ? { mbitPerSecond: MBIT_PER_SECOND } : undefined);
  const [copies, startedAt] = [copiesOf(cluster, 'c'), cluster.scheduler.now()];
  cluster.runUntil(() => isLevel(cluster), 200_000, 500);
  return { copies: copies.length, ms: cluster.scheduler.now() - startedAt };
};

const transferMs = (chunks: number): number => (chunks * CHUNK.length) / (125 * MBIT_PER_SECOND);

test('twelve groups on a slow link catch up with one copy each, in little more time than the link needs', () => {
  const archives = Array.from({ length: 12 }, (_, i) => archiveOf(`archive-${i}`, 8, { snapshot: { slots: 4, bytes: 100_000 }, tail: 1 }));
  const { copies, ms } = catchUp(archives, Array.from<Uint8Array>({ length: 12 }).fill(new Uint8Array(20_000)));
  expect(copies).toBe(12);
  expect(ms).toBeLessThan(1.25 * transferMs(12 * 8));
});

test('twelve groups that catch up from the log need less than twice the time of the link', () => {
  const archives = Array.from({ length: 12 }, (_, i) => archiveOf(`archive-${i}`, 1, {}));
  const { copies, ms } = catchUp(archives, Array.from<Uint8Array>({ length: 4 }).fill(CHUNK));
  expect(copies).toBe(0);
  expect(ms).toBeLessThan(2 * transferMs(12 * 4));
});

test.each([1, 2, 3])('after all nodes have stopped in turn, the first one catches up without a snapshot (seed %i)', async (seed) => {
  const counter = replicated({
    initial: { total: 0 },
    commands: { add: (value) => ++value.total },
    reads: { total: ({ total }) => total },
  });
  const cluster = new VirtualCluster({ parts: [counter], seed }).startAll();
  const add = (): Promise<number> => cluster.settle(cluster.node('a').of(counter).add());
  await add();
  cluster.stopGracefully('c');
  await add();
  cluster.stopGracefully('a').stopGracefully('b').startAll(['a', 'b']);
  const copies = copiesOf(cluster, 'c');
  expect([await cluster.settle(cluster.node('c').of(counter).total()), copies]).toEqual([2, []]);
});
