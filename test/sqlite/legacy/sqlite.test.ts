import { sqlite, sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';

// Defining a database needs no driver. Except for the smoke test, tests that execute SQL are `.slow` or `.e2e`,
// because the driver must be compiled first.

const TABLES = 'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT)';
const NO_FUNCTIONS = { write: {}, read: {} };

test('later versions and sqliteDatabase({ from }) keep the group name and the settings of the first version', () => {
  const first = sqlite({ name: 'shop', schema: TABLES, settings: { tail: 5 }, ...NO_FUNCTIONS });
  const second = sqlite({ version: 2, before: first, migrate: 'ALTER TABLE items ADD price', ...NO_FUNCTIONS });
  expect(second.versions).toMatchObject([
    { version: 1, migrate: TABLES },
    { version: 2, migrate: 'ALTER TABLE items ADD price' },
  ]);
  expect([second.group.name, second.settings]).toEqual(['shop', { tail: 5 }]);
  expect(sqliteDatabase({ from: second }).group).toBe(second.group);
});

test.each([
  [{ schema: TABLES }, 'schema is not a valid option'],
  [{ from: {} }, 'from is not a database'],
  [{ from: sqlite({ schema: TABLES, ...NO_FUNCTIONS }), name: 'other' }, 'name is not a valid option'],
])('sqliteDatabase rejects invalid options: %$', (options, message) => {
  expect(() => sqliteDatabase(options as never)).toThrow(
    expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(message) }),
  );
});

test.each([
  ['CREATE TABLE t (id UNIQUE ON CONFLICT ROLLBACK)', 'Use ABORT'],
  [`${TABLES}; CREATE TRIGGER few BEFORE INSERT ON items BEGIN SELECT RAISE (rollback, 'no'); END`, 'Use ABORT'],
  [`${TABLES}; CREATE TABLE parts (item REFERENCES items DEFERRABLE INITIALLY DEFERRED)`, 'Remove that clause'],
])('a schema that lets one call roll back others is refused before a node starts: %s', (sql, advice) => {
  const before = sqlite({
    schema: "CREATE TABLE t (id REFERENCES t NOT DEFERRABLE INITIALLY DEFERRED DEFAULT 'or rollback')",
    ...NO_FUNCTIONS,
  });
  expect(() => sqlite({ schema: sql, ...NO_FUNCTIONS })).toThrow(advice);
  expect(() => sqlite({ version: 2, before, migrate: sql, ...NO_FUNCTIONS })).toThrow(advice);
});

test.each([
  ['PRAGMA recursive_triggers = ON', 'has PRAGMA recursive_triggers = ON'],
  ['BEGIN TRANSACTION; DROP TABLE orders; COMMIT', 'already runs as one transaction'],
  ['DROP TABLE orders; COMMIT TRANSACTION', 'has COMMIT TRANSACTION, but already runs as one transaction'],
  ['CREATE TRIGGER t AFTER INSERT ON users BEGIN SELECT CASE WHEN 1 THEN 2 END; END; end;', 'has end, but'],
  ['ROLLBACK; DROP TABLE orders', 'has ROLLBACK, but'],
  ['DROP TABLE orders; VACUUM;', 'already runs as one transaction'],
])('unsupported SQL in a migration is refused before a node starts: %s', (migrate, message) => {
  const before = sqlite({ schema: TABLES, ...NO_FUNCTIONS });
  expect(() => sqlite({ version: 2, before, migrate, ...NO_FUNCTIONS })).toThrow(message);
});
