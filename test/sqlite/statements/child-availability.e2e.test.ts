import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import workerThreads from 'node:worker_threads';
import { logger, MemoryNetwork, memoryStorage, memoryTransport, silentLogger, startNode } from '@synod/core';
import { drizzleClient, type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { directory } from '../../support/machine.js';
import { ALONE, LONG_DEADLINE } from '../../support/single-node.js';
import { smallFileStorage } from '../../support/small-file-storage.js';
import { LONG_TRANSACTION } from '../cluster.js';
import { spawnedProcesses } from './spawned-processes.js';

const shop = sqliteDatabase();
const SERIES = 'WITH n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 3)';

const replace = <T extends object>(owner: T, changes: Partial<T>): (() => void) => {
  const before = Object.fromEntries(Object.keys(changes).map((key) => [key, owner[key as keyof T]]));
  const assign = (values: object): void => {
    Object.assign(owner, values);
    syncBuiltinESMExports();
  };
  assign(changes);
  onTestFinished(() => assign(before));
  return () => assign(before);
};

const refuse = (): never => {
  throw new Error('EAGAIN');
};

/** Each makes the start of a child fail in another way. */
const OBSTACLES: Readonly<Record<string, () => unknown>> = {
  'the runtime is embedded in an executable': () => replace(process, { execPath: '/opt/shop' }),
  'the executable of Node.js was removed': () => replace(process, { execPath: '/removed/node' }),
  'the driver cannot be loaded': () => spawnedProcesses((args) => args.map((arg) => arg.replace('loaded = require("', '$&/removed'))),
  'Synod cannot be loaded': () => spawnedProcesses((args) => args.map((arg) => arg.replace('child-replica.js', 'removed.js'))),
  'a bundle refers to a source file that is missing': () => {
    const { existsSync } = fs;
    replace(fs, { existsSync: (path) => !String(path).endsWith('/child-replica.js') && existsSync(path) });
  },
  'neither a process nor a thread can start': () => {
    spawnedProcesses(refuse);
    replace(workerThreads, { Worker: new Proxy(workerThreads.Worker, { construct: refuse }) });
  },
};

const count = async (target: Pick<SqlClient, 'execute'>, options = {}): Promise<unknown> =>
  (await target.execute('SELECT count(*) FROM t', [], { ...LONG_DEADLINE, ...options })).values[0]?.[0];

describe.each(['on disk', 'in memory'])('%s', (where) => {
  const start = async () => {
    const storage = where === 'on disk' ? smallFileStorage(await directory()) : memoryStorage();
    const warnings: string[] = [];
    const warn = (message: string): void => void (/can (run|start)/.test(message) && warnings.push(message));
    const node = await startNode(ALONE, memoryTransport(new MemoryNetwork()), storage, shop, logger({ ...silentLogger, warn }));
    onTestFinished(() => node.stop());
    const db = node.of(shop);
    await db.execute('CREATE TABLE t (x)', [], LONG_DEADLINE);
    return { db, warnings };
  };

  test('joins, subqueries, migrations and a deadline start no process', async () => {
    const { db } = await start();
    const spawned = spawnedProcesses();
    await drizzleClient<{ migrate(statements: []): Promise<unknown> }>(db).migrate([]);
    await db.batch(['INSERT INTO t VALUES (1), (2)', 'INSERT INTO t SELECT a.x FROM t a, t b WHERE a.x IN (1, 2, 3)'], LONG_DEADLINE);
    const pairs = await db.execute('SELECT sum((SELECT count(*) FROM t b WHERE b.x = a.x)) FROM t a', [], LONG_DEADLINE);
    expect([pairs.values, spawned]).toEqual([[[18]], []]);
  });

  test.each(Object.entries(OBSTACLES))('all statements work, and the node warns once, if %s', async (_, obstruct) => {
    const { db, warnings } = await start();
    obstruct();
    for (const rows of [4, 8]) {
      await db.execute(`${SERIES} INSERT INTO t SELECT x FROM n`, [], LONG_DEADLINE);
      await db.transaction((tx) => tx.execute('INSERT INTO t VALUES (0)'), LONG_TRANSACTION);
      const counts = [count(db, LONG_TRANSACTION), db.transaction(count, { ...LONG_TRANSACTION, readOnly: true })];
      expect(await Promise.all(counts)).toEqual([rows, rows]);
    }
    expect(warnings).toContainEqual(expect.stringContaining('run on the event loop'));
    expect(new Set(warnings).size).toBe(warnings.length);
  });

  test('a timeout stops statements again once a process can start', async () => {
    const { db } = await start();
    const restore = replace(process, { execPath: '/removed/node' });
    await db.execute(`${SERIES.replace('3', '5000')} INSERT INTO t SELECT x FROM n`, [], LONG_DEADLINE);
    restore();
    const now = performance.now.bind(performance);
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 10_000);
    onTestFinished(() => clock.mockRestore());
    const spawned = spawnedProcesses();
    await db.execute('INSERT INTO t VALUES (0)', [], LONG_TRANSACTION);
    expect(spawned).toHaveLength(1);
    const endless = db.execute('INSERT INTO t SELECT count(*) FROM t a, t b, t c', [], { ...LONG_DEADLINE, timeout: 100 });
    await expect(endless).rejects.toMatchObject({ code: 'SQLITE_ABORT' });
  });

  if (where === 'on disk')
    test('without processes and threads, a read-only transaction keeps its snapshot and blocks no writer', async () => {
      const { db } = await start();
      OBSTACLES['neither a process nor a thread can start']?.();
      const snapshot = await db.begin({ ...LONG_DEADLINE, readOnly: true });
      await db.batch(['INSERT INTO t VALUES (1)', 'CREATE TABLE later (x)'], LONG_DEADLINE);
      expect([await count(db), await count(snapshot)]).toEqual([1, 0]);
      await snapshot.commit();
    });

  if (where === 'in memory')
    test('a process that hangs at its start is given up', async () => {
      const { db, warnings } = await start();
      spawnedProcesses(() => ['-e', 'setTimeout(() => {}, 60_000)']);
      expect(await count(db, LONG_TRANSACTION)).toBe(0);
      expect(warnings).toEqual([expect.stringContaining('no reply within')]);
    });
});
