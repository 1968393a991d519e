import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { RecursionLimit, withRecursionLimit } from '../../../packages/sqlite/dist/recursion-limit.js';
import { hasNestedLoops } from '../../../packages/sqlite/dist/statements/nested-loops.js';
import { StatementBytecode } from '../../../packages/sqlite/dist/statements/statement-bytecode.js';
import { buildDriver } from '../driver.js';

beforeAll(buildDriver);

const SERIES = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10)';
const SCHEMA = `
  CREATE TABLE t (id INTEGER PRIMARY KEY, indexed, other);
  CREATE INDEX by_indexed ON t (indexed);
  CREATE TABLE users (id INTEGER PRIMARY KEY AUTOINCREMENT, email UNIQUE, name);
  CREATE TABLE posts (id INTEGER PRIMARY KEY, author REFERENCES users);
  CREATE TABLE plain (x);
  CREATE TABLE joining (x);
  CREATE TRIGGER joins AFTER INSERT ON joining BEGIN SELECT count(*) FROM t a, t b; END;
  CREATE TABLE scanning (x);
  CREATE TRIGGER scans AFTER INSERT ON scanning BEGIN SELECT sum(other) FROM t; END;
  CREATE VIEW pairs AS SELECT a.id FROM t a, t b;
  CREATE VIEW endless AS WITH n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT i FROM n`;

const nestsLoops = (sql: string): boolean => {
  const db = connect(':memory:');
  onTestFinished(() => void db.close());
  new RecursionLimit(db);
  db.exec(SCHEMA);
  return hasNestedLoops(new StatementBytecode(db, withRecursionLimit(sql)).programs);
};

test.each([
  'SELECT count(*) FROM t a, t b',
  'SELECT count(*) FROM t a JOIN t b ON a.indexed < b.indexed',
  'SELECT count(*) FROM t a JOIN t b ON a.other = b.other',
  'SELECT count(*) FROM t a FULL JOIN t b ON a.other < b.other',
  'SELECT count(*) FROM t a, t b WHERE a.indexed = 1 OR a.id = 2',
  'SELECT (SELECT count(*) FROM t b WHERE b.other > a.other) FROM t a',
  'SELECT count(*) FROM pairs',
  'SELECT count(*) FROM endless',
  `${SERIES} SELECT count(*) FROM n a, n b`,
  'WITH g AS (SELECT other FROM t GROUP BY other) SELECT count(*) FROM g a, g b',
  "SELECT count(*) FROM json_each('[]') a, json_each('[]') b, json_each('[]') c",
  'INSERT INTO plain SELECT a.id FROM t a, t b',
  'CREATE TABLE copy AS SELECT a.id FROM t a, t b',
  'UPDATE t SET other = (SELECT count(*) FROM t b WHERE b.other < t.other)',
  'UPDATE t SET other = b.id FROM t b WHERE b.other <> t.other',
  'DELETE FROM t WHERE EXISTS (SELECT 1 FROM t b WHERE b.other + t.other < 0)',
  'INSERT INTO joining VALUES (1)',
  'INSERT INTO scanning SELECT id FROM t',
  'SELECT count(*) FROM t a JOIN t b ON b.indexed = a.other WHERE a.indexed = 1',
  'SELECT count(*) FROM t a RIGHT JOIN t b ON a.other < b.other',
  'SELECT count(*) FROM t a, t b WHERE b.indexed = a.other OR b.id = a.other',
  'SELECT other, (SELECT count(*) FROM t b WHERE b.other < a.other) FROM t a GROUP BY other',
  'SELECT (SELECT count(*) FROM t b WHERE b.other < n) FROM (SELECT count(*) OVER () n FROM t)',
  'SELECT sum(other) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE CURRENT ROW) FROM t',
  'DELETE FROM users WHERE name IS NULL',
  `${SERIES} INSERT INTO plain SELECT i FROM n`,
])('nested loops: %s', (sql) => expect(nestsLoops(sql)).toBe(true));

test.each([
  'SELECT * FROM t ORDER BY other LIMIT 5',
  'SELECT DISTINCT indexed FROM t',
  'SELECT other, count(*) FROM t GROUP BY other ORDER BY 2',
  'SELECT * FROM t a JOIN t b ON b.id = a.other',
  'SELECT * FROM t JOIN users ON email = other',
  'SELECT * FROM users JOIN posts ON author = users.id WHERE users.id = 1',
  'SELECT * FROM t WHERE other IN (SELECT other + 1 FROM t) AND id IN (1, 2)',
  'INSERT INTO scanning VALUES (1)',
  'INSERT INTO posts VALUES (1, 1), (2, 1)',
  "INSERT INTO users VALUES (1, 'a', 'b') ON CONFLICT (email) DO UPDATE SET name = excluded.name",
  "REPLACE INTO users VALUES (1, 'a', 'b')",
  'DELETE FROM users WHERE id = 1',
  'UPDATE t SET indexed = indexed + 1',
  'CREATE UNIQUE INDEX by_other ON t (other)',
])('no nested loops: %s', (sql) => expect(nestsLoops(sql)).toBe(false));
