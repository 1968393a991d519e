import { sqliteDatabase } from '@synod/sqlite';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Database } from '../../packages/sqlite/dist/database.js';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import { connect, sqliteVersion } from '../../packages/sqlite/dist/load-driver.js';
import { statementMachine } from '../../packages/sqlite/dist/sqlite-machine.js';
import { BARRIER, packTransactions, type SqlLogEntry } from '../../packages/sqlite/dist/statements/entry.js';
import { LocalReplica } from '../../packages/sqlite/dist/statements/local-replica.js';
import { encodeArguments } from '../../packages/sqlite/dist/statements/values.js';
import { directory } from '../support/machine.js';
import { virtualClients } from './cluster.js';

const shop = sqliteDatabase();
const LARGE = 'INSERT INTO items VALUES (zeroblob(1000000))';
const fullError = (): Error => Object.assign(new Error('database or disk is full'), { code: 'SQLITE_FULL' });

const setSpace = (db: Database, isFull: boolean): unknown => db.runner.connection.pragma(`max_page_count = ${isFull ? 50 : 1e6}`);

const start = async () => {
  const { cluster, clients } = await virtualClients(shop, { onDisk: true });
  await clients[0].execute('CREATE TABLE items (body)');
  const databaseOf = async (id: string) => LocalReplica.find(await cluster.node(id).of(shop.group).query(BARRIER))?.database() as Database;
  const count = async (id: string) => (await cluster.node(id).of(shop).execute('SELECT count(*) FROM items')).values[0]?.[0];
  return { cluster, clients, databaseOf, count };
};

test("a statement that lacks space on its caller's node only fails", async () => {
  const { cluster, clients, databaseOf, count } = await start();
  const db = await databaseOf('a');
  setSpace(db, true);
  await clients[0].transaction(async (tx) => {
    await tx.execute('INSERT INTO items VALUES (1)');
    await expect(tx.execute(LARGE)).rejects.toMatchObject({ code: 'SQLITE_FULL' });
    await tx.execute('INSERT INTO items VALUES (2)');
  });
  const { connection } = db.runner;
  const exec = connection.exec.bind(connection);
  connection.exec = (sql) => {
    if (sql.startsWith('VACUUM')) throw fullError();
    return exec(sql);
  };
  expect(await count('a')).toBe(2);
  const { base } = db;
  await expect(clients[0].execute('VACUUM')).rejects.toMatchObject({ code: 'SQLITE_FULL' });
  expect([await count('a'), await count('b'), db.base, cluster.running]).toEqual([2, 2, base, ['a', 'b', 'c']]);
});

test.each(['leader', 'follower'] as const)(
  'a %s that lacks space for a committed statement waits, reports why, and resumes',
  async (role) => {
    const { cluster, databaseOf, count } = await start();
    const full = cluster[role]();
    const other = cluster.running.find((id) => id !== full) as string;
    const [db, writer] = [await databaseOf(full), cluster.node(other).of(shop)];
    const status = () => cluster.node(full).status().groups.sqlite;
    setSpace(db, true);
    for (const sql of ['INSERT INTO items VALUES (1)', LARGE, 'INSERT INTO items VALUES (2)']) await writer.execute(sql);
    await cluster.sleep(5000);
    expect(status()).toMatchObject({ stallReason: expect.stringContaining('disk is full') });
    await expect(cluster.node(full).of(shop).execute('DELETE FROM items')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    expect(await count(other)).toBe(3);
    setSpace(db, false);
    expect(await count(full)).toBe(3);
    expect(status()).not.toMatchObject({ stallReason: expect.anything() });
    await cluster.sleep(2000);
    expect(cluster.log.filter((line) => /this replica|diverged/.test(line))).toEqual([
      expect.stringContaining('waits'),
      expect.stringContaining('resumes'),
    ]);
  },
);

test('after a lack of space in a slot or a commit, a machine has the results and rows of one that had none', async () => {
  const entryOf = (base: number, sql: string): SqlLogEntry => ({
    ...{ writer: 'a 1', seq: base, base, next: 'release', leaseMs: 1000, isolation: null, sqlite: sqliteVersion() },
    ...packTransactions([[0, new Uint8Array(16), false, [[sql, encodeArguments()]]]]),
  });
  const small = 'INSERT INTO items VALUES (random())';
  const slots = [
    [entryOf(1, 'CREATE TABLE items (body)')],
    [entryOf(2, small)],
    [entryOf(3, small), entryOf(4, LARGE)],
    [entryOf(5, small)],
  ];
  const outcomeOf = async (hasFaults: boolean) => {
    const store = new DirectoryStore(await directory());
    const create = vi.spyOn(store, 'create');
    const machine = statementMachine(store, () => {});
    const onDisk = machine.onDisk as NonNullable<typeof machine.onDisk>;
    onTestFinished(() => onDisk.close());
    const apply = (index: number) => slots[index]?.map((entry) => machine.apply(entry, { index, time: 0 }).bytes);
    const results = [apply(0), apply(1)];
    const db = create.mock.results[0]?.value as Database;
    if (hasFaults) {
      setSpace(db, true);
      expect(() => apply(2)).toThrow('full');
      expect([onDisk.stalled(), onDisk.isBusy?.()]).toEqual([expect.stringContaining('full'), true]);
      setSpace(db, false);
    }
    results.push(apply(2));
    if (hasFaults)
      vi.spyOn(db.progress, 'write').mockImplementationOnce(() => {
        throw fullError();
      });
    onDisk.checkpoint();
    expect(onDisk.stalled() !== undefined).toBe(hasFaults);
    results.push(apply(3));
    await onDisk.sync?.();
    db.commit();
    const file = connect(db.path as string, { readonly: true });
    const rows = file.prepare('SELECT rowid, substr(body, 1, 30) FROM items').raw().all();
    file.close();
    return { results, rows, stalled: onDisk.stalled() };
  };
  expect(await outcomeOf(true)).toEqual(await outcomeOf(false));
});
