import { join } from 'node:path';
import {
  backupCopy,
  colocated,
  group,
  MemoryNetwork,
  memoryTransport,
  type RunningNode,
  readData,
  restoreNode,
  startNode,
} from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { fastPaxos } from '@synod/fast-paxos';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test } from 'vitest';
import { cluster, counter } from '../support/counters.js';
import { directory } from '../support/machine.js';

test('after membership changes, only the directories of current members count as a quorum for a restore', async () => {
  const counters = group('counters', fastPaxos(), counter);
  const place = await directory();
  const network = new MemoryNetwork();
  const running = new Map<string, RunningNode>();
  onTestFinished(async () => {
    for (const node of running.values()) await node.stop();
  });
  const start = async (self: string, joins = false): Promise<void> => {
    const options = { self, cluster, name: 'shop', ...(joins && { joins }) };
    running.set(self, await startNode(options, memoryTransport(network), fileStorage({ directory: join(place, self) }), counters));
  };
  const stop = async (self: string): Promise<void> => {
    await running.get(self)?.stop();
    running.delete(self);
  };
  await Promise.all(['a', 'b', 'c'].map((node) => start(node)));
  const a = running.get('a') as RunningNode;
  await a.of(counters).submit({ add: 1 }, { deadline: 30_000 });
  await start('d', true);
  await a.members.change({ add: ['d'], remove: ['c'] });
  await stop('c');
  await start('e', true);
  await a.members.change({ add: ['e'], remove: ['b'] });
  await stop('b');
  const pieces: Uint8Array[] = [];
  for await (const piece of a.backup()) pieces.push(piece);
  for (let i = 0; i < 10; i++) await (running.get(i % 2 ? 'd' : 'e') as RunningNode).of(counters).submit({ add: 1 }, { deadline: 30_000 });
  for (const node of ['a', 'd', 'e']) await stop(node);

  const copiesOf = (nodes: string): readonly DataCopy[] => [...nodes].map((node) => fileCopy({ directory: join(place, node) }));
  let made = 0;
  const restored = async (copies: readonly DataCopy[], among = cluster) => {
    const target = join(place, `new-${++made}`);
    const { groups } = await restoreNode(
      { self: 'a', cluster: among, name: 'shop-2' },
      copies,
      fileStorage({ directory: target }),
      counters,
    );
    const data = await readData(fileCopy({ directory: target }), counters);
    return { total: data.queryOf(counters)('total'), isQuorum: groups.get('counters')?.isQuorum };
  };
  expect(await restored(copiesOf('de'))).toEqual({ total: 11, isQuorum: true });
  expect(await restored(copiesOf('bc'))).toMatchObject({ isQuorum: false });
  const present = colocated(['a', 'd', 'e']);
  const backup = backupCopy('backup', () => pieces);
  expect(await restored([backup, ...copiesOf('ad')], present)).toEqual({ total: 11, isQuorum: true });
}, 120_000);
