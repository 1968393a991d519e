import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { nodeSqlite } from '../../packages/sqlite/dist/node-sqlite.js';
import { clientsOf, LONG_TRANSACTION, startOnDisk } from './cluster.js';

// An older Node needs `better-sqlite3`, which the long tests compile.
test.runIf(nodeSqlite() !== undefined)('three nodes replicate rows and enforce their keys', async () => {
  const shop = sqliteDatabase();
  const [a, b, c] = clientsOf(shop, await startOnDisk(shop));
  await a.batch(['CREATE TABLE seats (seat PRIMARY KEY, who)', "INSERT INTO seats VALUES ('12A', 'ada')"], LONG_TRANSACTION);
  const duplicate = b.execute("INSERT INTO seats VALUES ('12A', 'ben')", [], LONG_TRANSACTION);
  await expect(duplicate).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_PRIMARYKEY' });
  expect((await c.execute('SELECT * FROM seats', [], LONG_TRANSACTION)).rows).toEqual([{ seat: '12A', who: 'ada' }]);
});
