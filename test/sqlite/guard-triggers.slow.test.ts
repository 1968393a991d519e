import { describe, expect, test } from 'vitest';
import type { Db } from '../../packages/sqlite/dist/legacy/call-types.js';
import { NamedWriteMachine } from '../../packages/sqlite/dist/legacy/named-write-machine.js';
import { MemoryDatabaseStore } from '../../packages/sqlite/dist/memory-database-store.js';

const TABLE = 'CREATE TABLE t (id INTEGER PRIMARY KEY, at, other)';
const REFUSED = expect.stringContaining('depends on the present time');

/** `run` executes a statement one day after the previous one, and returns its error message or its number of changes. */
const databaseOf = (migrate: string, next = '') => {
  let outcome: unknown;
  const write = {
    run: (db: Db, sql: string): void => {
      try {
        outcome = db.prepare(sql).run().changes;
      } catch (error) {
        outcome = (error as Error).message;
      }
    },
  };
  const first = { version: 1, migrate, write };
  const open = () =>
    new NamedWriteMachine([first, { ...first, version: 2, migrate: next }], new MemoryDatabaseStore(), (line) => (outcome = line));
  let [machine, index] = [open(), 0];
  const at = () => ({ index: index++, time: 1e12 + index * 864e5 });
  return {
    run: (sql: string): unknown => {
      machine.apply(['run', sql], at());
      return outcome;
    },
    /** Returns the warning if the migration fails. */
    migrate: (): unknown => {
      machine.switchTo(2, at());
      return outcome;
    },
    /** Replaces the machine by one that is restored from its snapshot. */
    reopen: (): void => {
      const pieces = [...machine.snapshot()];
      machine = open();
      machine.restore(pieces);
    },
  };
};

const OF_ROWS = [
  'CREATE INDEX éwhere ON t ("date"(at))',
  'CREATE UNIQUE INDEX "where (" ON t (other COLLATE nocase DESC, /* ( */ STRFTIME (\'%d,)\', coalesce(NULL, "at")) DESC) -- by day',
  "CREATE INDEX i ON t (id) WHERE date(at) < '2001-09-12' -- the old ones",
  "CREATE INDEX i ON t (timediff('2001-01-01', json_array(at) ->> 0))",
  'ALTER TABLE t ADD late AS (iif(at IS NULL, 0, unixepoch(at) > 1000000000)); CREATE INDEX i ON t (id) WHERE late',
  'DROP TABLE t; CREATE TABLE t (id, at, other, day GENERATED ALWAYS AS (date(at)) STORED, PRIMARY KEY (id, at COLLATE nocase)) WITHOUT ROWID',
];

describe.each(['schema', 'migrate', 'a write', 'a file'])('an index or generated column that is created by %s', (by) => {
  test.each(OF_ROWS)("refuses only rows in which it would evaluate 'now': %s", (sql) => {
    const { run, migrate, reopen } = databaseOf(['schema', 'a file'].includes(by) ? `${TABLE}; ${sql}` : TABLE, sql);
    if (by === 'migrate') migrate();
    if (by === 'a write') for (const each of sql.split(';')) expect(run(each)).toBe(0);
    if (by === 'a file') reopen();
    expect(run("INSERT INTO t (id, at, other) VALUES (1, datetime('now'), 'now')")).toBe(1);
    expect(run("INSERT INTO t (id, at) VALUES (2, '2001-01-01'), (3, 'now')")).toEqual(REFUSED);
    expect(run("UPDATE t SET at = 'NOW'")).toEqual(REFUSED);
    expect(run("DELETE FROM t WHERE date(at) < date('now')")).toBe(1);
    expect(run('DELETE FROM t')).toBe(0);
  });
});

test.each([
  ...['unixepoch()', "unixepoch('subsec')", "date( 'now', '-1 day')", "strftime('%s')", "timediff(at, 'now')"].map(
    (now) => `CREATE INDEX i ON t (id) WHERE at > ${now}`,
  ),
  "ALTER TABLE t ADD active AS (coalesce(other, at) > datetime('now'))",
])('an expression that uses the current time is refused even on an empty table: %s', (sql) => {
  expect(() => databaseOf(`${TABLE}; ${sql}`).run('SELECT 1')).toThrow(/depends on the present time.*in "schema"/);
  const { run, migrate } = databaseOf(TABLE, sql);
  expect(migrate()).toEqual(REFUSED);
  expect(run(sql)).toEqual(REFUSED);
  expect(run('INSERT INTO t (id) VALUES (1)')).toBe(1);
});

test("a date index cannot be created while a row contains 'now'", () => {
  const index = 'CREATE INDEX i ON t (date(at))';
  const { run, migrate } = databaseOf(`${TABLE}; INSERT INTO t (at) VALUES ('now')`, index);
  expect(migrate()).toEqual(REFUSED);
  expect(run(index)).toEqual(REFUSED);
  expect(run('DROP INDEX i')).toBe('no such index: i');
});

test('rows outside a partial index, and columns of a dropped index, are not restricted', () => {
  const { run, migrate } = databaseOf(
    `${TABLE}; CREATE INDEX i ON t (date(at)) WHERE other; CREATE INDEX j ON t (date(other))`,
    'DROP INDEX i; ALTER TABLE t DROP at',
  );
  expect(run("INSERT INTO t (at, other) VALUES ('now', 0)")).toBe(1);
  expect(run("INSERT INTO t (other) VALUES ('now')")).toEqual(REFUSED);
  run('DROP INDEX j');
  expect(run("INSERT INTO t (other) VALUES ('now')")).toBe(1);
  migrate();
  expect(run('DELETE FROM t')).toBe(2);
});

test('defaults and checks may use the current time', () => {
  const { run } = databaseOf("CREATE TABLE t (at DATETIME(3) DEFAULT (datetime('now')) CHECK (at <= datetime()), day AS (date(at)))");
  expect(run('INSERT INTO t DEFAULT VALUES')).toBe(1);
});
