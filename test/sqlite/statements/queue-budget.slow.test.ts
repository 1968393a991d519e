import { MEMORY } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { virtualClients } from '../cluster.js';

const codesOf = (calls: readonly Promise<unknown>[]): Promise<string[]> =>
  Promise.all(calls.map((call) => call.then(() => 'done').catch(({ code }) => code)));

test('pending writes and pending reads are each limited to queue.bytes, and free their share when they end', async () => {
  const [db] = (await virtualClients(sqliteDatabase({ settings: { queue: { bytes: 2_000_000 } } }))).clients;
  await db.execute('CREATE TABLE files (content)');
  const burst = (sql: string) => Array.from({ length: 6 }, () => db.execute(sql, [new Uint8Array(450_000)]));
  const expected = ['done', 'done', 'done', 'done', 'OVERLOADED', 'OVERLOADED'];
  for (const round of [1, 2]) {
    expect(await codesOf([...burst('INSERT INTO files VALUES (?)'), ...burst('SELECT length(?)')])).toEqual([...expected, ...expected]);
    expect((await db.execute('SELECT count(*) FROM files')).values).toEqual([[4 * round]]);
  }
});

test('while memory is full, one transaction may wait, and read-only ones are not limited', async () => {
  const shop = sqliteDatabase();
  let isFull = false;
  const memory = () => new ContainerModule(({ bind }) => void bind(MEMORY).toConstantValue({ isShort: () => isFull }));
  const cluster = new VirtualCluster({ parts: () => [shop, memory()] }).startAll().autoAdvance();
  const db = cluster.node('a').of(shop);
  await db.execute('CREATE TABLE files (content)');
  isFull = true;
  const remove = () => db.transaction((tx) => tx.execute('DELETE FROM files'));
  const read = () => db.transaction((tx) => tx.execute('SELECT * FROM files'), { readOnly: true });
  expect(await codesOf([remove(), remove(), read(), read()])).toEqual(['done', 'OVERLOADED', 'done', 'done']);
});
