import { expect, test } from 'vitest';
import { classifyStatement } from '../../../packages/sqlite/dist/statements/classify-statement.js';

test.each([
  ["/* first */ SELECT 'delete'", { kind: 'read' }],
  ["WITH t AS (SELECT replace(:update, 'a', 'b')) SELECT * FROM t", { kind: 'read' }],
  ['EXPLAIN QUERY PLAN DELETE FROM items', { kind: 'read' }],
  ['PRAGMA main.table_info("items");', { kind: 'read' }],
  ['PRAGMA user_version', { kind: 'read' }],
  ['PRAGMA user_version = 3', { kind: 'write' }],
  ['PRAGMA foreign_keys=OFF;', { kind: 'keys off' }],
  ["PRAGMA foreign_keys = 'on'", { kind: 'nothing' }],
  ['PRAGMA defer_foreign_keys(1)', { kind: 'defer keys', isOn: true }],
  ['-- only a comment', { kind: 'nothing' }],
  ['vacuum;', { kind: 'vacuum' }],
  ['savepoint sp0', { kind: 'savepoint', name: 'sp0' }],
  ['ROLLBACK TRANSACTION TO SAVEPOINT "A b"', { kind: 'rollback to', name: 'a b' }],
  ['SAVEPOINT größe', { kind: 'savepoint', name: 'größe' }],
  ['WITH t AS (SELECT 1 AS éupdate) SELECT * FROM t', { kind: 'read' }],
  ['PRAGMA schema_version', { kind: 'read' }],
  ['PRAGMA optimize = 0x10002', { kind: 'optimize' }],
  ['PRAGMA legacy_alter_table = ON', { kind: 'legacy alter', isOn: true }],
  ['RELEASE sp0', { kind: 'release', name: 'sp0' }],
])('%s is planned as %o', (sql, plan) => {
  expect(classifyStatement(sql)).toEqual(plan);
});

test.each([
  'BEGIN',
  '; COMMIT',
  'ROLLBACK',
  'ROLLBACK TRANSACTION x',
  "ATTACH 'x' AS y",
  "VACUUM INTO 'copy'",
  'PRAGMA recursive_triggers = ON',
  'PRAGMA journal_mode = DELETE',
  'EXPLAIN PRAGMA foreign_keys = OFF',
  'PRAGMA wal_checkpoint',
  'PRAGMA schema_version = 1',
  'PRAGMA user_version = 1; PRAGMA foreign_keys = OFF',
  'INSERT OR ROLLBACK INTO items VALUES (1)',
  "SELECT '\ud800'",
])('%j is refused', (sql) => {
  expect(() => classifyStatement(sql)).toThrow(expect.objectContaining({ code: 'SQLITE_MISUSE' }));
});
