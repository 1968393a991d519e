import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { RecursionLimit, withRecursionLimit } from '../../../packages/sqlite/dist/recursion-limit.js';
import { StatementBytecode } from '../../../packages/sqlite/dist/statements/statement-bytecode.js';

const SERIES = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10)';
const SCHEMA = `
  CREATE TABLE t (id INTEGER PRIMARY KEY, indexed, other);
  CREATE INDEX by_indexed ON t (indexed);
  CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, email UNIQUE, name);
  CREATE TABLE posts (id INTEGER PRIMARY KEY, author REFERENCES users ON DELETE CASCADE, parent REFERENCES posts ON DELETE CASCADE);
  CREATE VIRTUAL TABLE words USING fts5(word);
  CREATE VIEW endless AS WITH n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT i FROM n;
  CREATE TABLE recursing (x);
  CREATE TRIGGER recurses AFTER INSERT ON recursing BEGIN SELECT count(*) FROM endless; END`;

const isRecursive = (sql: string): boolean => {
  const db = connect(':memory:');
  onTestFinished(() => void db.close());
  new RecursionLimit(db);
  db.exec(SCHEMA);
  return new StatementBytecode(db, withRecursionLimit(sql)).isRecursive;
};

test.each([
  `${SERIES} SELECT count(*) FROM n`,
  `${SERIES} INSERT INTO t (other) SELECT i FROM n`,
  `DELETE FROM t WHERE id IN (${SERIES} SELECT i FROM n)`,
  'WITH RECURSIVE up(id) AS (SELECT 1 UNION SELECT parent FROM posts JOIN up USING (id) ORDER BY 1 LIMIT 9) SELECT id FROM up',
  'SELECT count(*) FROM endless',
  'CREATE TABLE copy AS SELECT i FROM endless',
  'INSERT INTO recursing VALUES (1)',
])('recursive: %s', (sql) => expect(isRecursive(sql)).toBe(true));

test.each([
  'SELECT * FROM t WHERE indexed IN (1, 2, 3)',
  'SELECT count(*) FROM t a, t b',
  'SELECT * FROM users LEFT JOIN posts ON author = users.id',
  'SELECT count(*) FROM t a FULL JOIN t b ON a.other < b.other',
  'SELECT (SELECT count(*) FROM t b WHERE b.other > a.other), min(indexed) FROM t a',
  'SELECT * FROM t WHERE indexed = 1 OR id = 2',
  'WITH RECURSIVE g AS (SELECT other FROM t GROUP BY other) SELECT count(*) FROM g a, g b',
  'SELECT id FROM t UNION SELECT id FROM users EXCEPT SELECT id FROM posts',
  'SELECT rank() OVER (ORDER BY other), sum(id) OVER (ROWS BETWEEN 1 PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE CURRENT ROW) FROM t',
  "SELECT * FROM t, json_each(other) JOIN words ON words MATCH 'a'",
  "INSERT INTO users VALUES (1, 'a', 'b'), (2, 'c', 'd') ON CONFLICT (email) DO UPDATE SET name = excluded.name RETURNING id",
  'UPDATE t SET other = b.id FROM t b WHERE b.other <> t.other',
  'DELETE FROM users WHERE name IS NULL',
  'CREATE UNIQUE INDEX by_other ON t (other)',
])('not recursive: %s', (sql) => expect(isRecursive(sql)).toBe(false));
