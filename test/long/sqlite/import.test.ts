import { join } from 'node:path';
import type { RunningNode } from '@synod/core';
import { type ImportProgress, sqliteDatabase } from '@synod/sqlite';
import { beforeAll, expect, test } from 'vitest';
import { connect } from '../../../packages/sqlite/dist/driver.js';
import { directory } from '../../support/machine.js';
import { clientsOf, nodesWith } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const shop = sqliteDatabase();

const fileWith = async (sql: string): Promise<string> => {
  const path = join(await directory(), 'app.sqlite');
  const file = connect(path);
  file.exec(`PRAGMA foreign_keys = OFF; ${sql}`);
  file.close();
  return path;
};

test('a file is imported with its rowids, types, counters and triggers, and only once', async () => {
  const path = await fileWith(`
    CREATE TABLE orders (user REFERENCES users, note, twice AS (user * 2));
    CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE);
    CREATE TABLE tags (name TEXT PRIMARY KEY, weight) WITHOUT ROWID;
    CREATE INDEX by_user ON orders (user);
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300) INSERT INTO users SELECT i, printf('%01000d', i) FROM n;
    DELETE FROM users WHERE id = 300;
    INSERT INTO orders (rowid, user, note) VALUES (5, 1, 9007199254740993), (9, 2, x''), (10, 2, 1.0);
    INSERT INTO tags VALUES ('größe', NULL);
    CREATE VIEW heavy AS SELECT * FROM tags WHERE weight > 0;
    CREATE TRIGGER tagged AFTER INSERT ON users BEGIN INSERT INTO tags VALUES (new.name, 1); END;
    PRAGMA user_version = 4`);
  const [a, b] = (await clientsOf(shop)).clients;
  const progress: ImportProgress[] = [];
  await a.importFile(path, { onProgress: (step) => progress.push(step) });
  expect(progress.length).toBeGreaterThan(4);
  expect(progress.at(-1)).toEqual({ table: 'tags', rows: 303, totalRows: 303 });
  await expect(b.importFile(path)).rejects.toThrow('only an empty database');
  expect((await b.execute("INSERT INTO users (name) VALUES ('ada')")).lastInsertRowid).toBe(301);
  const results = await b.batch(['SELECT rowid, twice, quote(note) FROM orders', 'SELECT name FROM heavy', 'PRAGMA user_version']);
  expect(results.map(({ values }) => values.flat())).toEqual([[5, 2, '9007199254740993', 9, 4, "X''", 10, 4, '1.0'], ['ada'], [4]]);
  await expect(b.execute('INSERT INTO orders (user) VALUES (999)')).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY' });
});

test('a file that cannot be imported whole is refused before anything is written', async () => {
  const db = ((await nodesWith(shop)).nodes[0] as RunningNode).of(shop);
  const refusals = {
    'violate a foreign key': 'CREATE TABLE t (id PRIMARY KEY, parent REFERENCES t); INSERT INTO t VALUES (1, 2)',
    'is a virtual table': 'CREATE VIRTUAL TABLE t USING fts5(words)',
    'a row of t has': 'CREATE TABLE t AS SELECT zeroblob(2000000) AS large',
    'write ABORT': 'CREATE TABLE t (id UNIQUE ON CONFLICT ROLLBACK)',
  };
  for (const [message, sql] of Object.entries(refusals)) await expect(db.importFile(await fileWith(sql))).rejects.toThrow(message);
  await expect(db.importFile(join(await directory(), 'missing'))).rejects.toMatchObject({ code: 'SQLITE_CANTOPEN' });
  expect((await db.execute('PRAGMA table_info(t)')).rows).toEqual([]);
});
