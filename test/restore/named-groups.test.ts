import { buffer } from 'node:stream/consumers';
import { backupCopy, colocated, group, memoryStorage, multiPaxos, type Part, restoreNode } from '@synod/core';
import { ENVIRONMENT } from '@synod/core/internal';
import { ContainerModule } from 'inversify';
import { beforeAll, expect, test } from 'vitest';
import { counter, counters } from '../support/counters.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const [polls, added] = [group('polls', multiPaxos(), counter), group('added', multiPaxos(), counter)];
const retirePolls = new ContainerModule(({ bind }) => void bind(ENVIRONMENT).toConstantValue({ SYNOD_RETIRED_GROUPS: 'old, polls' }));
const cluster = colocated(['a']);
const backups = { whole: Buffer.alloc(0), counters: Buffer.alloc(0), polls: Buffer.alloc(0) };

beforeAll(async () => {
  const nodes = new VirtualCluster({ topology: cluster, parts: [counters, polls] });
  const node = nodes.start('a');
  for (const each of [counters, polls]) await nodes.settle(node.of(each).submit({ add: 1 }));
  backups.whole = await nodes.settle(buffer(node.backup()));
  for (const name of ['counters', 'polls'] as const) backups[name] = await nodes.settle(buffer(node.backup(name)));
});

/** Resolves with the groups that have data. */
const restore = async (names: readonly (keyof typeof backups)[], ...parts: Part[]): Promise<string[]> => {
  const copies = names.map((name) => backupCopy(name, () => [backups[name]]));
  const { groups } = await restoreNode({ self: 'a', name: 'next', cluster }, copies, memoryStorage(), ...parts);
  return [...groups].flatMap(([name, { next }]) => (next > 0 ? name : []));
};

test('a backup that lacks a group that it names is refused, with or without that group in the program', async () => {
  const refusal = { code: 'NO_DATA', message: expect.stringContaining('group polls, which counters names but leaves out') };
  await expect(restore(['counters'], counters, polls)).rejects.toMatchObject(refusal);
  await expect(restore(['counters'], counters)).rejects.toMatchObject(refusal);
  await expect(restore(['counters'], counters, polls, retirePolls)).rejects.toMatchObject(refusal);
  expect(await restore(['counters', 'polls'], counters, polls)).toEqual(['counters', 'polls']);
});

test('a group that the program lacks is ignored only if it is retired', async () => {
  await expect(restore(['whole'], counters)).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
  for (const name of ['whole', 'counters'] as const) expect(await restore([name], counters, retirePolls)).toEqual(['counters']);
});

test('a group that only the program has starts empty', async () => {
  expect(await restore(['whole'], counters, polls, added)).toEqual(['counters', 'polls']);
});
