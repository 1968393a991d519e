import { closeSync, openSync, readdirSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import {
  colocated,
  logger,
  MemoryNetwork,
  memoryTransport,
  type RunningNode,
  silentLogger,
  startNode,
  UnknownOutcomeError,
} from '@synod/core';
import { encrypted } from '@synod/encryption';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { DatabaseScan } from '../../packages/sqlite/dist/content-digest-scan.js';
import { DatabaseRepair } from '../../packages/sqlite/dist/database-damage-tracker.js';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { BARRIER } from '../../packages/sqlite/dist/statements/entry.js';
import { LocalReplica } from '../../packages/sqlite/dist/statements/local-replica.js';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const IDS = ['a', 'b', 'c'];
const SCHEMA = [
  'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT UNIQUE)',
  'CREATE VIRTUAL TABLE notes USING fts5(body)',
  "INSERT INTO items VALUES (1, 'pen')",
  "INSERT INTO notes VALUES ('blue pen')",
];

const start = async ({ compareInterval = 3_600_000, isEncrypted = false } = {}) => {
  const [place, network] = [await directory(), new MemoryNetwork()];
  const database = sqliteDatabase({ settings: { compareInterval } });
  const nodes = new Map<string, RunningNode>();
  const logged: string[] = [];
  const run = async (self: string): Promise<void> => {
    const files = fileStorage({ directory: join(place, self) });
    const storage = isEncrypted ? encrypted(files, { current: 'k', keys: { k: Buffer.alloc(32, 7) } }) : files;
    const log = (message: string): void => void logged.push(`${self}: ${message}`);
    const logs = logger({ ...silentLogger, warn: log, error: log });
    nodes.set(self, await startNode({ self, cluster: colocated(IDS) }, memoryTransport(network), storage, database, logs));
  };
  await Promise.all(IDS.map(run));
  onTestFinished(async () => void (await Promise.all([...nodes.values()].map((node) => node.stop()))));
  const nodeOf = (id: string): RunningNode => nodes.get(id) as RunningNode;
  const at = (id: string) => nodeOf(id).of(database);
  const values = async (id: string, sql: string) =>
    (await at(id).execute(sql, [], LONG_DEADLINE)).rows.flatMap((row) => Object.values(row));
  await at('a').batch(SCHEMA, LONG_DEADLINE);
  const folder = join(place, 'c/state/sqlite');
  return {
    at,
    nodeOf,
    run,
    values,
    folder,
    /** Changes the database of `c` without the log. */
    edit: async (sql: string): Promise<void> => {
      const db = LocalReplica.find(await nodeOf('c').of(database.group).query(BARRIER, LONG_DEADLINE))?.database();
      db?.commit();
      if (isEncrypted) return void db?.runner.connection.prepare(sql).run();
      const outside = connect(db?.path as string);
      outside.exec(sql);
      outside.close();
    },
    repaired: async (): Promise<void> => {
      await expect.poll(() => logged.join('\n')).toMatch(isEncrypted ? /c: .*serves again/ : /c: .*is kept in/);
      expect(logged.filter((line) => line.includes('sets its state aside'))).toEqual([expect.stringMatching(/^c: /)]);
    },
  };
};

test('a replica whose writes differ keeps its file, fetches the database and serves again', async () => {
  const { at, edit, repaired, values, folder, nodeOf, run } = await start();
  await edit("UPDATE items SET name = 'ink'");
  await at('a').execute("UPDATE items SET name = name || 's'", [], LONG_DEADLINE);
  await repaired();
  await at('c').execute("INSERT INTO items SELECT 2, name || '!' FROM items", [], LONG_DEADLINE);
  await nodeOf('c').stop();
  expect(readdirSync(folder).filter((name) => !/-(wal|shm|base)$/.test(name))).toEqual(['2.sqlite', 'replaced-1']);
  const kept = connect(join(folder, 'replaced-1/1.sqlite'));
  expect(kept.prepare('SELECT name FROM items').pluck().all()).toEqual(['inks']);
  kept.close();
  await run('c');
  for (const id of IDS) expect(await values(id, 'SELECT name FROM items ORDER BY id')).toEqual(['pens', 'pens!']);
});

test.each([
  ['on disk', false],
  ['in memory', true],
])('the periodic comparison repairs a full-text table %s', async (_, isEncrypted) => {
  const { edit, repaired, values } = await start({ compareInterval: 200, isEncrypted });
  await edit("UPDATE notes SET body = 'red ink'");
  await repaired();
  expect(await values('c', "SELECT body FROM notes('pen')")).toEqual(['blue pen']);
});

test('a replica on which a logged statement fails is repaired', async () => {
  const { at, edit, repaired, values } = await start();
  await edit("INSERT INTO items VALUES (5, 'ink')");
  // If the wrong replica leads, it is the one that answers.
  await at('a')
    .execute("INSERT INTO items VALUES (2, 'ink')", [], LONG_DEADLINE)
    .catch((error: unknown) => expect(error).toMatchObject({ code: 'UNKNOWN_OUTCOME' }));
  await repaired();
  expect(await values('c', 'SELECT id FROM items ORDER BY id')).toEqual([1, 2]);
});

test.each([
  ['a constraint', 'DELETE FROM items', "INSERT INTO items VALUES (3, 'pen')"],
  ['a constraint that keeps earlier rows', 'DELETE FROM items', "INSERT OR FAIL INTO items VALUES (4, 'cap'), (3, 'pen')"],
  ['a missing table', 'CREATE TABLE extra (a)', 'INSERT INTO extra VALUES (1)'],
])('a wrong replica that commits what fails elsewhere on %s is repaired, and stops no other', async (_, damage, sql) => {
  for (const leader of ['a', 'c']) {
    const { at, nodeOf, edit, repaired, values } = await start({ isEncrypted: leader === 'c' });
    const transferred = async (): Promise<string | undefined> => {
      const current = nodeOf(leader).status().groups.sqlite?.leader;
      if (current !== undefined && current !== leader) await nodeOf(current).transferLeadership({ to: leader });
      return current;
    };
    await expect.poll(transferred).toBe(leader);
    await edit(damage);
    const insert = (id: number) => at('c').execute('INSERT INTO items VALUES (?, ?)', [id, `item ${id}`], LONG_DEADLINE);
    const outcomes = await Promise.allSettled([
      insert(10),
      at('c').batch(['CREATE TABLE partial (a)', "INSERT INTO notes VALUES ('lost')", sql], LONG_DEADLINE),
      // It is disputed too, or it misses the batch and finds the repair in progress.
      insert(11).catch((error: unknown) => {
        if (error instanceof UnknownOutcomeError) return undefined;
        expect(error).toMatchObject({ code: 'UNAVAILABLE' });
        return at('a').execute('INSERT INTO items VALUES (11, 11)', [], LONG_DEADLINE);
      }),
    ]);
    const disputed = leader === 'c' ? { status: 'fulfilled' } : { reason: { code: 'UNKNOWN_OUTCOME' } };
    expect(outcomes).toMatchObject([{ status: 'fulfilled' }, disputed, { status: 'fulfilled' }]);
    await repaired();
    for (const id of IDS) {
      expect(await values(id, 'SELECT id FROM items ORDER BY id')).toEqual([1, 10, 11]);
      expect(await values(id, "SELECT body FROM notes UNION ALL SELECT name FROM sqlite_schema WHERE name = 'partial'")).toEqual([
        'blue pen',
      ]);
    }
  }
});

test.each(['a write', 'a read', 'the periodic comparison'])('a corrupt page is repaired when %s finds it', async (finder) => {
  const { at, nodeOf, run, repaired, values, folder } = await start(finder.includes('periodic') ? { compareInterval: 200 } : {});
  const [page] = (await values('c', "SELECT rootpage FROM sqlite_schema WHERE name = 'items'")) as [number];
  await nodeOf('c').stop();
  const file = openSync(join(folder, '1.sqlite'), 'r+');
  writeSync(file, Buffer.alloc(4096, 0xaa), 0, 4096, (page - 1) * 4096);
  closeSync(file);
  await run('c');
  if (finder === 'a write') await at('a').execute('UPDATE items SET name = lower(name)', [], LONG_DEADLINE);
  if (finder === 'a read') {
    await expect(values('c', 'SELECT * FROM items NOT INDEXED')).rejects.toThrow(/malformed/);
    expect(await values('c', 'SELECT * FROM items NOT INDEXED')).toEqual([1, 'pen']);
  }
  await repaired();
  expect(await values('c', 'SELECT * FROM items NOT INDEXED')).toEqual([1, 'pen']);
});

test('every node shows the holder of the write turn', async () => {
  const { at, nodeOf } = await start();
  const turn = () => nodeOf('a').status().groups.sqlite?.writeTurn;
  const tx = await at('b').begin(LONG_DEADLINE);
  await expect.poll(turn).toMatchObject({ holder: 'b', heldMs: expect.toSatisfy((ms: number) => ms > 300) });
  await tx.rollback();
  await expect.poll(turn).toBeUndefined();
});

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

test('a full disk is no damage, with either driver', () => {
  const damageAfter = (error: Error): Error | undefined => {
    const repair = new DatabaseRepair(
      new DirectoryStore('unused'),
      () => undefined,
      () => expect.unreachable(),
      () => {},
    );
    repair.replayFailed(error);
    return repair.damage();
  };
  const sqliteError = (code: string, cause?: Error): Error => Object.assign(new Error(code, { cause }), { code });
  expect(damageAfter(sqliteError('SQLITE_FULL'))).toBeUndefined();
  expect(damageAfter(sqliteError('SQLITE_FULL', sqliteError('ERR_SQLITE_ERROR')))).toBeUndefined();
  expect(damageAfter(new Error('a logged statement failed', { cause: sqliteError('SQLITE_CONSTRAINT_UNIQUE') }))).toBeDefined();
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
