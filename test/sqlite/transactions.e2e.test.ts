import { join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, type Part, type RunningNode, startNode, topology } from '@synod/core';
import { type SqlClient, sqlite, sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { firstValueFrom } from 'rxjs';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { directory } from '../support/machine.js';
import { clientsOf, LONG_DEADLINE, nodesWith } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const bank = sqliteDatabase();
const ACCOUNTS = ['CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER)', 'INSERT INTO accounts VALUES (0, 0), (1, 0), (2, 0)'];
const balances = async (db: Pick<SqlClient, 'execute'>) => (await db.execute('SELECT balance FROM accounts ORDER BY id')).values.flat();

const startIn = async (place: string, ...parts: readonly Part[]): Promise<RunningNode> => {
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    fileStorage({ directory: place }),
    ...parts,
  );
  onTestFinished(() => node.stop());
  return node;
};

test('concurrent read-modify-write transactions from three nodes lose no update, and each callback runs once', async () => {
  const { clients } = await clientsOf(bank);
  await clients[0].batch(ACCOUNTS, LONG_DEADLINE);
  let calls = 0;
  const increment = (db: SqlClient, i: number) =>
    db.transaction(async (tx) => {
      calls++;
      const [[balance]] = (await tx.execute('SELECT balance FROM accounts WHERE id = 0')).values as [[number]];
      if (i % 10 === 0) await new Promise((resolve) => setTimeout(resolve, 5));
      await tx.execute('UPDATE accounts SET balance = ? WHERE id = 0', [balance + 1]);
      return balance;
    }, LONG_DEADLINE);
  const blind = (db: SqlClient) => db.execute('UPDATE accounts SET balance = balance + 1 WHERE id = 1', [], LONG_DEADLINE);
  const work = clients.flatMap((db) => Array.from({ length: 15 }, (_, i) => Promise.all([increment(db, i), blind(db)])));
  const seen = (await Promise.all(work)).map(([balance]) => balance);
  expect([calls, new Set(seen).size]).toEqual([45, 45]);
  for (const db of clients) expect(await balances(db)).toEqual([45, 45, 0]);
});

test('an open transaction blocks writers and is named, while reads and snapshots proceed', async () => {
  const [a, b] = (await clientsOf(bank)).clients;
  await a.batch(ACCOUNTS, LONG_DEADLINE);
  const snapshot = await b.begin({ ...LONG_DEADLINE, readOnly: true });
  const tx = await a.begin(LONG_DEADLINE);
  await tx.execute('UPDATE accounts SET balance = 1');
  const blocked = b.execute('UPDATE accounts SET balance = balance * 10', [], LONG_DEADLINE);
  await expect.poll(() => a.status()).toEqual({ holder: 'a', waiting: ['b'] });
  expect([await balances(a), await balances(b)]).toEqual([
    [0, 0, 0],
    [0, 0, 0],
  ]);
  await tx.commit();
  await blocked;
  expect([await balances(snapshot), await balances(b)]).toEqual([
    [0, 0, 0],
    [10, 10, 10],
  ]);
  await snapshot.commit();
});

test('when the holder stops, its transaction fails and the others proceed', async () => {
  const { nodes, clients } = await clientsOf(bank);
  const [a, , c] = clients;
  await a.batch(ACCOUNTS, LONG_DEADLINE);
  const tx = await c.begin({ deadline: LONG_DEADLINE.deadline });
  await tx.execute('UPDATE accounts SET balance = 1').catch(() => {});
  await nodes[2].stop();
  await expect(tx.commit()).rejects.toMatchObject({ code: expect.stringMatching(/^(STOPPED|SQLITE_ABORT)$/) });
  await expect(c.execute('DELETE FROM accounts')).rejects.toMatchObject({ code: 'STOPPED' });
  await a.execute('UPDATE accounts SET balance = balance + 5', [], LONG_DEADLINE);
  expect(await balances(a)).toEqual([5, 5, 5]);
});

const first = sqlite({
  schema: ACCOUNTS.join(';'),
  write: { pay: (db) => db.prepare('UPDATE accounts SET balance = balance + 1').run().changes },
  read: {},
});
const named = sqlite({ version: 2, before: first, migrate: 'CREATE INDEX balances ON accounts (balance)', write: first.write, read: {} });

test('a database with named writes moves to statements in place, and then needs no functions', async () => {
  const place = await directory();
  const old = await startIn(place, named);
  await expect.poll(() => old.status().groups.sqlite?.version).toBe(2);
  await old.of(named).pay(undefined, LONG_DEADLINE);
  await old.stop();

  const moved = sqliteDatabase({ from: named });
  const both = await startIn(place, moved);
  const tx = await both.of(moved).begin(LONG_DEADLINE);
  await tx.execute('UPDATE accounts SET balance = 100');
  await both.of(named).pay(undefined, LONG_DEADLINE);
  await expect(tx.commit()).rejects.toMatchObject({ code: 'SQLITE_BUSY' });
  await both.of(moved).execute('UPDATE accounts SET balance = balance * 10');
  await both.stop();

  const db = (await startIn(place, bank)).of(bank);
  await db.execute('DELETE FROM accounts WHERE id = 2');
  expect(await balances(db)).toEqual([20, 20]);
});

test('a node without the functions stops at a named call, instead of skipping it', async () => {
  const { nodes } = await nodesWith(first, first, bank);
  const failure = firstValueFrom((nodes[2] as RunningNode).failure$);
  await nodes[0]?.of(first).pay(undefined, LONG_DEADLINE);
  expect((await failure).message).toContain('sqliteDatabase({ from })');
});

test('a log of an older format takes named writes, and statements only after the upgrade', async () => {
  const place = await directory();
  const withFormat = (format: number) => sqlite({ schema: ACCOUNTS.join(';'), write: first.write, read: {}, settings: { format } });
  const older = withFormat(7);
  const moved = sqliteDatabase({ from: older });
  const node = await startIn(place, moved);
  expect(await Promise.all([1, 2, 3].map(() => node.of(older).pay(undefined, LONG_DEADLINE)))).toEqual([3, 3, 3]);
  await expect(node.of(moved).execute('DELETE FROM accounts')).rejects.toMatchObject({ code: 'OLD_NODES' });
  await node.stop();

  const newer = sqliteDatabase({ from: withFormat(8) });
  const next = await startIn(place, newer);
  await next.of(newer.group).upgrade(LONG_DEADLINE);
  await next.of(newer).execute('DELETE FROM accounts WHERE id > 0');
  expect(await balances(next.of(newer))).toEqual([3]);
});

test('an empty database upgrades a log of an older format by itself', async () => {
  const place = await directory();
  const older = sqliteDatabase({ settings: { format: 7 } });
  const node = await startIn(place, older);
  await node.of(older).execute('SELECT 1', [], LONG_DEADLINE);
  await node.stop();
  const db = (await startIn(place, bank)).of(bank);
  await db.batch(ACCOUNTS, LONG_DEADLINE);
  expect(await balances(db)).toEqual([0, 0, 0]);
});

test('a node without a replica is refused', async () => {
  const network = new MemoryNetwork();
  const place = await directory();
  const cluster = topology({ a: ['proposer', 'leader', 'acceptor', 'learner'], b: ['proposer'] });
  const nodes = await Promise.all(
    ['a', 'b'].map((self) => startNode({ self, cluster }, memoryTransport(network), fileStorage({ directory: join(place, self) }), bank)),
  );
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  await expect(nodes[1]?.of(bank).execute('SELECT 1', [], LONG_DEADLINE)).rejects.toThrow('node b has none');
});
