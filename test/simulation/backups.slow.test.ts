import { setImmediate as nextRound } from 'node:timers/promises';
import {
  backupCopy,
  colocated,
  group,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  readData,
  restoreNode,
  SynodError,
  stateMachine,
} from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { networkFaults, processFaults, RecordingMachine, type World } from '@synod/core/simulation';
import type { DataCopy } from '@synod/core/storage';
import { firstValueFrom, map } from 'rxjs';
import { expect, test } from 'vitest';
import { Nemesis, planFaults } from '../../packages/core/src/simulation/nemesis.js';
import { seeds } from '../support/tier.js';
import { cluster } from './cluster.js';

const faults = [...networkFaults, ...processFaults];
/** Commands large enough that a backup has many fragments, with faults between them. */
const LARGE = { count: 30, bytes: 20_000 };
/** The length of the period in which faults start. */
const DURATION_MS = 6000;

const list = group(
  'list',
  multiPaxos(),
  stateMachine(() => new RecordingMachine({ applied: () => {}, restored: () => {} })),
);
const lengthIn = async (copy: DataCopy): Promise<number> => (await readData(copy, list)).queryOf(list)('count');

/** Takes a backup through the node on machine `id`. Returns undefined if the backup fails or the node crashes. */
const backupBy = async (world: World, id: string): Promise<readonly Uint8Array[] | undefined> => {
  const host = world.host(id);
  const { node } = host;
  if (node === undefined) return undefined;
  const read = async (): Promise<readonly Uint8Array[] | undefined> => {
    const portions: Uint8Array[] = [];
    try {
      for await (const portion of node.backup()) portions.push(portion);
      return portions;
    } catch (error) {
      if (error instanceof SynodError) return undefined;
      throw error;
    }
  };
  let isOver = false;
  const taken = Promise.race([read(), firstValueFrom(host.ended$).then(() => undefined)]).finally(() => {
    isOver = true;
  });
  for (; !isOver; await nextRound()) world.runFor(2);
  return taken;
};

/** Restores the first node of a new cluster from a backup, and returns its data. */
const restored = async (backup: DataCopy): Promise<DataCopy> => {
  const storage = new MemoryStorage();
  const { groups } = await restoreNode(
    { self: 'a', name: 'next', cluster: colocated(['a', 'b', 'c']) },
    [backup],
    memoryStorage(storage),
    list,
  );
  expect(groups.get('list')).toMatchObject({ isQuorum: true, missing: 0, unproven: 0 });
  const identity = { cluster: 'next', node: 'a', newGeneration: '' };
  return { label: 'a', read: () => storage.open(identity).pipe(map((recovered) => ({ ...recovered, cluster: 'next', node: 'a' }))) };
};

test('a backup taken during crashes and network faults either fails or contains every command acknowledged before it', async () => {
  let [whole, asked] = [0, 0];
  for (const seed of seeds(6, 20)) {
    const { ids, world, clients, leaders } = cluster({ seed, others: ['x'], settings: { snapshot: { slots: 100 }, tail: 10 } });
    world.boot();
    expect(world.runUntil(() => leaders().length > 0, 10_000)).toBe(true);
    const workload = clients({ think: (random) => random.between(5, 100), deadline: 5000 });
    for (let i = 0; i < LARGE.count; i++) workload.invokeOnce('a', { op: 'append', arg: `${i} ${'x'.repeat(LARGE.bytes)}` });
    world.runFor(1000);
    const nemesis = new Nemesis(
      world,
      faults,
      planFaults(world.random.split('plan'), { faults, duration: DURATION_MS, pause: between(50, 500) }),
    );
    const begun = world.now();
    for (let turn = 0; world.now() < begun + DURATION_MS; turn++) {
      const acknowledged = workload.operations.flatMap(({ outcome, result }) => (outcome === 'done' ? [result as number] : []));
      const bytes = await backupBy(world, world.up[turn % world.up.length] ?? 'x');
      world.runFor(250);
      asked++;
      if (bytes === undefined) continue;
      whole++;
      const backup = backupCopy('backup', () => bytes);
      const length = await lengthIn(backup);
      expect([seed, length]).toEqual([seed, Math.max(length, ...acknowledged.map((position) => position + 1))]);
      if (whole % 5 === 0) expect(await lengthIn(await restored(backup))).toBe(length);
    }
    nemesis.stop();
    world.heal();
    workload.stop();
    // Nodes that have just restarted agree, but have not yet recovered their position in the log.
    expect(world.runUntil(() => leaders().length > 0, 30_000)).toBe(true);
    workload.invokeOnce(leaders()[0] as string);
    expect(world.runUntil(() => workload.pending === 0 && world.agrees(ids), 30_000)).toBe(true);
    world.conclude();
  }
  expect(whole).toBeGreaterThan(asked / 5);
  expect(whole).toBeLessThan(asked);
});
