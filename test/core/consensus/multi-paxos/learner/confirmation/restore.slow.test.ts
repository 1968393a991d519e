import { MemoryStorage, memoryStorage, restoreNode, watch$ } from '@synod/core';
import { Kind } from '@synod/core/multi-paxos';
import type { Recovered } from '@synod/core/storage';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';
import { LedgerCluster, ledgerWith, losing, WITH_WITNESS } from './ledger-cluster.js';

/** Options for a node that writes a snapshot after each slot, and never receives a message of this kind. */
const missing = (kind: string) => ({ snapshot: { slots: 1 }, parts: [losing(({ message }) => message.kind === kind)] });

/** Kills all nodes, and resolves with the entries of a cluster that is restored from the data of `ids` by a program with this fee. */
const restored = async (cluster: LedgerCluster, ids: string, fee = 1): Promise<readonly number[]> => {
  cluster.kill(...cluster.running);
  const copies = [...ids].map((node) => {
    const identity = { cluster: cluster.node(node).status().cluster as string, node };
    const storage = cluster.storages.get(node) as MemoryStorage;
    const data = cluster.outcome(storage.open({ ...identity, newGeneration: '' })) as Recovered;
    cluster.outcome(storage.close());
    return { label: node, read: async () => ({ ...data, ...identity }) };
  });
  const [storage, program] = [new MemoryStorage(), ledgerWith(() => fee)];
  const next = new VirtualCluster({ topology: cluster.topology, parts: [program], seed: 2 });
  await restoreNode({ self: 'a', name: 'new', cluster: next.topology }, copies, memoryStorage(storage), program);
  next.storages.set('a', storage);
  return next.settle(next.startAll(undefined, { name: 'new' }).node('a').of(program).entries());
};

test.each([
  ['has not copied the confirmed state', Kind.snapshotFragment],
  ['does not know of that', Kind.confirmationReport],
])('a restore skips the newest snapshot if its node was outvoted, and %s', async (_, lost) => {
  const cluster = await new LedgerCluster(undefined, {}, 'memory').boot({ c: 2 }, { c: missing(lost) });
  expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
  cluster.run(500);
  for (const ids of ['abc', 'cb']) expect(await restored(cluster, ids)).toEqual([1]);
});

test('a restore follows the confirmed checksum if only the outvoted node has saved its digest of the last write', async () => {
  const cluster = await new LedgerCluster(undefined, {}, 'memory').boot({ c: 2 }, { c: missing(Kind.snapshotFragment) });
  // The watch makes c learn of the difference before the others write their digests.
  watch$(cluster.on('c'), 'entries').subscribe({ error: () => {} });
  expect(await cluster.run(200).answer(cluster.on('a').charge())).toBe(1);
  cluster.runUntil(() => cluster.log.some((line) => line.includes('differently')), 1000, 1).run(15);
  expect(await restored(cluster, 'abc')).toEqual([1]);
  await expect(restored(cluster, 'abc', 2)).rejects.toMatchObject({ code: 'REPLAY_DIFFERS' });
});

test('a restore replays the log if only later slots show whether the newest snapshot was outvoted', async () => {
  const cluster = await new LedgerCluster(undefined, {}, 'memory').boot({ c: 2 }, { c: missing(Kind.confirmationReport) });
  expect(await cluster.answer(cluster.on('a').charge())).toBe(1);
  await cluster.run(500).kill('c').answer(cluster.on('a').note(7));
  expect(await restored(cluster.run(500), 'abc')).toEqual([1, 7]);
});

test('a restore skips a newer snapshot of a state that has lost a tie', async () => {
  const cluster = await new LedgerCluster(undefined, {}, 'memory').boot({ a: 5, b: 2, c: 3 }, { c: missing(Kind.snapshotFragment) });
  const fee = await cluster.answer(cluster.on('a').charge());
  expect(await restored(cluster.run(500), 'cba')).toEqual([fee]);
});

test('a restore refuses a program that contradicts the checksum of a witness', async () => {
  const cluster = await new LedgerCluster(WITH_WITNESS, {}, 'memory').boot();
  expect(await cluster.stop('b').run(2000).answer(cluster.on('a').charge())).toBe(1);
  await expect(restored(cluster.run(1000), 'bw', 2)).rejects.toMatchObject({ code: 'REPLAY_DIFFERS' });
  expect(await restored(cluster, 'bw')).toEqual([1]);
});
