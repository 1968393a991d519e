import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { colocated, logger, MemoryNetwork, memoryTransport, silentLogger, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';

const [ID, MAX_SAFE] = [1234567890123456789n, 2n ** 53n - 1n];
const SELECT = `SELECT id, -id, ${MAX_SAFE}, ${MAX_SAFE + 1n}, -${MAX_SAFE + 1n}, 1.5 FROM users WHERE id > 1`;
const ROW = `${ID}n -${ID}n ${MAX_SAFE} ${MAX_SAFE + 1n}n -${MAX_SAFE + 1n}n 1.5`;

/** The expected result of `readLargeIntegers`. */
export const LARGE_INTEGERS = [`1 ${ID}n ${ID + 1n}n`, `${ID + 2n}n`, ROW, ROW, ROW, ROW, ROW];

const textOf = (values: readonly unknown[]): string => values.map((value) => `${value}${typeof value === 'bigint' ? 'n' : ''}`).join(' ');

/** Writes and reads 64-bit integers in each way in which a statement can run, and returns the results as text. */
export const readLargeIntegers = async (): Promise<readonly string[]> => {
  const [directory, shop] = [mkdtempSync(join(tmpdir(), 'synod-integers-')), sqliteDatabase()];
  const parts = [memoryTransport(new MemoryNetwork()), fileStorage({ directory }), logger(silentLogger), shop];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
  const [db, here, inChild] = [node.of(shop), { deadline: 120_000 }, { deadline: 120_000, timeout: 120_000 }];
  try {
    await db.execute('CREATE TABLE users (id INTEGER PRIMARY KEY)', [], here);
    const inserted = [
      await db.execute('INSERT INTO users VALUES (1)', [], here),
      await db.execute('INSERT INTO users VALUES (?)', [ID], here),
      await db.execute('INSERT INTO users VALUES (NULL)', [], inChild),
    ];
    const read = [
      await db.execute('INSERT INTO users VALUES (NULL) RETURNING id', [], here),
      await db.execute(SELECT, [], here),
      await db.execute(SELECT, [], inChild),
      await db.transaction((tx) => tx.execute(SELECT), here),
      await db.transaction((tx) => tx.execute(SELECT), inChild),
      await db.transaction((tx) => tx.execute(SELECT), { ...inChild, readOnly: true }),
    ];
    return [inserted.map(({ lastInsertRowid }) => lastInsertRowid), ...read.map(({ values }) => values[0] ?? [])].map(textOf);
  } finally {
    await node.stop();
    rmSync(directory, { recursive: true, force: true });
  }
};
