import { colocated, MemoryNetwork, memoryTransport, type Part, type RunningNode, startNode, topology } from '@synod/core';
import { type SqlClient, sqlite, sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { LONG_TRANSACTION, startVirtual } from '../cluster.js';
import { buildDriver } from '../driver.js';

beforeAll(buildDriver);

const bank = sqliteDatabase();
const ACCOUNTS = ['CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER)', 'INSERT INTO accounts VALUES (0, 0), (1, 0), (2, 0)'];
const balances = async (db: Pick<SqlClient, 'execute'>) => (await db.execute('SELECT balance FROM accounts ORDER BY id')).values.flat();

const startIn = async (folder: string, ...parts: readonly Part[]): Promise<RunningNode> => {
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    fileStorage({ directory: folder }),
    ...parts,
  );
  onTestFinished(() => node.stop());
  return node;
};

const first = sqlite({
  schema: ACCOUNTS.join(';'),
  write: { pay: (db) => db.prepare('UPDATE accounts SET balance = balance + 1').run().changes },
  read: {},
});
const named = sqlite({ version: 2, before: first, migrate: 'CREATE INDEX balances ON accounts (balance)', write: first.write, read: {} });

test('a database with named writes moves to statements in place, and then needs no functions', async () => {
  const folder = await directory();
  const old = await startIn(folder, named);
  await expect.poll(() => old.status().groups.sqlite?.version).toBe(2);
  await old.of(named).pay(undefined, LONG_DEADLINE);
  await old.stop();

  const moved = sqliteDatabase({ from: named });
  const both = await startIn(folder, moved);
  const tx = await both.of(moved).begin(LONG_TRANSACTION);
  await tx.execute('UPDATE accounts SET balance = 100');
  await both.of(named).pay(undefined, LONG_DEADLINE);
  await expect(tx.commit()).rejects.toMatchObject({ code: 'SQLITE_BUSY' });
  await both.of(moved).execute('UPDATE accounts SET balance = balance * 10');
  await both.stop();

  const db = (await startIn(folder, bank)).of(bank);
  await db.execute('DELETE FROM accounts WHERE id = 2');
  expect(await balances(db)).toEqual([20, 20]);
});

test('a log of an older format accepts named writes, and statements only after the upgrade', async () => {
  const folder = await directory();
  const withFormat = (format: number) => sqlite({ schema: ACCOUNTS.join(';'), write: first.write, read: {}, settings: { format } });
  const older = withFormat(7);
  const moved = sqliteDatabase({ from: older });
  const node = await startIn(folder, moved);
  expect(await Promise.all([1, 2, 3].map(() => node.of(older).pay(undefined, LONG_DEADLINE)))).toEqual([3, 3, 3]);
  await expect(node.of(moved).execute('DELETE FROM accounts')).rejects.toMatchObject({ code: 'OLD_NODES' });
  await node.stop();

  const newer = sqliteDatabase({ from: withFormat(8) });
  const next = await startIn(folder, newer);
  await next.of(newer.group).upgrade(LONG_DEADLINE);
  await next.of(newer).execute('DELETE FROM accounts WHERE id > 0');
  expect(await balances(next.of(newer))).toEqual([3]);
});

test('an empty database upgrades a log of an older format by itself', async () => {
  const folder = await directory();
  const older = sqliteDatabase({ settings: { format: 7 } });
  const node = await startIn(folder, older);
  await node.of(older).execute('SELECT 1', [], LONG_DEADLINE);
  await node.stop();
  const db = (await startIn(folder, bank)).of(bank);
  await db.batch(ACCOUNTS, LONG_DEADLINE);
  expect(await balances(db)).toEqual([0, 0, 0]);
});

test('a node without the functions stops at a named call, instead of skipping it', async () => {
  const cluster = await startVirtual([first, first, bank], { mayFail: true });
  await cluster.node('a').of(first).pay();
  expect(cluster.run(1000).running).toEqual(['a', 'b']);
  expect(cluster.failures).toMatchObject([{ message: expect.stringContaining('sqliteDatabase({ from })') }]);
});

test('a node without a replica cannot run statements', async () => {
  const roles = topology({ a: ['proposer', 'leader', 'acceptor', 'learner'], b: ['proposer'] });
  const cluster = new VirtualCluster({ topology: roles, parts: [bank] }).startAll();
  await expect(cluster.settle(cluster.node('b').of(bank).execute('SELECT 1'))).rejects.toThrow('node b has none');
});
