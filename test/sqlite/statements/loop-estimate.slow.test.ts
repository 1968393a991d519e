import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { RecursionLimit, withRecursionLimit } from '../../../packages/sqlite/dist/recursion-limit.js';
import { Bytecode } from '../../../packages/sqlite/dist/statements/bytecode.js';
import { LoopEstimate } from '../../../packages/sqlite/dist/statements/loop-estimate.js';
import { buildDriver } from '../driver.js';

beforeAll(buildDriver);

const SERIES = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000)';
const SCHEMA = `
  CREATE TABLE t (id INTEGER PRIMARY KEY, indexed, other);
  CREATE INDEX by_indexed ON t (indexed);
  ${SERIES} INSERT INTO t SELECT i, i, i FROM n;
  CREATE TABLE small AS SELECT * FROM t LIMIT 3;
  CREATE TABLE plain (x);
  CREATE TABLE joining (x);
  CREATE TRIGGER joins AFTER INSERT ON joining BEGIN SELECT count(*) FROM t a, t b; END;
  CREATE TABLE scanning (x);
  CREATE TRIGGER scans AFTER INSERT ON scanning BEGIN SELECT sum(other) FROM t; END;
  CREATE VIEW pairs AS SELECT a.id FROM t a, t b;
  CREATE VIEW endless AS WITH n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT i FROM n`;

const mayRunLong = (sql: string, trustsIndexes = false): boolean => {
  const db = connect(':memory:');
  onTestFinished(() => void db.close());
  new RecursionLimit(db);
  db.exec(SCHEMA);
  return new LoopEstimate(db, new Bytecode(db, withRecursionLimit(sql)).programs).mayRunLong(trustsIndexes);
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
])('may run long: %s', (sql) => expect(mayRunLong(sql, true)).toBe(true));

test.each([
  'SELECT * FROM t ORDER BY other LIMIT 5',
  'SELECT other, count(*) FROM t GROUP BY other',
  'SELECT count(*) FROM small a, small b, small c',
  'SELECT * FROM t a JOIN t b ON b.id = a.other',
  'SELECT * FROM t a JOIN t b ON b.indexed = a.other LIMIT 5',
  'SELECT * FROM t a JOIN t b ON b.indexed = a.other WHERE a.indexed = 1',
  'SELECT * FROM t WHERE other IN (SELECT other + 1 FROM t) AND indexed IN (1, 2)',
  "SELECT * FROM json_each('[]') JOIN t ON indexed = value",
  'WITH tree(id) AS (SELECT 1 UNION SELECT t.id FROM tree JOIN t ON indexed = +tree.id) SELECT * FROM tree',
  `${SERIES} INSERT INTO plain SELECT i FROM n`,
  'INSERT INTO scanning VALUES (1)',
  'UPDATE t SET indexed = indexed + 1',
  'CREATE INDEX by_other ON t (other)',
])('runs at once: %s', (sql) => expect(mayRunLong(sql)).toBe(false));

test('an index lookup for each row of a scan may run long, unless indexes are trusted', () => {
  const sql = 'SELECT count(*) FROM t a JOIN t b ON b.indexed = a.other';
  expect([mayRunLong(sql), mayRunLong(sql, true)]).toEqual([true, false]);
});
