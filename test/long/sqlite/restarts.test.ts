import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { sqlite } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const items = sqlite({
  schema: 'CREATE TABLE items (name TEXT)',
  write: { add: (db, name: string) => db.prepare('INSERT INTO items VALUES (?)').run(name).changes },
  read: { count: (db) => db.prepare<[], number>('SELECT count(*) FROM items').pluck().get() },
  settings: { snapshot: { slots: 8 }, tail: 1 },
});

const startIn = (directory: string) =>
  startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), fileStorage({ directory }), items);

test('a status after the stop leaves the database alone', async () => {
  const place = await directory();
  const first = await startIn(place);
  await first.of(items).add('pen');
  await first.stop();
  expect(first.status().groups.sqlite?.version).toBe(1);
  const second = await startIn(place);
  onTestFinished(() => second.stop());
  expect(await second.of(items).count()).toBe(1);
});

test('a start that fails at a damaged checkpoint leaves the database alone, so that it is whole once the file is put back', async () => {
  const place = await directory();
  const first = await startIn(place);
  for (let i = 0; i < 50; i++) await first.of(items).add('pen');
  await first.stop();

  const files = readdirSync(place, { recursive: true, encoding: 'utf8' }).filter((name) => basename(name).startsWith('checkpoint-'));
  const sound = files.map((name) => [join(place, name), readFileSync(join(place, name))] as const);
  for (const [path, bytes] of sound) writeFileSync(path, Buffer.from(bytes).fill(0xaa, bytes.length - 4));
  await expect(startIn(place)).rejects.toThrow(/checkpoint-\d+ is damaged/);

  for (const [path, bytes] of sound) writeFileSync(path, bytes);
  const second = await startIn(place);
  onTestFinished(() => second.stop());
  expect(await second.of(items).count()).toBe(50);
});
