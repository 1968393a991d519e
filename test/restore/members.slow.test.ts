import { join } from 'node:path';
import { backupCopy, colocated, group, memoryTransport, multiPaxos, readData, restoreNode } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { cluster, counter } from '../support/counters.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';

test('after membership changes, only the directories of current members count as a quorum for a restore', async () => {
  const counters = group('counters', fastPaxos(), counter);
  const place = await directory();
  const nodes = new RealTimeNodes({
    name: 'shop',
    parts: (self, network) => [memoryTransport(network), fileStorage({ directory: join(place, self) }), counters],
  });
  await nodes.startAll();
  const a = nodes.node('a');
  await a.of(counters).submit({ add: 1 }, { deadline: 30_000 });
  await nodes.start('d');
  await a.members.change({ add: ['d'], remove: ['c'] });
  await nodes.stop('c');
  await nodes.start('e');
  await a.members.change({ add: ['e'], remove: ['b'] });
  await nodes.stop('b');
  const pieces: Uint8Array[] = [];
  for await (const piece of a.backup()) pieces.push(piece);
  for (let i = 0; i < 10; i++)
    await nodes
      .node(i % 2 ? 'd' : 'e')
      .of(counters)
      .submit({ add: 1 }, { deadline: 30_000 });
  for (const node of ['a', 'd', 'e']) await nodes.stop(node);

  const copiesOf = (ids: string): readonly DataCopy[] => [...ids].map((node) => fileCopy({ directory: join(place, node) }));
  let made = 0;
  const restored = async (copies: readonly DataCopy[], among = cluster, confirmFounders = true) => {
    const target = join(place, `new-${++made}`);
    const { groups } = await restoreNode(
      { self: 'a', cluster: among, name: 'shop-2', confirm: () => true, confirmFounders },
      copies,
      fileStorage({ directory: target }),
      counters,
    );
    const data = await readData(fileCopy({ directory: target }), counters);
    return { total: data.queryOf(counters)('total'), isQuorum: groups.get('counters')?.isQuorum };
  };
  expect(await restored(copiesOf('de'))).toEqual({ total: 11, isQuorum: true });
  expect(await restored(copiesOf('bc'))).toMatchObject({ isQuorum: false });
  // The directories of b and c record earlier members.
  for (const ids of ['cbd', 'dbc']) await expect(restored(copiesOf(ids), cluster, false)).rejects.toThrow('SYNOD_PEERS=a,d,e ');
  const present = colocated(['a', 'd', 'e']);
  const backup = backupCopy('backup', () => pieces);
  expect(await restored([backup, ...copiesOf('ad')], present)).toEqual({ total: 11, isQuorum: true });
}, 120_000);

test('a restore finds the initial topology in a later directory, if the first is that of a node that missed its removal', async () => {
  const counters = group('counters', multiPaxos(), counter);
  const place = await directory();
  const nodes = new RealTimeNodes({
    name: 'shop',
    parts: (self, network) => [memoryTransport(network), fileStorage({ directory: join(place, self) }), counters],
  });
  await nodes.startAll();
  for (const node of ['a', 'b', 'c']) await nodes.node(node).of(counters).submit({ add: 2 }, { deadline: 30_000 });
  await nodes.stop('a');
  await nodes.node('b').members.change({ remove: ['a'] });
  await nodes.node('b').of(counters).submit({ add: 5 }, { deadline: 30_000 });
  for (const node of ['b', 'c']) await nodes.stop(node);

  const target = { directory: join(place, 'new') };
  const restore = (ids: string) => {
    const copies = [...ids].map((node) => fileCopy({ directory: join(place, node) }));
    return restoreNode(
      { self: 'b', cluster: colocated(['b', 'c', 'd']), name: 'shop-2', confirm: () => true },
      copies,
      fileStorage(target),
      counters,
    );
  };
  await expect(restore('a')).rejects.toMatchObject({ code: 'CHANGED_ACCEPTORS' });
  const report = await restore('abc');
  expect([report.nodes, report.groups.get('counters')?.isQuorum]).toEqual([['a', 'b', 'c'], true]);
  expect((await readData(fileCopy(target), counters)).queryOf(counters)('total')).toBe(11);
}, 120_000);
