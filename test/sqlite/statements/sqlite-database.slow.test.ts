import { colocated, MemoryNetwork, memoryTransport, type Part, type RunningNode, startNode, topology } from '@synod/core';
import { type SqlClient, sqlite, sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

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

test('a database that was created for named writes accepts statements only after the upgrade of an older log', async () => {
  const folder = await directory();
  const withFormat = (format: number) => sqliteDatabase({ from: sqlite({ schema: ACCOUNTS.join(';'), write: {}, settings: { format } }) });
  const older = withFormat(7);
  const node = await startIn(folder, older);
  await expect(node.of(older).execute('DELETE FROM accounts')).rejects.toMatchObject({ code: 'OLD_NODES' });
  await node.stop();

  const newer = withFormat(8);
  const next = await startIn(folder, newer);
  await next.of(newer.group).upgrade(LONG_DEADLINE);
  await next.of(newer).execute('DELETE FROM accounts WHERE id > 0');
  expect(await balances(next.of(newer))).toEqual([0]);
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

test('a node without a replica cannot run statements', async () => {
  const roles = topology({ a: ['proposer', 'leader', 'acceptor', 'learner'], b: ['proposer'] });
  const cluster = new VirtualCluster({ topology: roles, parts: [bank] }).startAll();
  await expect(cluster.settle(cluster.node('b').of(bank).execute('SELECT 1'))).rejects.toThrow('node b has none');
});
