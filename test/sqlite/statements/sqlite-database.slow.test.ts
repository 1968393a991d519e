import { colocated, MemoryNetwork, memoryTransport, type Part, type RunningNode, startNode, topology } from '@synod/core';
import { type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const bank = sqliteDatabase();
const _ACCOUNTS = ['CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER)', 'INSERT INTO accounts VALUES (0, 0), (1, 0), (2, 0)'];
const _balances = async (db: Pick<SqlClient, 'execute'>) => (await db.execute('SELECT balance FROM accounts ORDER BY id')).values.flat();

const _startIn = async (folder: string, ...parts: readonly Part[]): Promise<RunningNode> => {
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    fileStorage({ directory: folder }),
    ...parts,
  );
  onTestFinished(() => node.stop());
  return node;
};

test('a node without a replica cannot run statements', async () => {
  const roles = topology({ a: ['proposer', 'leader', 'acceptor', 'learner'], b: ['proposer'] });
  const cluster = new VirtualCluster({ topology: roles, parts: [bank] }).startAll();
  await expect(cluster.settle(cluster.node('b').of(bank).execute('SELECT 1'))).rejects.toThrow('node b has none');
});
