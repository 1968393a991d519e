import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  backupCopy,
  colocated,
  MemoryNetwork,
  memoryTransport,
  type RunningNode,
  type readData,
  restoreNode,
  startNode,
} from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { lastValueFrom } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { RestoreTarget } from '../../packages/core/src/operations/backup/restore-target.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { startOnDisk } from './cluster.js';

const items = sqliteDatabase();
const add = async (node: RunningNode, name: string) =>
  (await node.of(items).execute('INSERT INTO items (name) VALUES (?)', [name], LONG_DEADLINE)).lastInsertRowid;

test('after a majority is lost, a new cluster starts from a backup and accepts writes', async () => {
  const nodes = await startOnDisk(items);
  const [a] = nodes;
  await a.of(items).execute('CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)', [], LONG_DEADLINE);
  for (const name of ['pen', 'ink']) await add(a, name);
  const pieces: Uint8Array[] = [];
  for await (const piece of a.backup()) pieces.push(piece.slice());
  await add(a, 'later');
  await Promise.all(nodes.map((node) => node.stop()));

  const backup = backupCopy('shop.backup', () => pieces);
  const folder = await directory();
  const cluster = colocated(['a', 'b', 'c']);
  const storageOf = (self: string) => fileStorage({ directory: join(folder, self) });
  await restoreNode({ self: 'a', name: 'shop-2', cluster }, [backup], storageOf('a'), items.group);
  const started = await new RealTimeNodes({
    name: 'shop-2',
    parts: (self, network) => [memoryTransport(network), storageOf(self), items],
  }).startAll();
  const [, b, c] = started as [RunningNode, RunningNode, RunningNode];
  expect(await add(b, 'paper')).toBe(3);
  expect((await c.of(items).execute('SELECT name FROM items ORDER BY id', [], LONG_DEADLINE)).values.flat()).toEqual([
    'pen',
    'ink',
    'paper',
  ]);
});

test('a new cluster starts from the data directories of a majority, which were copied without a final checkpoint', async () => {
  const [shop, folder] = [sqliteDatabase(), await directory()];
  const storageOf = (name: string, self: string) => fileStorage({ directory: join(folder, name, self) });
  const nodesOf = (name: string) =>
    new RealTimeNodes({ name, parts: (self, network) => [memoryTransport(network), storageOf(name, self), shop] });
  const [old, next] = [nodesOf('shop'), nodesOf('shop-2')];
  const execute = async (node: RunningNode, sql: string) => (await node.of(shop).execute(sql, [], LONG_DEADLINE)).values;
  await old.startAll();
  await execute(old.node('a'), 'CREATE TABLE t AS SELECT 1 AS n');
  for (let i = 0; i < 10; i++) await execute(old.node('a'), 'UPDATE t SET n = n + 1');
  // Unlike `stop`, `stop$` saves no state.
  for (const node of old.running.values()) await lastValueFrom(node.stop$(), { defaultValue: undefined });

  const copies = ['b', 'c'].map((self) => fileCopy({ directory: join(folder, 'shop', self) }));
  await restoreNode(
    { self: 'a', name: 'shop-2', cluster: colocated(['a', 'b', 'c']), confirm: () => true },
    copies,
    storageOf('shop-2', 'a'),
    shop,
  );
  await next.startAll();
  await execute(next.node('b'), 'UPDATE t SET n = n + 1');
  await next.stopAll();
  for (const node of await next.startAll()) expect(await execute(node, 'SELECT n FROM t')).toEqual([[12]]);
});

test('a restore streams the database into its final file, and leaves nothing if it fails', async () => {
  const [shop, folder, cluster] = [sqliteDatabase(), await directory(), colocated(['a'])];
  const [old, target] = [join(folder, 'old'), join(folder, 'new/a')];
  const start = async (name: string, directory: string): Promise<RunningNode> => {
    const node = await startNode({ self: 'a', name, cluster }, memoryTransport(new MemoryNetwork()), fileStorage({ directory }), shop);
    onTestFinished(() => node.stop());
    return node;
  };
  const node = await start('shop', old);
  await node.of(shop).execute('CREATE TABLE t AS SELECT zeroblob(1000000) AS body', [], LONG_DEADLINE);
  const pieces: Uint8Array[] = [];
  for await (const piece of node.backup()) pieces.push(piece.slice());
  await node.stop();
  let stagedBytes = 0;
  function* watched(): Generator<Uint8Array> {
    yield* pieces.slice(0, -1);
    stagedBytes = statSync(join(target, 'state/@restore/sqlite/1.sqlite.part')).size;
    yield* pieces.slice(-1);
  }
  const restore = (copy: Parameters<typeof readData>[0], options = {}) =>
    restoreNode({ self: 'a', name: 'shop-2', cluster, ...options }, [copy], fileStorage({ directory: target }), shop.group);
  const backup = backupCopy('backup', watched);
  await expect(restore(backupCopy('backup', () => pieces.slice(0, -1)))).rejects.toMatchObject({ code: 'BACKUP_TRUNCATED' });
  await expect(restore(backup, { confirm: () => false })).rejects.toMatchObject({ code: 'NOT_CONFIRMED' });
  rmSync(join(old, 'state'), { recursive: true });
  await expect(restore(fileCopy({ directory: old }))).rejects.toMatchObject({ code: 'STATE_LOST', message: expect.stringContaining(old) });
  expect([stagedBytes > 1e6, existsSync(join(folder, 'new'))]).toEqual([true, false]);

  const interrupt = (progress: object): void => void ('writing' in progress && expect.unreachable('interrupted'));
  await expect(restore(backup, { onProgress: interrupt })).rejects.toThrow('interrupted');
  await restore(backup);
  expect(readdirSync(join(target, 'state'))).toEqual(['sqlite']);
  expect(statSync(join(target, 'state/sqlite/1.sqlite')).size).toBeGreaterThan(1e6);
  const restored = (await start('shop-2', target)).of(shop);
  expect((await restored.execute('SELECT length(body) FROM t', [], LONG_DEADLINE)).values).toEqual([[1e6]]);
});

test('a restore keeps the files that an earlier node has left, even if it is interrupted and repeated', async () => {
  const [shop, folder, cluster] = [sqliteDatabase(), await directory(), colocated(['a'])];
  const nodes = new RealTimeNodes({
    ids: ['a'],
    parts: (_, network) => [memoryTransport(network), fileStorage({ directory: folder }), shop],
  });
  const node = await nodes.start('a');
  await node.of(shop).execute('CREATE TABLE t AS SELECT 7 AS n', [], LONG_DEADLINE);
  const pieces: Uint8Array[] = [];
  for await (const piece of node.backup()) pieces.push(piece.slice());
  await nodes.stopAll();
  for (const name of readdirSync(folder)) if (name !== 'state') rmSync(join(folder, name));
  const left = readdirSync(join(folder, 'state/sqlite'));

  const restore = () =>
    restoreNode(
      { self: 'a', name: 'shop-2', cluster },
      [backupCopy('backup', () => pieces)],
      fileStorage({ directory: folder }),
      shop.group,
    );
  const write = vi.spyOn(RestoreTarget.prototype, 'write').mockRejectedValueOnce(new Error('interrupted'));
  onTestFinished(() => write.mockRestore());
  await expect(restore()).rejects.toThrow('interrupted');
  await restore();
  const aside = readdirSync(join(folder, 'state')).filter((name) => name.startsWith('@left-'));
  expect(aside.map((name) => readdirSync(join(folder, 'state', name, 'sqlite')))).toEqual([left]);
});
