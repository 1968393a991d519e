import { join } from 'node:path';
import { backupCopy, colocated, MemoryNetwork, memoryTransport, type RunningNode, readData, restoreNode, startNode } from '@synod/core';
import { sqlite } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { startOnDisk } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver);

const items = sqlite({
  schema: 'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)',
  write: { add: (db, name: string) => db.prepare('INSERT INTO items (name) VALUES (?)').run(name).lastInsertRowid },
  read: { names: (db) => db.prepare<[], string>('SELECT name FROM items ORDER BY id').pluck().all() },
});

test('after a majority is lost, a new cluster starts from a backup and accepts writes', async () => {
  const nodes = await startOnDisk(items);
  const [a] = nodes;
  for (const name of ['pen', 'ink']) await a.of(items).add(name, LONG_DEADLINE);
  const pieces: Uint8Array[] = [];
  for await (const piece of a.backup()) pieces.push(piece.slice());
  await a.of(items).add('later', LONG_DEADLINE);
  await Promise.all(nodes.map((node) => node.stop()));

  const backup = backupCopy('shop.backup', () => pieces);
  const data = await readData(backup, items.group);
  expect(data.queryOf(items.group)(['names'])).toEqual(['pen', 'ink']);

  const folder = await directory();
  const cluster = colocated(['a', 'b', 'c']);
  const storageOf = (self: string) => fileStorage({ directory: join(folder, self) });
  await restoreNode({ self: 'a', name: 'shop-2', cluster }, [backup], storageOf('a'), items.group);
  const network = new MemoryNetwork();
  const started = await Promise.all(
    ['a', 'b', 'c'].map((self) => startNode({ self, name: 'shop-2', cluster }, memoryTransport(network), storageOf(self), items)),
  );
  onTestFinished(async () => void (await Promise.all(started.map((node) => node.stop()))));
  const [, b, c] = started as [RunningNode, RunningNode, RunningNode];
  expect(await b.of(items).add('paper', LONG_DEADLINE)).toBe(3);
  expect(await c.of(items).names(undefined, LONG_DEADLINE)).toEqual(['pen', 'ink', 'paper']);
});
