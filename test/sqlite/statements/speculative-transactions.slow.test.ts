import { cpSync } from 'node:fs';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Database } from '../../../packages/sqlite/dist/database.js';
import { DirectoryStore } from '../../../packages/sqlite/dist/directory-store.js';
import type { Connection, Statement } from '../../../packages/sqlite/dist/driver-types.js';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { MemoryDatabaseStore } from '../../../packages/sqlite/dist/memory-database-store.js';
import { applyEntry } from '../../../packages/sqlite/dist/statements/apply-entry.js';
import { directory } from '../../support/machine.js';
import { startVirtual, virtualClients } from '../cluster.js';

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
])(
  '%s, statements do not run again because of errors, savepoints, reads, checkpoints, backups, renewals or other writers',
  async (_, onDisk, maxRuns) => {
    const { cluster, clients } = await virtualClients(sqliteDatabase({ settings: { snapshot: { slots: 4 } } }), { onDisk });
    const [a, b] = clients;
    await a.execute('CREATE TABLE users (email TEXT PRIMARY KEY)');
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
      if (i % 20 === 0) for await (const _ of cluster.node('a').backup());
      await cluster.sleep(10);
    }
    const runs = run.mock.calls.filter(([value]) => String(value).endsWith('@example.org')).length;
    expect(runs).toBeGreaterThanOrEqual(inserts);
    expect(runs).toBeLessThanOrEqual(maxRuns * inserts);
    await tx.commit();
    await waiting;
    for (const db of clients) expect((await db.execute('SELECT count(*) FROM users')).values).toEqual([[(3 * inserts) / 5 + 1]]);
  },
);

/** Applies an entry that only renews the lease. */
const renew = (db: Database, slot: number): void => {
  const entry = {
    writer: 'a 1',
    seq: slot,
    base: null,
    next: 'keep',
    leaseMs: 1000,
    isolation: null,
    texts: [],
    transactions: [],
  } as const;
  db.beforeCommand(slot);
  db.useFormat8();
  applyEntry(db, entry, { index: slot, time: slot }, () => {});
};

test('after a crash, a checkpoint taken during a transaction restores the position and the write turn', async () => {
  const [original, crashed] = [await directory(), await directory()];
  const store = new DirectoryStore(original);
  const db = store.create((at) => new Database(at));
  onTestFinished(() => db.close());
  renew(db, 0);
  db.beginDraft(store, false);
  renew(db, 1);
  const checkpoint = store.onDisk.checkpoint(db);
  await store.onDisk.sync();
  expect(db.runner.drafts.isOpenFor(store)).toBe(true);
  cpSync(original, crashed, { recursive: true });
  const receiver = new DirectoryStore(crashed).receiveSnapshot();
  receiver.add(checkpoint);
  const recovered = receiver.open((at) => new Database(at));
  onTestFinished(() => recovered.close());
  expect([recovered.progress.committedNext, recovered.progress.position, recovered.turn]).toEqual([2, 2, db.turn]);
});

test.each([true, false])('a snapshot during a transaction is complete, and lacks its rows (on disk: %s)', async (onDisk) => {
  const store = onDisk ? new DirectoryStore(await directory()) : new MemoryDatabaseStore();
  const db = store.create((at) => new Database(at));
  onTestFinished(() => db.close());
  renew(db, 0);
  for (const slot of [1, 2]) {
    db.beginDraft(store, false);
    db.runner.connection.exec('CREATE TABLE uncommitted (x)');
    renew(db, slot);
    const receiver = new MemoryDatabaseStore().receiveSnapshot();
    for (const chunk of store.pagesOf(db)) receiver.add(chunk);
    expect(db.runner.drafts.isOpenFor(store)).toBe(onDisk || slot > 1);
    const copy = receiver.open((at) => new Database(at));
    onTestFinished(() => copy.close());
    expect([copy.progress.next, copy.progress.isAhead, copy.turn]).toEqual([slot + 1, false, db.turn]);
    expect(copy.runner.schema.map(({ name }) => name)).not.toContain('uncommitted');
    expect(copy.runner.connection.pragma('integrity_check', { simple: true })).toBe('ok');
  }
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
