import type { Db } from '../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteMachine } from '../../packages/sqlite/dist/legacy/named-write-machine.js';
import { MemoryDatabaseStore } from '../../packages/sqlite/dist/memory-database-store.js';

export type Write = readonly [sql: string, ...values: readonly unknown[]];

const TABLES = `
  CREATE TABLE items (id INTEGER PRIMARY KEY AUTOINCREMENT, name);
  CREATE TABLE tags (tag TEXT PRIMARY KEY) WITHOUT ROWID;
  CREATE TABLE prices (exact REAL UNIQUE, rough NUMERIC, cents INTEGER DEFAULT 1.0, tax REAL DEFAULT 2);
  INSERT INTO prices (exact) VALUES (7);
  CREATE TABLE wide (${Array.from({ length: 120 }, (_, i) => `c${i}`).join()});
  CREATE VIRTUAL TABLE notes USING fts5(text);
  CREATE VIRTUAL TABLE "Odd ""boxes" USING rtree_i32(id, low, high);
  INSERT INTO items VALUES (1, 'pen'), (2, 'pen');
  INSERT INTO tags VALUES ('a'), ('b');
  INSERT INTO wide (c0) VALUES (1), (2);
  INSERT INTO notes VALUES ('one'), ('two');`;

export const SCHEMAS = {
  tables: TABLES,
  triggers: `${TABLES}
    CREATE VIEW inbox AS SELECT text FROM notes;
    CREATE TRIGGER receive INSTEAD OF INSERT ON inbox BEGIN INSERT INTO notes VALUES (new.text); END;
    CREATE TRIGGER audit AFTER UPDATE OF name ON items BEGIN INSERT INTO notes VALUES ('renamed'); END;`,
};

const variants = (sql: string, ...replacements: readonly string[]): Write[] => replacements.map((text) => [sql.replace('…', text)]);

/** Groups of similar statements whose effects differ in a way that a checksum can easily miss. */
export const WRITES: readonly Write[] = [
  ...[null, 'null', 'a', Buffer.from('a'), '', 0, 0n, 2n ** 60n, 2n ** 60n + 1n].map(
    (name): Write => ['INSERT INTO items VALUES (3, ?)', name],
  ),
  ...[null, 'null', 'a', 5, 5n].map((text): Write => ['INSERT INTO notes VALUES (:text)', { text }]),
  ...variants('INSERT INTO notes VALUES (…)', "'a b'", "'ab'", "'AB'"),
  ...variants('INSERT INTO notes VALUES (…) RETURNING text', '1', '2'),
  ...variants('DELETE FROM NOTES WHERE rowid = …', '1', '2'),
  ...variants('INSERT INTO [odd "boxes] VALUES (1, 0, …)', '1', '2'),
  ...variants('INSERT INTO inbox VALUES (…)', '1', '2'),
  ...variants('UPDATE items SET … WHERE id = 1', 'name = name', 'id = id'),
  ...variants('UPDATE items SET id = 9 WHERE id = …', '1', '2'),
  ...variants("UPDATE tags SET tag = 'c' WHERE tag = …", "'a'", "'b'"),
  ...[5, 5n, '5', 5.5].map((price): Write => ['INSERT INTO prices (exact, rough) VALUES (?, ?)', price, price]),
  ...variants('UPDATE prices SET … WHERE exact = 7', 'exact = 8', 'rough = exact', 'cents = tax'),
  ...variants('UPDATE wide SET c119 = …', 'c0', '3 - c0'),
  ...variants('UPDATE sqlite_sequence SET seq = …', '10', '20'),
  ...variants('REPLACE INTO items VALUES …', "(1, 'x'), (1, 'y')", "(1, 'y'), (1, 'x')"),
  ...variants('INSERT INTO items VALUES … ON CONFLICT DO UPDATE SET name = excluded.name', "(1, 'x'), (1, 'y')", "(1, 'y'), (1, 'x')"),
  ...variants("INSERT OR … INTO items VALUES (3, 'x'), (1, 'y')", 'FAIL', 'ABORT'),
  ...variants("INSERT OR FAIL INTO notes (rowid, text) VALUES (3, …), (1, 'y')", '1', '2'),
  ...variants('CREATE TABLE copy AS SELECT * FROM items WHERE id = …', '1', '2'),
  ...variants('ALTER TABLE items ADD price DEFAULT …', '1', '2'),
  ['INSERT INTO notes SELECT name FROM items ORDER BY id'],
  ['DELETE FROM items'],
];

/** Returns a database after one named call that runs `writes` under the rules of a log format, and catches their errors. */
export const machineAfter = (format: number, schema: string, writes: readonly Write[], migrate = ''): NamedWriteMachine => {
  const run = (db: Db): void => {
    for (const [sql, ...values] of writes)
      try {
        db.prepare(sql).run(...values);
      } catch (error) {
        if (!String((error as { code?: string }).code).startsWith('SQLITE_')) throw error;
      }
  };
  const first = { version: 1, migrate: schema, write: { run } };
  const machine = new NamedWriteMachine([first, { ...first, version: 2, migrate }], new MemoryDatabaseStore(), () => {});
  machine.legacyReplay.setFormat(format);
  const { batch } = machine.codecs.command;
  // The codec marks a call as one of format 8 or later.
  const [marked] = batch?.decodeAll(batch.encodeAll([['run']])) ?? [];
  machine.apply(format >= 8 && marked !== undefined ? marked : ['run'], { index: 0, time: 0 });
  if (migrate !== '') machine.switchTo(2, { index: 1, time: 0 });
  return machine;
};

export const checksumsOfAllWrites = (format: number, migrate = 'DELETE FROM tags'): readonly string[] =>
  Object.values(SCHEMAS).flatMap((schema) => WRITES.map((write) => machineAfter(format, schema, [write], migrate).digest()));
