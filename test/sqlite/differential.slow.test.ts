import { join } from 'node:path';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';
import { smallFileStorage } from '../support/small-file-storage.js';
import { offloaded, runInSqlite, runInSynod, SCRIPTS } from './differential-scripts.js';

test.each(Object.entries(SCRIPTS))('a database in memory behaves like plain SQLite: %s', async (_, script) => {
  expect(await runInSynod(script)).toEqual(await runInSqlite(script));
});

test.each(Object.entries(SCRIPTS))('a database on disk behaves like plain SQLite: %s', async (_, script) => {
  const folder = await directory();
  expect(await runInSynod(script, (node) => smallFileStorage(join(folder, node)))).toEqual(await runInSqlite(script));
});

test.each(Object.entries(SCRIPTS))('a transaction in a child process behaves like plain SQLite: %s', async (_, script) => {
  const folder = await directory();
  const outcomes = await runInSynod(offloaded(script), (node) => smallFileStorage(join(folder, node)));
  expect(outcomes).toEqual(await runInSqlite(offloaded(script)));
});
