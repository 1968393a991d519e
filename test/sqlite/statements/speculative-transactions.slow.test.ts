import { sqliteDatabase } from '@synod/sqlite';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Connection, Statement } from '../../../packages/sqlite/dist/driver-types.js';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { startVirtual, virtualClients } from '../cluster.js';
import { buildDriver } from '../driver.js';

beforeAll(buildDriver);

const shop = sqliteDatabase();

const driverPrototypes = () => {
  const db = connect(':memory:');
  const prototypes = {
    connection: Object.getPrototypeOf(db) as Connection,
    statement: Object.getPrototypeOf(db.prepare('SELECT 1')) as Statement,
  };
  db.close();
  onTestFinished(() => void vi.restoreAllMocks());
  return prototypes;
};

test.each([
  ['on disk', true, 1],
  ['in memory', false, 2],
])('%s, statements do not run again because of errors, savepoints, reads, renewals or other writers', async (_, onDisk, maxRuns) => {
  const { cluster, clients } = await virtualClients(shop, { onDisk });
  const [a, b] = clients;
  await a.execute('CREATE TABLE users (email TEXT PRIMARY KEY)');
  // Let the first checkpoint pass, which must commit.
  await cluster.sleep(1000);
  const run = vi.spyOn(driverPrototypes().statement, 'run');
  const tx = await a.begin({ timeout: 60_000 });
  const waiting = b.execute("INSERT INTO users VALUES ('b')", [], { deadline: 60_000 });
  const inserts = 200;
  for (let i = 0; i < inserts; i++) {
    await tx.execute('SAVEPOINT one');
    await tx.execute('INSERT INTO users VALUES (?)', [`${i % 5 === 4 ? i - 1 : i}@example.org`]).catch(() => {});
    if (i % 5 === 0) await tx.execute('ROLLBACK TO one');
    await tx.execute('RELEASE one');
    expect((await a.execute('SELECT count(*) FROM users')).values).toEqual([[0]]);
    await cluster.sleep(10);
  }
  const runs = run.mock.calls.filter(([value]) => String(value).endsWith('@example.org')).length;
  expect(runs).toBeGreaterThanOrEqual(inserts);
  expect(runs).toBeLessThanOrEqual(maxRuns * inserts);
  await tx.commit();
  await waiting;
  for (const db of clients) expect((await db.execute('SELECT count(*) FROM users')).values).toEqual([[(3 * inserts) / 5 + 1]]);
});

test('savepoints survive when the transaction must be replayed', async () => {
  const { cluster, clients } = await virtualClients(shop);
  const [a, b] = clients;
  await a.execute('CREATE TABLE t (x)');
  const tx = await a.begin();
  for (const sql of ['SAVEPOINT zero', 'INSERT INTO t VALUES (1)', 'SAVEPOINT one', 'INSERT INTO t VALUES (2)', 'SAVEPOINT two'])
    await tx.execute(sql);
  for await (const _ of cluster.node('a').backup());
  for (const sql of ['INSERT INTO t VALUES (3)', 'ROLLBACK TO two', 'INSERT INTO t VALUES (4)', 'ROLLBACK TO one']) await tx.execute(sql);
  expect((await tx.execute('SELECT * FROM t')).values).toEqual([[1]]);
  await tx.commit();
  expect((await b.execute('SELECT * FROM t')).values).toEqual([[1]]);
});

test('the number of statements that a schema change prepares does not grow with the schema', async () => {
  const db = (await startVirtual([shop])).node('a').of(shop);
  const prepare = vi.spyOn(driverPrototypes().connection, 'prepare');
  const preparedFor = async (first: number): Promise<number> => {
    prepare.mockClear();
    for (let i = first; i < first + 10; i++)
      await db.batch([`CREATE TABLE t${i} (id INTEGER PRIMARY KEY, updated_at)`, `CREATE INDEX i${i} ON t${i} (updated_at)`]);
    return prepare.mock.calls.length;
  };
  const [, second, , fourth] = [await preparedFor(0), await preparedFor(10), await preparedFor(20), await preparedFor(30)];
  expect(fourth).toBe(second);
});
