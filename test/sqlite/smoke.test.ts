import { sqliteDatabase } from '@synod/sqlite';
import { expect, test } from 'vitest';
import { clientsOf, LONG_TRANSACTION, startOnDisk } from './cluster.js';

const shop = sqliteDatabase();

test('three nodes replicate rows and enforce their keys', async () => {
  const [a, b, c] = clientsOf(shop, await startOnDisk(shop));
  await a.batch(['CREATE TABLE seats (seat PRIMARY KEY, who)', "INSERT INTO seats VALUES ('12A', 'ada')"], LONG_TRANSACTION);
  const duplicate = b.execute("INSERT INTO seats VALUES ('12A', 'ben')", [], LONG_TRANSACTION);
  await expect(duplicate).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_PRIMARYKEY' });
  expect((await c.execute('SELECT * FROM seats', [], LONG_TRANSACTION)).rows).toEqual([{ seat: '12A', who: 'ada' }]);
});
