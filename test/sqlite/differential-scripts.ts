import { colocated, MemoryNetwork, memoryStorage, memoryTransport, type Part, startNode } from '@synod/core';
import { type SqlTransaction, sqliteDatabase } from '@synod/sqlite';
import { connect } from '../../packages/sqlite/dist/load-driver.js';

/** Scripts that must give the same results and errors as in plain SQLite. Each is a list of transactions, which catch their errors. */
export const SCRIPTS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  'names that resemble forbidden ones': [
    ['CREATE TABLE pragma_notes (temp, dbstat, "soundex(", _synod_id)', "INSERT INTO pragma_notes VALUES (1, 2, 3, '_synod pragma_x')"],
    ['CREATE VIEW warm AS SELECT temp.temp FROM pragma_notes temp', 'CREATE TABLE copy AS SELECT temp.* FROM pragma_notes AS temp'],
    ["UPDATE pragma_notes AS temp SET dbstat = temp.temp + 1 WHERE 'soundex(1)' <> '' RETURNING *"],
    ['CREATE TABLE soundex (optimize)', 'WITH geopoly_area(x) AS (SELECT 1) INSERT INTO soundex (optimize) SELECT x FROM geopoly_area'],
    [
      'CREATE VIRTUAL TABLE pragma_words USING fts5(word)',
      'INSERT INTO pragma_words SELECT value ->> \'a\' FROM json_each(\'[{"a":"x"}]\')',
    ],
    ["SELECT sqlite_version(), 'optimize(', * FROM warm"],
    ["SELECT datetime(0, 'unixepoch', 'localtime'), length(randomblob(2.5))"],
    ["SELECT name FROM sqlite_schema WHERE name NOT GLOB '_synod*' ORDER BY name"],
  ],
  'savepoints and caught errors': [
    ['CREATE TABLE t (id INTEGER PRIMARY KEY, name UNIQUE, n CHECK (n > 0))', 'CREATE TABLE log (a, b)'],
    [
      "INSERT INTO t VALUES (1, 'a', 1), (2, 'b', 1), (3, 'c', 1)",
      'SAVEPOINT größe',
      "INSERT INTO t VALUES (7, 'd', 1), (8, 'e', 1)",
      'SAVEPOINT "in""ner"',
      'ALTER TABLE t ADD more',
      'ROLLBACK TO größe',
      'INSERT INTO log VALUES (last_insert_rowid(), changes() >= 0)',
      'RELEASE "in""ner"',
      'UPDATE t SET n = n + 1',
      'ROLLBACK TO größe',
      'INSERT INTO log VALUES (last_insert_rowid(), changes())',
      "INSERT INTO t VALUES (20, 'x', 1), (21, 'a', 1)",
      'INSERT INTO log VALUES (last_insert_rowid(), changes())',
      "INSERT INTO t VALUES (30, 'y', 1), ('no number', 'z', 1)",
      'UPDATE t SET n = abs(-9223372036854775806 - id)',
      "INSERT INTO t VALUES (40, 'w', 1), (41, 'v', 0) RETURNING id",
      "INSERT OR FAIL INTO t VALUES (50, 'a', 1)",
      'CREATE UNIQUE INDEX by_n ON t (n)',
      'RELEASE größe',
      'RELEASE größe',
    ],
    ["INSERT INTO t (name) VALUES ('last') RETURNING last_insert_rowid()"],
    [
      'UPDATE t SET n = 2',
      "INSERT INTO log VALUES ('first use', changes())",
      'UPDATE t SET n = 3',
      'CREATE TABLE more (a)',
      'SELECT changes()',
    ],
    [
      'UPDATE t SET n = 4',
      'UPDATE log SET nothing = 1',
      'INSERT INTO log VALUES (total_count(), 1)',
      'INSERT INTO more VALUES (changes())',
    ],
  ],
  pragmas: [
    ['CREATE TABLE old (a)', 'CREATE VIEW over AS SELECT * FROM old', 'CREATE INDEX by_a ON old (a)', 'INSERT INTO old VALUES (1), (2)'],
    [
      'PRAGMA legacy_alter_table = ON',
      'ALTER TABLE old RENAME TO missing_too x',
      'ALTER TABLE old RENAME TO new',
      'PRAGMA legacy_alter_table = OFF',
    ],
    ["SELECT sql FROM sqlite_schema WHERE name = 'over'"],
    ['DROP VIEW over', 'CREATE VIEW over AS SELECT * FROM new', 'ALTER TABLE new RENAME TO newer', 'INSERT INTO newer VALUES (3)'],
    ['PRAGMA optimize = 0x10002'],
    ["SELECT * FROM sqlite_stat1 WHERE tbl NOT GLOB '_synod*'"],
    ['PRAGMA recursive_triggers', 'PRAGMA legacy_alter_table', 'PRAGMA analysis_limit', 'PRAGMA no_such_pragma'],
    ['PRAGMA "table_info"(newer)'],
  ],
  'time functions in definitions': [
    ["CREATE TABLE t (at CHECK (date(at) IS NOT NULL AND at < date('2100-01-01', '+1 day')), day AS (date(at)))"],
    ["INSERT INTO t VALUES ('2001-02-03 04:05')", "INSERT INTO t VALUES ('never')"],
    ['CREATE TRIGGER early AFTER INSERT ON t BEGIN INSERT INTO later VALUES (new.day); END', 'CREATE TABLE later (day)'],
    ["INSERT INTO t VALUES ('2002-02-03')"],
    ['CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, begins CHECK (date(begins) IS NOT NULL))'],
    ['CREATE TRIGGER later AFTER DELETE ON t BEGIN SELECT 1; END', 'CREATE TABLE last (ends CHECK (date(ends) IS NOT NULL))'],
  ],
};

/** Adds a recursive read before each transaction's second statement, which moves the rest of it to a child process. */
export const offloaded = (script: readonly (readonly string[])[]): readonly (readonly string[])[] =>
  script.map(([first = '', ...rest]) => (rest.length === 0 ? [first] : [first, RECURSIVE_SQL, ...rest]));

const RECURSIVE_SQL = "WITH n(i) AS (SELECT 1 UNION SELECT 2 FROM n) SELECT count(*), x'00' FROM n";

const CONTENTS_SQL =
  "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'table' AND name NOT GLOB '_synod*' AND name NOT GLOB 'sqlite_*' ORDER BY name";

type Execute = (sql: string) => Promise<unknown[][]>;

const outcomeOf = (sql: string, execute: Execute): Promise<string> =>
  execute(sql).then(
    (rows) => `${sql}: ${JSON.stringify(rows)}`,
    ({ code, message }) => `${sql}: ${code} ${message}`,
  );

const contentsOf = async (execute: Execute): Promise<string[]> => {
  const tables = (await execute(CONTENTS_SQL)).flat();
  return Promise.all([...tables.map((table) => `SELECT rowid, * FROM "${table}"`)].map((sql) => outcomeOf(sql, execute)));
};

/** Returns the outcome of each statement in plain SQLite, followed by the final rows, twice. */
export const runInSqlite = async (script: readonly (readonly string[])[]): Promise<readonly string[]> => {
  const db = connect(':memory:');
  const execute: Execute = async (sql) => {
    const statement = db.prepare(sql);
    if (statement.reader) return statement.raw().all() as unknown[][];
    statement.run();
    return [];
  };
  const lines: string[] = [];
  for (const transaction of script) {
    db.exec('BEGIN');
    for (const sql of transaction) lines.push(await outcomeOf(sql, execute));
    db.exec('COMMIT');
  }
  const contents = await contentsOf(execute);
  db.close();
  return [...lines, ...contents, ...contents];
};

/** Returns the same for two nodes: one runs the statements, and the other replays them. A single statement runs outside a transaction. */
export const runInSynod = async (
  script: readonly (readonly string[])[],
  storageOf: (node: string) => Part = () => memoryStorage(),
): Promise<readonly string[]> => {
  const [database, network, cluster] = [sqliteDatabase(), new MemoryNetwork(), colocated(['a', 'b'])];
  const nodes = await Promise.all(
    ['a', 'b'].map((self) => startNode({ self, cluster }, memoryTransport(network), storageOf(self), database)),
  );
  const options = { deadline: 120_000 };
  const on =
    (target: SqlTransaction): Execute =>
    async (sql) =>
      (await target.execute(sql, [], options as object)).values;
  try {
    const clients = nodes.map((node) => node.of(database));
    const db = clients[0] as (typeof clients)[number];
    const lines: string[] = [];
    for (const transaction of script) {
      const runOn = async (target: SqlTransaction): Promise<void> => {
        for (const sql of transaction) lines.push(await outcomeOf(sql, on(target)));
      };
      await (transaction.length === 1 ? runOn(db) : db.transaction(runOn, options));
    }
    for (const client of clients) lines.push(...(await contentsOf(on(client))));
    return lines;
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
  }
};
