import { describe, expect, it, test } from 'vitest';
import type { Statement } from '../../packages/sqlite/dist/driver-types.js';
import { type Reply, replyCodec } from '../../packages/sqlite/dist/encoded-reply.js';
import type { Db, NamedCall } from '../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteMachine } from '../../packages/sqlite/dist/legacy/named-write-machine.js';
import { MemoryDatabaseStore } from '../../packages/sqlite/dist/memory-database-store.js';
import { databaseSuites } from './suites.js';

databaseSuites({ describe, it });

const TABLES = 'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)';

/** Returns a function that calls `run` as a named write on an in-memory database. */
const machineOf = (run: (db: Db, argument: never) => unknown, migrate = TABLES): ((argument?: unknown) => Reply) => {
  const machine = new NamedWriteMachine([{ version: 1, migrate, write: { run } }], new MemoryDatabaseStore(), () => {});
  let index = 0;
  return (argument) =>
    replyCodec.decode(replyCodec.encode(machine.apply(['run', argument] as NamedCall, { index: index++, time: 1e12 }))) as Reply;
};

test.each([
  'COMMIT',
  '/* all */ COMMIT',
  '; COMMIT',
  'INSERT OR ROLLBACK INTO items VALUES (1, 2)',
  'CREATE TABLE parts (item REFERENCES items DEFERRABLE INITIALLY DEFERRED)',
  '-- all\n ROLLBACK',
  'CREATE TEMP TABLE t (id)',
  'CREATE TABLE IF NOT EXISTS temp.t (id)',
  'CREATE VIEW "temp".v AS SELECT 1',
  'CREATE VIRTUAL TABLE temp.words USING fts5(name)',
  'PRAGMA foreign_keys = OFF',
  'DELETE FROM "_synod"',
  "SELECT * FROM pragma_table_info('items')",
])('SQL that would end the transaction or differ between nodes is refused: %s', (sql) => {
  const call = machineOf((db) => db.prepare(sql).run());
  expect(call()).toEqual({ code: 'THREW', refused: expect.stringContaining(sql) });
});

test('forbidden keywords are accepted in comments and values', () => {
  const call = machineOf((db, name: string) => db.prepare('REPLACE INTO items VALUES (1, ?) -- COMMIT').run(name).changes);
  expect(call('BEGIN')).toEqual({ value: 1 });
});

test('a write that returns rows can return their first column, or arrays', () => {
  const insert = (db: Db) => db.prepare("INSERT INTO items VALUES (NULL, 'x') RETURNING id, name");
  expect(machineOf((db) => [insert(db).pluck().get(), insert(db).raw().get()])()).toEqual({ value: [1, [2, 'x']] });
});

test('a write may change rows while it iterates over them', () => {
  const call = machineOf((db) => {
    db.prepare('INSERT INTO items VALUES (1, 1), (2, 2)').run();
    const add = db.prepare('INSERT INTO items VALUES (NULL, ?)');
    for (const id of db.prepare('SELECT id FROM items').pluck().iterate()) add.run(id);
    return db.prepare('SELECT count(*) FROM items').pluck().get();
  });
  expect(call()).toEqual({ value: 4 });
});

test('integers above 2^53 are exact only for a statement that uses safeIntegers()', () => {
  const large = (db: Db) => db.prepare('SELECT 9007199254740993').pluck();
  expect(machineOf((db) => [large(db).safeIntegers().get(), large(db).get()].map(String))()).toEqual({
    value: ['9007199254740993', '9007199254740992'],
  });
});

test('handles are unusable after their call, and a cached statement runs on the database of each call', () => {
  let [leaked, kept]: [Db | undefined, Statement | undefined] = [undefined, undefined];
  const add = (db: Db): unknown => {
    leaked = db;
    kept ??= db.prepare('INSERT INTO items VALUES (NULL, 1)');
    return kept.run().lastInsertRowid;
  };
  const [one, other] = [machineOf(add), machineOf(add)];
  expect(one()).toEqual({ value: 1 });
  expect(() => leaked?.prepare('DELETE FROM items')).toThrow('after its call has ended');
  expect(() => kept?.run()).toThrow('after its call has ended');
  expect([other(), one()]).toEqual([{ value: 1 }, { value: 2 }]);
});

const naming = (db: Db) => db.prepare('INSERT INTO items VALUES (NULL, ?)');

test.each<[string, (db: Db) => unknown]>([
  ['value 1 is a boolean: give Number', (db) => naming(db).run(true)],
  ['value 1 is a Date: give its toISOString', (db) => naming(db).run(new Date(0))],
  ['has 1 of "?", and was given 0 values', (db) => naming(db).run()],
  // A write's result is replicated, so it keeps its literals, as in earlier releases.
  ['in: DELETE FROM items WHERE id > 7 + ?', (db) => db.prepare('DELETE FROM items WHERE id > 7 + ?').run()],
  ['no value was given for the name id', (db) => db.prepare('DELETE FROM items WHERE id = @id').run({ ID: 1 })],
  ['it has run(), and no get()', (db) => naming(db).get('x')],
  ['prepare takes one statement', (db) => db.prepare('SELECT 1; SELECT 2')],
  ['each write is a transaction already', (db) => (db as Db & { transaction(): void }).transaction()],
  ['returned an iterator', (db) => db.prepare('SELECT 1').iterate()],
])('a common mistake gets a specific error message: %s', (message, run) => {
  expect(machineOf(run)()).toEqual({ code: 'THREW', refused: expect.stringContaining(message) });
});

test('an error thrown by a write function keeps its code', () => {
  const call = machineOf(() => {
    throw Object.assign(new Error('too little'), { code: 'NO_FUNDS' });
  });
  expect(call()).toEqual({ code: 'NO_FUNDS', refused: 'too little' });
});

const [LARGEST, LIMIT] = [`${2n ** 63n - 1n}`, `${2n ** 63n - 2n ** 32n}`];

test.each([
  ['items', `INSERT INTO items (id) VALUES (${LARGEST}), (5)`],
  ['items', `INSERT INTO items (id) VALUES (${LIMIT} - 1), (NULL)`],
  ['items', `UPDATE items SET id = ${LARGEST}`],
  ['items', `UPDATE items SET oid = ${LARGEST}`],
  ['counted', `INSERT OR IGNORE INTO counted VALUES (${LARGEST}, 'same')`],
  ['counted', `INSERT INTO counted (id) VALUES (${LARGEST})`],
  ['"made ""later"', `INSERT INTO "made ""later" (id) VALUES (${LARGEST})`],
])('the largest rowid is refused, because the next one would be random or stop every node: %s, %s', (table, sql) => {
  const schema = `${TABLES}; CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, name UNIQUE)`;
  const call = machineOf((db, sql: string) => db.prepare(sql).run().lastInsertRowid, schema);
  call('CREATE TABLE "made ""later" (id integer, PRIMARY KEY (id))');
  expect(call(`INSERT INTO ${table} (id) VALUES (NULL)`)).toEqual({ value: 1 });
  call("UPDATE counted SET name = 'same'");
  expect(call(sql)).toEqual({ code: 'SQLITE_CONSTRAINT_TRIGGER', refused: expect.stringContaining(`must be less than ${LIMIT}`) });
  expect(call(`INSERT INTO ${table} (id) VALUES (NULL)`)).toEqual({ value: 2 });
});

test.each(['(id INT PRIMARY KEY)', '(id INTEGER PRIMARY KEY) WITHOUT ROWID'])(
  'a primary key that is not a rowid may have the largest value: %s',
  (columns) => {
    const call = machineOf((db) => db.prepare('INSERT INTO items VALUES (?)').run(LARGEST).changes, `CREATE TABLE items ${columns}`);
    expect(call()).toEqual({ value: 1 });
  },
);

test('deleting a missing row from a full-text index fails only that call', () => {
  const schema = `${TABLES}; CREATE VIRTUAL TABLE words USING fts5(name, content = 'items', content_rowid = 'id')`;
  const call = machineOf((db, sql: string) => db.prepare(sql).run().changes, schema);
  expect(call("INSERT INTO words (words, rowid, name) VALUES ('delete', 1, 'pen')")).toMatchObject({ code: 'SQLITE_CORRUPT_VTAB' });
  expect(call("INSERT INTO words (rowid, name) VALUES (1, 'pen')")).toEqual({ value: 1 });
});

test('a write that reads the R*Tree that it changes fails only that call', () => {
  const call = machineOf((db, sql: string) => db.prepare(sql).run().changes, 'CREATE VIRTUAL TABLE boxes USING rtree(id, low, high)');
  call('INSERT INTO boxes VALUES (1, 0, 1), (2, 0, 2)');
  expect(call('UPDATE boxes SET high = (SELECT high FROM boxes WHERE id = 2) WHERE id = 1')).toMatchObject({ code: 'SQLITE_LOCKED_VTAB' });
  expect(call('DELETE FROM boxes')).toEqual({ value: 2 });
});

test.each([
  ["'k' || (unixepoch() / 3600)", 'k277777'],
  ["typeof(unixepoch('subsec'))", 'real'],
  ["timediff('now', '2001-09-09')", '+0000-00-00 01:46:40.000'],
  ["timediff('2001-09-09', 'NOW')", '-0000-00-00 01:46:40.000'],
  ["date(CAST('now' AS BLOB))", '2001-09-09'],
])('%s is evaluated at log time', (sql, value) => {
  expect(machineOf((db) => db.prepare(`SELECT ${sql}`).pluck().get())()).toEqual({ value });
});

test.each(['CURRENT_TIMESTAMP', 'random()'])('rows of "schema" cannot have %s, which would differ between nodes', (value) => {
  expect(machineOf(() => {}, `${TABLES}; INSERT INTO items VALUES (1, ${value})`)).toThrow(/the current time or randomness.*in "schema"/);
});

test('a cached statement for a dropped or rolled-back table fails to prepare, as on a restarted node', () => {
  const call = machineOf((db, [sql, table, fails]: [string, string, boolean]) => {
    if (sql !== '') db.prepare(sql).run();
    db.prepare(`SELECT * FROM ${table}`);
    if (fails) throw new Error('undone');
  });
  call(['', 'items']);
  expect(call(['DROP TABLE items', 'items'])).toMatchObject({ refused: 'no such table: items' });
  expect(call(['CREATE TABLE parts (id)', 'parts', true])).toMatchObject({ refused: 'undone' });
  expect(call(['', 'parts'])).toMatchObject({ refused: 'no such table: parts' });
});

test.each([
  'SELECT 1 FROM (SELECT 0 AS failed, 1 AS rollback) WHERE failed OR rollback',
  "SELECT 'powered_by_synod' > '' -- and no pragma_table_info",
])('names and strings that resemble forbidden SQL are accepted: %s', (sql) => {
  expect(machineOf((db) => db.prepare(sql).pluck().get())()).toEqual({ value: 1 });
});

test('a write that throws a value without a text is refused', () => {
  const call = machineOf(() => {
    throw Object.create(null);
  });
  expect(call()).toEqual({ code: 'THREW', refused: expect.stringContaining('cannot be converted to a string') });
});
