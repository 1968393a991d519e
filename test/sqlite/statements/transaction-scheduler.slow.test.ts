import { StoppedError, type UnknownOutcomeError } from '@synod/core';
import { type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { clientsOf, LONG_TRANSACTION, startOnDisk, virtualClients } from '../cluster.js';

const bank = sqliteDatabase();
const ACCOUNTS = ['CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER)', 'INSERT INTO accounts VALUES (0, 0), (1, 0), (2, 0)'];
const balances = async (db: Pick<SqlClient, 'execute'>) => (await db.execute('SELECT balance FROM accounts ORDER BY id')).values.flat();

test('concurrent read-modify-write transactions from three nodes lose no update, and each callback runs once', async () => {
  const { cluster, clients } = await virtualClients(bank, { onDisk: true });
  await clients[0].batch(ACCOUNTS);
  let calls = 0;
  const increment = (db: SqlClient, i: number) =>
    db.transaction(async (tx) => {
      calls++;
      const [[balance]] = (await tx.execute('SELECT balance FROM accounts WHERE id = 0')).values as [[number]];
      if (i % 10 === 0) await cluster.sleep(5);
      await tx.execute('UPDATE accounts SET balance = ? WHERE id = 0', [balance + 1]);
      return balance;
    });
  const blind = (db: SqlClient) => db.execute('UPDATE accounts SET balance = balance + 1 WHERE id = 1');
  const work = clients.flatMap((db) => Array.from({ length: 15 }, (_, i) => Promise.all([increment(db, i), blind(db)])));
  const seen = (await Promise.all(work)).map(([balance]) => balance);
  expect([calls, new Set(seen).size]).toEqual([45, 45]);
  for (const db of clients) expect(await balances(db)).toEqual([45, 45, 0]);
});

test('when the holder of the write turn stops, its transaction fails and the others proceed', async () => {
  const { cluster, clients } = await virtualClients(bank);
  const [a, , c] = clients;
  await a.batch(ACCOUNTS);
  const tx = await c.begin();
  await tx.execute('UPDATE accounts SET balance = 1');
  cluster.stopGracefully('c');
  await expect(tx.commit()).rejects.toBeInstanceOf(StoppedError);
  await expect(c.execute('DELETE FROM accounts')).rejects.toBeInstanceOf(StoppedError);
  await a.execute('UPDATE accounts SET balance = balance + 5');
  expect(await balances(a)).toEqual([5, 5, 5]);
});

test('each write of a batch has its own deadline, and the outcome of an expired one can be retrieved', async () => {
  const { cluster } = await virtualClients(bank);
  const leader = cluster.leader();
  const db = cluster.node(leader).of(bank);
  await db.batch(ACCOUNTS);
  await cluster.sleep(500);
  for (const id of cluster.running) if (id !== leader) cluster.pause(id, 2000);
  const pay = (id: number, deadline: number) => db.execute('UPDATE accounts SET balance = balance + 1 WHERE id = ?', [id], { deadline });
  const [hasty, patient] = [pay(0, 200).catch((error: unknown) => error), pay(1, 60_000)];
  const expired = (await Promise.race([hasty, cluster.sleep(300)])) as UnknownOutcomeError;
  expect(expired).toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  await expect(expired.retry({ deadline: 100 })).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  await patient;
  // The log may have refused the batch after a change of leader. Then only the patient write has run again.
  const paid = await expired.retry().then(
    () => 1,
    () => 0,
  );
  expect(await balances(db)).toEqual([paid, 1, 0]);
});

test('every node reports the holder of the write turn', async () => {
  const { cluster, clients } = await virtualClients(bank);
  const turns = () => cluster.running.map((id) => cluster.node(id).status().groups.sqlite?.writeTurn);
  const tx = await clients[1].begin();
  await cluster.sleep(2000);
  // Followers apply the grant a few ms after the leader.
  expect(turns()).toMatchObject(Array(3).fill({ holder: 'b', heldMs: expect.closeTo(2000, -2) }));
  await tx.rollback();
  await cluster.sleep(1000);
  expect(turns()).toEqual([undefined, undefined, undefined]);
});

test('an open transaction blocks writers and appears in status(), while reads and snapshots proceed', async () => {
  const [a, b] = clientsOf(bank, await startOnDisk(bank));
  await a.batch(ACCOUNTS, LONG_DEADLINE);
  const snapshot = await b.begin({ ...LONG_TRANSACTION, readOnly: true });
  const tx = await a.begin(LONG_TRANSACTION);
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
