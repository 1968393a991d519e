import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { startVirtual } from '../cluster.js';

const shop = sqliteDatabase();

const REFUSED: Readonly<Record<string, readonly string[]>> = {
  'are reserved': [
    'DELETE FROM "_synod"',
    "INSERT INTO items SELECT next, 1 FROM '_synod'",
    'INSERT INTO items SELECT * FROM internal',
    'CREATE TABLE _SYNOD_notes (a)',
    'ALTER TABLE items RENAME TO _synod_items',
    'ALTER TABLE _synod ADD more',
    'DROP TABLE _synod_results',
    'CREATE TRIGGER spy AFTER UPDATE ON _synod BEGIN SELECT 1; END',
    'CREATE TABLE child (a REFERENCES _synod_results (results))',
  ],
  'a temporary': [
    'CREATE TEMP TABLE t (id)',
    "CREATE VIEW 'temp'.v AS SELECT 1",
    'CREATE TEMP TRIGGER t AFTER INSERT ON items BEGIN SELECT 1; END',
    'DROP TABLE _synod_zero',
    'DELETE FROM _synod_zero',
    'INSERT INTO items SELECT 1, name FROM sqlite_temp_master',
  ],
  'every supported SQLite': [
    'INSERT INTO items VALUES (1, sqlite_version())',
    'INSERT INTO items SELECT id, 1 FROM (SELECT id, sqlite_version() AS unused FROM items)',
    'INSERT INTO items SELECT 1, page_count FROM pragma_page_count AS innocent',
    'CREATE TABLE pages AS SELECT name FROM dbstat',
    'CREATE VIRTUAL TABLE pages USING dbstat',
    'CREATE TABLE t (a DEFAULT (sqlite_version()))',
    'CREATE VIEW v AS SELECT sqlite_source_id()',
    'CREATE TRIGGER t AFTER UPDATE OF name ON items BEGIN SELECT sqlite_version(); END',
    'CREATE TRIGGER t AFTER INSERT ON items BEGIN SELECT id FROM (SELECT id, sqlite_version() AS unused FROM items); END',
    'CREATE TRIGGER t AFTER INSERT ON items BEGIN INSERT INTO created_later VALUES (sqlite_version()); END',
    'CREATE VIEW v AS SELECT id FROM (SELECT id, "sqlite_version"/**/() AS unused FROM items)',
    'DELETE FROM items LIMIT 1',
    'ALTER TABLE items ALTER name SET NOT NULL',
  ],
  'one node only': ['SELECT * FROM pragma_optimize'],
  'CHECK depends on the current time': [
    "CREATE TABLE people (born CHECK (born IS NULL OR born <= date('now')))",
    'ALTER TABLE items ADD at CHECK (at < unixepoch())',
  ],
  'earlier writes of the same transaction': [
    'SELECT last_insert_rowid()',
    'SELECT changes()',
    'UPDATE items SET name = last_insert_rowid()',
  ],
  'differs between nodes': ['SELECT total_changes()'],
};

test.each([true, false])(
  'statements that cannot be replicated are refused with a reason, and have no effect (on disk: %s)',
  async (onDisk) => {
    const db = (await startVirtual([shop], { onDisk })).node('a').of(shop);
    await db.batch(['CREATE TABLE items (id INTEGER PRIMARY KEY, name UNIQUE)', 'CREATE VIEW internal AS SELECT next, come FROM _synod']);
    const contents = async () => (await db.batch(['SELECT * FROM sqlite_schema', 'SELECT * FROM items'])).map(({ values }) => values);
    const before = await contents();
    for (const [reason, statements] of Object.entries(REFUSED))
      for (const sql of statements) {
        const refusal = { code: 'SQLITE_MISUSE', message: expect.stringContaining(reason) };
        await expect.soft(db.execute(sql), sql).rejects.toMatchObject(refusal);
        await db.transaction((tx) => expect.soft(tx.execute(sql), sql).rejects.toMatchObject(refusal));
      }
    expect(await contents()).toEqual(before);
  },
);

test.each([
  ["INSERT OR FAIL INTO items VALUES (1, 'a'), (2, 'a')", 'SQLITE_CONSTRAINT_UNIQUE', 'UNIQUE constraint failed: items.name'],
  ['INSERT INTO tags VALUES (1), (NULL)', 'SQLITE_CONSTRAINT_NOTNULL', 'NOT NULL constraint failed: tags.name'],
  ['INSERT INTO guarded VALUES (1)', 'SQLITE_CONSTRAINT_TRIGGER', 'insufficient funds'],
])("a conflict under FAIL reports SQLite's error, and keeps no rows: %s", async (sql, code, message) => {
  const db = (await startVirtual([shop])).node('a').of(shop);
  await db.batch([
    'CREATE TABLE items (id INTEGER PRIMARY KEY, name UNIQUE)',
    'CREATE TABLE tags (name NOT NULL ON CONFLICT FAIL)',
    'CREATE TABLE guarded (a)',
    "CREATE TRIGGER guard AFTER INSERT ON guarded BEGIN INSERT INTO tags VALUES (9); SELECT RAISE(FAIL, 'insufficient funds'); END",
  ]);
  const allRows = 'SELECT id FROM items UNION ALL SELECT name FROM tags UNION ALL SELECT a FROM guarded';
  await expect(db.execute(sql)).rejects.toMatchObject({ code, message });
  await db.transaction(async (tx) => {
    await tx.execute('INSERT INTO tags VALUES (7)');
    await expect(tx.execute(sql)).rejects.toMatchObject({ code, message });
    expect((await tx.execute(allRows)).values).toEqual([[7]]);
  });
  expect((await db.execute(allRows)).values).toEqual([[7]]);
});

test('a table or a string with the name of a non-portable function is accepted', async () => {
  const db = (await startVirtual([shop])).node('a').of(shop);
  await db.batch([
    'CREATE TABLE source (id)',
    'CREATE TABLE optimize (id PRIMARY KEY, parent REFERENCES optimize (id))',
    `CREATE TRIGGER t AFTER INSERT ON source BEGIN INSERT INTO "optimize"(id) VALUES ('sqlite_version()'); END`,
    'WITH sqlite_version(id) AS (SELECT 1) INSERT INTO source SELECT id FROM sqlite_version',
  ]);
  expect((await db.execute('SELECT id FROM optimize')).values).toEqual([['sqlite_version()']]);
});
