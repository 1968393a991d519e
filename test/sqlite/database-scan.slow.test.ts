import { expect, test } from 'vitest';
import { DatabaseScan } from '../../packages/sqlite/dist/database-scan.js';
import { connect } from '../../packages/sqlite/dist/load-driver.js';

const finish = (scan: DatabaseScan): { readonly digest: string; readonly steps: number } => {
  for (let steps = 1; ; steps++) {
    const digest = scan.step();
    if (digest === undefined) continue;
    scan.close();
    return { digest, steps };
  }
};

const scanOf = (sql: string): ReturnType<typeof finish> => {
  const db = connect(':memory:');
  db.exec(`CREATE TABLE _synod (next); CREATE TABLE t (a, b); ${sql}`);
  return finish(new DatabaseScan(db));
};

test('different contents have different digests', () => {
  const rows = ['1, 2', '2, 1', "'1', 2", "x'31', 2", '1.0, 2', 'NULL, 2', "'a' || char(0) || 'b', 2", "'a' || char(0) || 'c', 2"];
  const variants = [
    ...[...rows, '1, 2), (3, 4', '1, 4), (3, 2', '9007199254740992, 0', '9007199254740993, 0'].map(
      (row) => `INSERT INTO t VALUES (${row})`,
    ),
    ...['1', '2'].flatMap((value) => [
      `CREATE TABLE u AS SELECT ${value} AS a`,
      `CREATE TABLE u (a PRIMARY KEY) WITHOUT ROWID; INSERT INTO u VALUES (${value})`,
      `CREATE VIRTUAL TABLE u USING fts5(a, content = ''); INSERT INTO u (rowid, a) VALUES (1, 'word${value}')`,
      `CREATE VIRTUAL TABLE u USING fts4(a); INSERT INTO u VALUES ('word${value}')`,
      `CREATE VIRTUAL TABLE u USING rtree_i32(id, x0, x1); INSERT INTO u VALUES (1, 0, ${value})`,
      `CREATE VIRTUAL TABLE u USING rtree(id, x0, x1, +name); INSERT INTO u VALUES (1, 0, 1, ${value})`,
      `CREATE INDEX i${value} ON t (a)`,
      `PRAGMA user_version = ${value}`,
    ]),
  ];
  expect(new Set(variants.map((sql) => scanOf(sql).digest)).size).toBe(variants.length);
});

test.each(['', 'WITHOUT ROWID'])('an outdated index changes the digest %s', (kind) => {
  const sql = `CREATE TABLE u (id INTEGER PRIMARY KEY, mail UNIQUE, size AS (length(mail))) ${kind}; INSERT INTO u VALUES (1, 'x');
    CREATE INDEX computed ON u (lower(mail), size); CREATE INDEX partial ON u (mail) WHERE id > 1`;
  const imageOf = (more: string) => {
    const db = connect(':memory:');
    db.exec(`CREATE TABLE _synod (next); ${sql}; ${more}`);
    const page = db.prepare("SELECT rootpage FROM sqlite_schema WHERE name GLOB 'sqlite_autoindex_u_*'").pluck().get() as number;
    const bytes = Buffer.from(db.serialize());
    db.close();
    return { bytes, index: bytes.subarray((page - 1) * 4096, page * 4096) };
  };
  const { bytes, index } = imageOf("INSERT INTO u VALUES (2, 'y')");
  const { digest } = finish(new DatabaseScan(connect(bytes)));
  index.set(imageOf('').index);
  expect(finish(new DatabaseScan(connect(bytes))).digest).not.toBe(digest);
});

test('the digest ignores index segments, statistics and bookkeeping', () => {
  const sql = "CREATE VIRTUAL TABLE u USING fts5(a); INSERT INTO u VALUES ('one'); INSERT INTO u VALUES ('two');";
  expect(scanOf(`${sql} INSERT INTO u (u) VALUES ('optimize'); ANALYZE; INSERT INTO _synod VALUES (1)`).digest).toBe(scanOf(sql).digest);
});

test('the digest ignores how an R*Tree has rounded a coordinate', () => {
  const digestOf = (x1: number): string =>
    scanOf(`CREATE VIRTUAL TABLE u USING rtree(id, x0, x1); INSERT INTO u VALUES (1, 0, ${x1})`).digest;
  expect(digestOf(0.7000001072883606)).toBe(digestOf(0.7000000476837158));
});

test('a large table is scanned in many steps', () => {
  const sql = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) INSERT INTO t SELECT i, zeroblob(1000) FROM n';
  expect(scanOf(sql).steps).toBeGreaterThan(15);
});
