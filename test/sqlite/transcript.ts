import { CachedStatement, withAccess } from '../../packages/sqlite/dist/legacy/cached-statement.js';
import type { Db } from '../../packages/sqlite/dist/legacy/call-types.js';
import { prepareForCall } from '../../packages/sqlite/dist/legacy/forbidden-sql.js';
import type { connect } from '../../packages/sqlite/dist/load-driver.js';
import { guardRowids } from '../../packages/sqlite/dist/rowid-limit.js';

const CHANGES: readonly (readonly [sql: string, ...values: readonly unknown[]])[] = [
  ['INSERT INTO t VALUES (1, ?, ?, NULL)', 'x', 5],
  ['INSERT INTO t VALUES (2, ?, ?, NULL)', Buffer.from([0, 255]), 2 ** 40],
  ['INSERT INTO t VALUES (3, ?, ?, NULL)', 9_007_199_254_740_993n, 0.5],
  ['INSERT INTO t VALUES (4, @a, $b, :c)', { a: '@no', b: 1, c: 1, d: 'unknown' }],
  ['INSERT INTO t VALUES (5, @a, 1, NULL)', { b: 1 }],
  ['INSERT INTO t VALUES (5, @a, 1, NULL)'],
  ['INSERT INTO t VALUES (10, @a, 1, @c)', { a: 'ten', c: undefined, unknown: true }],
  ['INSERT INTO t VALUES (11, @a, 1, NULL)', { a: true }],
  ['INSERT INTO t VALUES (11, @a, 1, NULL)', { a: [1] }],
  ['INSERT INTO t VALUES (11, $1, $2, NULL)', { 1: 'eleven', 2: 2 }],
  ['INSERT INTO t VALUES (12, ?, 1, NULL)', 2n ** 63n],
  ['INSERT INTO t VALUES (12, ?, 1, NULL)', { a: 1 }],
  ['INSERT INTO t VALUES (12, ?, ?, NULL)', new Uint8Array(0), Number.NaN],
  ['INSERT INTO t VALUES (5, ?, 1, NULL)'],
  ['INSERT INTO t VALUES (5, ?, 1, NULL)', 1, 2],
  ['INSERT INTO t VALUES (5, ?, 1, NULL)', true],
  ['INSERT INTO t VALUES (5, ?, 1, NULL)', undefined],
  ['INSERT INTO t VALUES (5, ?, 1, NULL)', new Date(0)],
  ['INSERT INTO t VALUES (5, ?, 1, NULL)', [6]],
  ["INSERT INTO t VALUES (6, '?', 1, NULL) -- isn't ? one", 1],
  ["INSERT INTO t VALUES (7, '?', 1, NULL) /* nor ? */"],
  ["INSERT INTO t VALUES (1, 'new', 1, NULL)"],
  ["INSERT INTO t VALUES (8, 'x', 1, NULL)"],
  ["INSERT INTO t VALUES (8, 'y', 0, NULL)"],
  ["INSERT INTO t VALUES (8, 'z', 1, 99)"],
  ['INSERT INTO t VALUES (8, NULL, 1, NULL)'],
  ["INSERT INTO t VALUES ('no number', 'n', 1, NULL)"],
  ["UPDATE t SET b = b + 1 WHERE a <> 'x'"],
  ['CREATE INDEX byB ON t (b)'],
  ['INSERT INTO gone VALUES (?)', 2n ** 63n - 1n],
  ['ALTER TABLE gone RENAME TO going'],
  ['DROP TABLE going'],
  ['DROP TABLE IF EXISTS going'],
  ['CREATE INDEX IF NOT EXISTS byB ON t (b)'],
  ['ANALYZE'],
  ['DELETE FROM sqlite_sequence'],
  ["CREATE VIRTUAL TABLE words USING fts5(a, content = 't', content_rowid = 'id')"],
  ["INSERT INTO words (words, rowid, a) VALUES ('delete', 1, 'never there')"],
  ['DELETE FROM t WHERE id = 7; DELETE FROM t'],
  ['DELETE FROM t WHERE id = 7;  -- all'],
  ['SELECT 1'],
  ['SELEC 1'],
  [''],
  ['-- nothing'],
  ['SELECT * FROM nowhere'],
];

const ROWS: typeof CHANGES = [
  ['SELECT * FROM t ORDER BY id'],
  ['SELECT typeof(a), typeof(b), a AS same, b AS same FROM t ORDER BY id'],
  ['SELECT typeof(?), typeof(?), ?2', 5, 5n],
  ['SELECT ?, ?3, :a, ?', 'first', 'last', { 3: 'third', a: 'named' }],
  ['SELECT twice(21), typeof(twice(21)), twice(9007199254740993)'],
  ['SELECT 1 AS a$b, ? AS c', 2],
  ['SELECT twice()'],
  ['SELECT fails()'],
  ['SELECT id FROM t WHERE id > 100'],
  ["INSERT INTO t VALUES (20, 'r', 1, NULL) RETURNING id, a"],
  ['DELETE FROM t WHERE id = 20'],
];

/** Runs a fixed series of calls with a driver, and returns one line for each result or error. */
export const transcript = (open: typeof connect): readonly string[] => {
  const lines: string[] = [];
  const record = (what: string, run: () => unknown): void => {
    let result: unknown;
    try {
      result = run();
    } catch (error) {
      const { name, code, message } = error as Error & { readonly code?: string };
      result = { name: code === undefined ? name : undefined, code, message };
    }
    lines.push(`${what}: ${JSON.stringify(result, (_, value) => (typeof value === 'bigint' ? `${value}n` : value))}`);
  };
  const db = open(':memory:');
  db.exec('CREATE TABLE t (id INTEGER PRIMARY KEY, a UNIQUE NOT NULL, b CHECK (b > 0), c REFERENCES t (id)) ');
  db.exec('CREATE TABLE gone (id INTEGER PRIMARY KEY); CREATE TABLE _synod (id)');
  db.exec('CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO counted VALUES (1)');
  guardRowids(db);
  db.function('twice', {}, ((value: number) => value * 2) as never);
  db.function('fails', {}, () => {
    throw new Error('mine');
  });
  const prepared = (sql: string): CachedStatement => new CachedStatement(prepareForCall(db, sql, true), sql);
  const write = (what: string, run: (db: Db) => unknown): void => record(what, () => withAccess({ prepared, onWrite: () => {} }, run));
  for (const [sql, ...values] of CHANGES) write(`run ${sql}`, (db) => [db.prepare(sql).readonly, db.prepare(sql).run(...values)]);
  write('run with bigints', (db) => db.prepare('INSERT INTO t (a) VALUES (13)').safeIntegers().run());
  for (const [sql, ...values] of ROWS)
    for (const shape of ['raw', 'pluck', 'safeIntegers', 'object'] as const) {
      const shaped = (db: Db) => (shape === 'object' ? db.prepare(sql) : db.prepare(sql)[shape]());
      write(`${shape} kind ${sql}`, (db) => [shaped(db).readonly, shaped(db).reader]);
      write(`${shape} all ${sql}`, (db) => shaped(db).all(...values));
      write(`${shape} get ${sql}`, (db) => shaped(db).get(...values) ?? 'nothing');
      write(`${shape} iterate ${sql}`, (db) => [...shaped(db).iterate(...values)]);
    }
  db.exec('CREATE VIRTUAL TABLE boxes USING rtree(id, low, high); INSERT INTO boxes VALUES (1, 0, 1), (2, 0, 2)');
  db.exec('BEGIN; ALTER TABLE t ADD COLUMN tried; ROLLBACK');
  write('a read of a virtual table after a rollback', (db) => db.prepare('SELECT * FROM boxes').all());
  write('a write to it while it is read', (db) => db.prepare('UPDATE boxes SET high = (SELECT high FROM boxes WHERE id = 2)').run());
  const kept = db.prepare('SELECT * FROM t WHERE id = 1');
  for (const change of ['ADD COLUMN d DEFAULT 4', 'RENAME COLUMN d TO e', 'DROP COLUMN e'])
    for (const how of ['get', 'all', 'iterate'] as const)
      record(`a statement from before ${change}: ${how}`, () => {
        db.exec(`BEGIN; ALTER TABLE t ${change}`);
        const rows = how === 'iterate' ? [...kept.iterate()] : kept[how]();
        db.exec(how === 'iterate' ? 'COMMIT' : 'ROLLBACK');
        return [rows, kept.get()];
      });
  record('pragmas', () => [db.pragma('user_version', { simple: true }), db.pragma('foreign_keys'), db.pragma('synchronous = OFF')]);
  const copy = open(db.serialize());
  record('a copy', () => copy.prepare('SELECT * FROM t ORDER BY id').all());
  record('which grows', () => copy.prepare('INSERT INTO t (a) VALUES (zeroblob(100000))').run());
  record('in a transaction', () => [db.inTransaction, db.exec('BEGIN') && undefined, db.inTransaction]);
  copy.close();
  db.close();
  return lines;
};
