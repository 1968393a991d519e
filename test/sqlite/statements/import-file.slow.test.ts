import { join } from 'node:path';
import { type ImportProgress, sqliteDatabase } from '@synod/sqlite';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { DatabaseAdmin } from '../../../packages/sqlite/dist/admin/database-admin.js';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import type { StatementClient } from '../../../packages/sqlite/dist/statements/statement-client.js';
import { importFile } from '../../../packages/sqlite/src/statements/import-file.js';
import { type ImportClient, importTargetOf } from '../../../packages/sqlite/src/statements/import-target.js';
import { SWAP_SQL } from '../../../packages/sqlite/src/statements/staging-table.js';
import { directory } from '../../support/machine.js';
import { clientsOf, startOnDisk, startVirtual, virtualClients } from '../cluster.js';

const shop = sqliteDatabase();

let folder = '';
let fileCount = 0;

// Create the directory first, because virtual time would keep running while a test awaits the disk.
beforeEach(async () => {
  folder = await directory();
});

const fileWith = (sql: string): string => {
  const path = join(folder, `${fileCount++}.sqlite`);
  const file = connect(path);
  file.exec(`PRAGMA foreign_keys = OFF; ${sql}`);
  file.close();
  return path;
};

test('a file is imported with its rowids, types, counters and triggers, and only once', async () => {
  const path = fileWith(`
    CREATE TABLE orders (user REFERENCES users, note, twice AS (user * 2));
    CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE);
    CREATE TABLE tags (name TEXT PRIMARY KEY, weight) WITHOUT ROWID;
    CREATE TABLE hidden (_rowid_);
    INSERT INTO hidden (rowid, _rowid_) VALUES (7, 'column');
    CREATE INDEX by_user ON orders (user);
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2300) INSERT INTO users SELECT i, printf('%0500d', i) FROM n;
    DELETE FROM users WHERE id = 2300;
    INSERT INTO orders (rowid, user, note) VALUES (5, 1, 9007199254740993), (9, 2, x''), (10, 2, 1.0);
    INSERT INTO tags VALUES ('größe', NULL);
    CREATE VIEW heavy AS SELECT * FROM tags WHERE weight > 0;
    CREATE TRIGGER tagged AFTER INSERT ON users BEGIN INSERT INTO tags VALUES (new.name, 1); END;
    PRAGMA user_version = 4`);
  const [a, b] = (await virtualClients(shop, { onDisk: true })).clients;
  const progress: ImportProgress[] = [];
  await a.importFile(path, { onProgress: (step) => progress.push(step) });
  expect(progress.length).toBeGreaterThan(4);
  expect(progress.at(-1)).toEqual({ table: 'hidden', rows: 2304, totalRows: 2304 });
  await expect(b.importFile(path)).rejects.toThrow('only an empty database');
  expect((await b.execute("INSERT INTO users (name) VALUES ('ada')")).lastInsertRowid).toBe(2301);
  const results = await b.batch(['SELECT rowid, twice, quote(note) FROM orders', 'SELECT name FROM heavy', 'PRAGMA user_version']);
  expect(results.map(({ values }) => values.flat())).toEqual([[5, 2, '9007199254740993', 9, 4, "X''", 10, 4, '1.0'], ['ada'], [4]]);
  expect((await b.execute('SELECT rowid, * FROM hidden')).values).toEqual([[7, 'column']]);
  await expect(b.execute('INSERT INTO orders (user) VALUES (9999)')).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY' });
});

test('a file that cannot be imported whole is refused before anything is written', async () => {
  const db = (await startVirtual([shop])).node('a').of(shop);
  const refusals = {
    'violate a foreign key': 'CREATE TABLE t (id PRIMARY KEY, parent REFERENCES t); INSERT INTO t VALUES (1, 2)',
    'is a virtual table': "CREATE VIRTUAL TABLE t USING fts5(words, content = '')",
    'not valid UTF-8': "CREATE TABLE t AS SELECT CAST(x'636166e9' AS TEXT) AS latin1",
    'a row of t has': 'CREATE TABLE t AS SELECT zeroblob(2000000) AS large',
    'u has text that is not valid': "CREATE TABLE u AS SELECT CAST(x'6100e9' AS TEXT) AS after_nul",
    'reserves for the full-text table t': 'CREATE TABLE t_content (body); CREATE VIRTUAL TABLE t USING fts5(body, content = t_content)',
    'are reserved': 'CREATE TABLE _synod_notes (body)',
    'the table t cannot be used here: SQLite accepts no row': "CREATE TABLE t (born CHECK (born < date('now')))",
    'the view open cannot be used': 'CREATE TABLE t (state); CREATE VIEW open AS SELECT * FROM t WHERE state = "open"',
    'the trigger second cannot be used': `
      CREATE TABLE t (state);
      CREATE TRIGGER first AFTER INSERT ON t BEGIN SELECT 1; END;
      CREATE TRIGGER second AFTER UPDATE OF state ON t BEGIN SELECT function_of_the_application(); END`,
    'Use ABORT': 'CREATE TABLE t (id UNIQUE ON CONFLICT ROLLBACK)',
  };
  for (const [message, sql] of Object.entries(refusals)) await expect(db.importFile(fileWith(sql))).rejects.toThrow(message);
  await expect(db.importFile(join(folder, 'missing'))).rejects.toMatchObject({ code: 'SQLITE_CANTOPEN' });
  expect((await db.execute('PRAGMA table_info(t)')).rows).toEqual([]);
});

test('indexes are built after the rows, even one that a foreign key needs', async () => {
  const path = fileWith(`
    CREATE TABLE users (name); CREATE UNIQUE INDEX by_name ON users (name); CREATE TABLE orders (user REFERENCES users (name));
    INSERT INTO users VALUES ('ada'); INSERT INTO orders VALUES ('ada')`);
  const [a, b] = (await virtualClients(shop)).clients;
  const target = importTargetOf(a as unknown as ImportClient, 1_000_000);
  const kinds: string[] = [];
  await importFile(path, { ...target, send: (request) => target.send(request).then(() => void kinds.push(request.kind)) });
  expect(kinds).toEqual(['begin', 'rows', 'rows', 'index', 'finish']);
  await expect(b.execute('DELETE FROM users')).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY' });
});

test('a full-text table refuses writes until its import has finished, because the next import would drop them', async () => {
  const path = fileWith("CREATE VIRTUAL TABLE notes USING fts5(body); INSERT INTO notes VALUES ('imported')");
  const [a, b] = (await virtualClients(shop)).clients;
  const target = importTargetOf(a as unknown as ImportClient, 1_000_000);
  const add = () => b.execute("INSERT INTO notes VALUES ('added')");
  const send: typeof target.send = async (request) => {
    if (request.kind === 'finish') await expect(add()).rejects.toThrow('an import has not finished');
    return target.send(request);
  };
  await importFile(path, { ...target, send });
  await add();
  expect((await a.execute('SELECT body FROM notes')).values).toEqual([['imported'], ['added']]);
  expect.assertions(2);
});

test.each([false, true])('imported tables cannot be read until the import has finished (on disk: %s)', async (onDisk) => {
  const path = fileWith(`
    CREATE TABLE t (n UNIQUE); INSERT INTO t VALUES (1);
    CREATE VIRTUAL TABLE notes USING fts5(body); INSERT INTO notes VALUES ('imported')`);
  const [a, b] = (await virtualClients(shop, { onDisk })).clients;
  const target = importTargetOf(a as unknown as ImportClient, 1_000_000);
  const reads = ['SELECT count(*) FROM t', "SELECT count(*) FROM notes('imported')"].flatMap((sql) => [
    () => b.execute(sql),
    () => b.transaction((tx) => tx.execute(sql)),
    () => b.transaction((tx) => tx.execute(sql), { readOnly: true }),
  ]);
  const send: typeof target.send = async (request) => {
    await target.send(request);
    if (request.kind !== 'begin') return;
    for (const read of reads) await expect(read()).rejects.toThrow('an import has not finished');
    expect((await b.execute("SELECT value FROM json_each('[7]')")).values).toEqual([[7]]);
  };
  await importFile(path, { ...target, send });
  for (const read of reads.slice(0, 2)) expect((await read()).values).toEqual([[1]]);
  expect.assertions(9);
});

test("the operator's shell cannot read an unfinished import", async () => {
  const [a] = clientsOf(shop, await startOnDisk(shop));
  const target = importTargetOf(a as unknown as ImportClient, 1_000_000);
  const read = () => new DatabaseAdmin('shop', 1_000_000, a as StatementClient).execute(['SELECT count(*) FROM t'], true);
  const send: typeof target.send = async (request) => {
    if (request.kind === 'finish') await expect(read()).rejects.toThrow('an import has not finished');
    await target.send(request);
  };
  await importFile(fileWith('CREATE TABLE t AS SELECT 1'), { ...target, send });
  expect(await read()).toMatchObject([{ rows: [[1]] }]);
  expect.assertions(2);
});

const UNIQUE_KEYS = `
  CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, email TEXT COLLATE NOCASE UNIQUE, score REAL, doubled AS (score * 2), negated AS (-id) STORED UNIQUE);
  CREATE TABLE sessions (token TEXT PRIMARY KEY DESC, user ANY REFERENCES users, UNIQUE (user, token)) STRICT;
  CREATE TABLE tags (weight UNIQUE, name PRIMARY KEY) WITHOUT ROWID;
  WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1001) INSERT INTO users SELECT i, hex(randomblob(8)) || 'a', i FROM n;
  UPDATE users SET email = lower(email) WHERE id % 2;
  INSERT INTO sessions (rowid, token, user) SELECT 3 * id, email, CAST(id AS TEXT) FROM users;
  INSERT INTO tags SELECT email, -score FROM users`;

test('the indexes of constraints are built after the rows', async () => {
  const path = fileWith(UNIQUE_KEYS);
  const [a, b] = (await virtualClients(sqliteDatabase(), { onDisk: true })).clients;
  const target = importTargetOf(a as unknown as ImportClient, 1_000_000);
  const filled = new Set<string | undefined>();
  const send: typeof target.send = (request) => {
    if (request.kind === 'rows') filled.add(/^INSERT INTO "(\w+)"/.exec(request.steps[0]?.sql ?? '')?.[1]);
    return target.send(request);
  };
  await importFile(path, { ...target, send });
  expect(['users', 'sessions', 'tags'].filter((table) => filled.has(table))).toEqual([]);
  const file = connect(path);
  onTestFinished(() => void file.close());
  for (const db of [a, b])
    for (const sql of [
      "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE name NOT GLOB '*_synod*' ORDER BY name",
      'SELECT *, typeof(score) FROM users',
      'SELECT rowid, *, typeof(user) FROM sessions',
      'SELECT * FROM tags',
      'SELECT * FROM sqlite_sequence',
      'PRAGMA integrity_check',
    ])
      expect((await db.execute(sql)).values).toEqual(file.prepare(sql).raw().all());
  const duplicate = 'INSERT INTO users (email) SELECT lower(email) FROM users WHERE id = 2';
  await expect(b.execute(duplicate)).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_UNIQUE' });
  await expect(b.execute(SWAP_SQL, { a: 'users', b: 'tags' })).rejects.toThrow('may not be modified');
});

test('an import refuses a new index, and fails if a table was altered meanwhile', async () => {
  const db = (await startVirtual([shop])).node('a').of(shop);
  const target = importTargetOf(db as unknown as ImportClient, 1_000_000);
  const send: typeof target.send = async (request) => {
    await target.send(request);
    if (request.kind !== 'begin') return;
    await expect(db.execute('CREATE INDEX by_score ON users (score)')).rejects.toThrow('an import has not finished');
    await db.execute('ALTER TABLE users ADD COLUMN added');
  };
  await expect(importFile(fileWith(UNIQUE_KEYS), { ...target, send })).rejects.toThrow('a table was changed during its import');
  await db.importFile(fileWith('CREATE TABLE t (x)'));
  expect((await db.execute("SELECT name FROM sqlite_schema WHERE name NOT GLOB '[_]*' AND name NOT GLOB 'sqlite_*'")).values).toEqual([
    ['t'],
  ]);
});

test('full-text tables are imported with their options', async () => {
  const path = fileWith(`
    CREATE TABLE notes (id INTEGER PRIMARY KEY, body);
    INSERT INTO notes VALUES (6, 'a fox that is not indexed');
    CREATE VIRTUAL TABLE external USING fts5(body, content = notes, content_rowid = id);
    CREATE TRIGGER indexed AFTER INSERT ON notes BEGIN INSERT INTO external (rowid, body) VALUES (new.id, new.body); END;
    CREATE VIRTUAL TABLE own USING fts5(title, body);
    INSERT INTO notes VALUES (7, 'red fox');
    INSERT INTO own (rowid, title, body) VALUES (3, 'fox', 'den');
    INSERT INTO own (own, rank) VALUES ('rank', 'bm25(10.0, 1.0)'), ('automerge', 8)`);
  const [a, b] = (await virtualClients(shop, { onDisk: true })).clients;
  await a.importFile(path);
  await b.execute('DELETE FROM notes WHERE id = 6');
  await b.execute("INSERT INTO notes VALUES (8, 'grey fox')");
  await b.execute("INSERT INTO external (external, rank) VALUES ('integrity-check', 1)");
  const results = await b.batch([
    "SELECT rowid FROM external('fox') ORDER BY rowid",
    "SELECT rowid, body FROM own('fox')",
    "SELECT v FROM own_config WHERE k <> 'version' ORDER BY k",
  ]);
  expect(results.map(({ values }) => values.flat())).toEqual([
    [7, 8],
    [3, 'den'],
    [8, 'bm25(10.0, 1.0)'],
  ]);
});

test('an unfinished import refuses other writes, and a later import replaces it', async () => {
  const tableOf = (name: string, rows: number) =>
    fileWith(`CREATE TABLE ${name} AS WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows}) SELECT i FROM n`);
  const [a, b] = (await virtualClients(shop, { onDisk: true })).clients;
  const target = importTargetOf(a as unknown as ImportClient, 1_000_000);
  let requests = 0;
  const send: typeof target.send = async (request) => {
    if (++requests === 3) {
      for (const sql of ['INSERT INTO t VALUES (0)', 'UPDATE t SET i = 0', 'DELETE FROM t'])
        await expect(b.execute(sql)).rejects.toThrow('an import has not finished');
      const interrupted = b.importFile(tableOf('t', 1), { onProgress: () => expect.unreachable('interrupted') });
      await expect(interrupted).rejects.toThrow('interrupted');
    }
    await target.send(request);
  };
  await expect(importFile(tableOf('t', 1500), { ...target, send })).rejects.toMatchObject({ code: 'SQLITE_ABORT' });

  // A table of the application is not dropped, even under the name of an imported one, and neither is anything else while it exists.
  await b.batch(['ALTER TABLE t RENAME TO imported', 'CREATE TABLE t (mine)']);
  await expect(b.importFile(tableOf('u', 2))).rejects.toThrow('this one has t.');
  await expect(b.execute('SELECT count(*) FROM imported')).rejects.toThrow('an import has not finished');
  await b.execute('DROP TABLE t');
  await b.importFile(tableOf('u', 2));
  expect((await a.execute("SELECT name FROM sqlite_schema WHERE name NOT GLOB '[_]*'")).values).toEqual([['u']]);
  expect((await a.execute('DELETE FROM u')).rowsAffected).toBe(2);
});
