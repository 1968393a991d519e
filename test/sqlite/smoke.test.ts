import { colocated, logger, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { expect, test } from 'vitest';
import { sqliteVersion } from '../../packages/sqlite/dist/load-driver.js';
import { directory } from '../support/machine.js';
import { clientsOf, LONG_TRANSACTION, startOnDisk } from './cluster.js';

const shop = sqliteDatabase();

/** An older Node has no driver until the long tests have compiled `better-sqlite3`. */
const hasDriver = (): boolean => {
  try {
    return sqliteVersion() !== '';
  } catch {
    return false;
  }
};

if (hasDriver())
  test('three nodes replicate rows and enforce their keys', async () => {
    const [a, b, c] = clientsOf(shop, await startOnDisk(shop));
    await a.batch(['CREATE TABLE seats (seat PRIMARY KEY, who)', "INSERT INTO seats VALUES ('12A', 'ada')"], LONG_TRANSACTION);
    const duplicate = b.execute("INSERT INTO seats VALUES ('12A', 'ben')", [], LONG_TRANSACTION);
    await expect(duplicate).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_PRIMARYKEY' });
    expect((await c.execute('SELECT * FROM seats', [], LONG_TRANSACTION)).rows).toEqual([{ seat: '12A', who: 'ada' }]);
  });
else
  test('a node without a driver names the package to install', async () => {
    const [storage, ignore] = [fileStorage({ directory: await directory() }), () => {}];
    const silent = logger({ debug: ignore, info: ignore, warn: ignore, error: ignore });
    const started = startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, silent, shop);
    await expect(started).rejects.toMatchObject({
      code: 'MISSING_PACKAGE',
      message: expect.stringContaining('npm install better-sqlite3'),
    });
  });
