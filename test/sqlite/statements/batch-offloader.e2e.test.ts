import { setTimeout as sleep } from 'node:timers/promises';
import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Database } from '../../../packages/sqlite/dist/database.js';
import { DatabaseCopier } from '../../../packages/sqlite/dist/database-copier.js';
import { SqlProcess } from '../../../packages/sqlite/dist/statements/sql-process.js';
import { StatementExecutor } from '../../../packages/sqlite/dist/statements/statement-executor.js';
import { directory } from '../../support/machine.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { smallFileStorage } from '../../support/small-file-storage.js';
import { LONG_TRANSACTION } from '../cluster.js';
import { spawnedProcesses } from './spawned-processes.js';

const shop = sqliteDatabase();
const SERIES = 'WITH n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 5000)';
const FILL = `${SERIES} INSERT INTO t SELECT x FROM n`;
/** A read that would take hours. */
const ENDLESS = 'SELECT count(*) FROM t a, t b, t c WHERE a.x + b.x > c.x';
/** A join that ends quickly. */
const FEW_PAIRS = 'INSERT INTO log SELECT a.x FROM t a CROSS JOIN t b WHERE a.x = ? AND +b.x = a.x RETURNING x';
const SHORT = { ...LONG_DEADLINE, timeout: 300 };
const ABORTED = { code: 'SQLITE_ABORT' };

describe.each(['on disk', 'in memory'])('%s', (where) => {
  const start = async () => {
    spawnedProcesses();
    const storage = where === 'on disk' ? smallFileStorage(await directory()) : memoryStorage();
    const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, shop);
    onTestFinished(() => node.stop());
    onTestFinished(() => void vi.restoreAllMocks());
    const db = node.of(shop);
    await db.batch(['CREATE TABLE t (x)', 'CREATE TABLE log (x)'], LONG_TRANSACTION);
    const logged = async () => (await db.execute('SELECT x FROM log', [], LONG_DEADLINE)).values.flat();
    return { node, db, logged };
  };

  test('endless statements end at their timeout, and the writes before and after them commit', async () => {
    const { db, logged } = await start();
    await db.batch([FILL, `CREATE TRIGGER joins AFTER DELETE ON t BEGIN ${ENDLESS}; END`], LONG_TRANSACTION);
    const slowingRecursion = "WITH n(path) AS (SELECT '' UNION ALL SELECT path || '/directory' FROM n) SELECT count(*) FROM n";
    await Promise.all([
      db.execute('INSERT INTO log VALUES (1)', [], LONG_TRANSACTION),
      expect(db.execute('DELETE FROM t WHERE x = 1', [], SHORT)).rejects.toMatchObject(ABORTED),
      expect(db.batch(['INSERT INTO log VALUES (0)', slowingRecursion], SHORT)).rejects.toMatchObject(ABORTED),
      db.execute('INSERT INTO log VALUES (2)', [], LONG_TRANSACTION),
    ]);
    await expect(db.execute(ENDLESS, [], SHORT)).rejects.toMatchObject(ABORTED);
    expect((await logged()).sort()).toEqual([1, 2]);
  });

  test('an endless statement does not delay the earlier transactions of its batch or reads, and a rollback ends it', async () => {
    const { db, logged } = await start();
    await db.execute(FILL, [], LONG_TRANSACTION);
    const earlier = db.execute(FEW_PAIRS, [1], LONG_TRANSACTION);
    const tx = await db.begin(LONG_TRANSACTION);
    // The text has ended several times before, and only its argument makes it endless.
    const sql = 'INSERT INTO log SELECT count(*) FROM t a CROSS JOIN t b CROSS JOIN t c WHERE a.x < ? AND a.x + b.x > c.x';
    const finished = Promise.all(Array.from({ length: 10 }, () => tx.execute(sql, [0])));
    const ended = expect(tx.execute(sql, [5000])).rejects.toMatchObject({ code: 'SQLITE_MISUSE' });
    await Promise.all([earlier, finished]);
    expect(await logged()).toEqual([1]);
    await tx.rollback();
    await ended;
    await db.execute('INSERT INTO log VALUES (2)', [], LONG_TRANSACTION);
    expect(await logged()).toEqual([1, 2]);
  });

  test('concurrent transactions take effect once, with the values that they returned, and see each other', async () => {
    const { db, logged } = await start();
    await db.execute('INSERT INTO t VALUES (1)', [], LONG_TRANSACTION);
    const append = (i: number) =>
      db.transaction(async (tx) => {
        const { values } = await tx.execute('INSERT INTO log VALUES (hex(randomblob(8)) || datetime()) RETURNING x');
        const count = await tx.execute(`SELECT count(*) FROM log${i % 3 === 0 ? '' : ', t'}`);
        if (i % 4 === 0) throw new Error('rolled back');
        return [count.values[0]?.[0], values[0]?.[0]];
      }, LONG_TRANSACTION);
    const outcomes = await Promise.all(Array.from({ length: 40 }, (_, i) => append(i).catch(({ message }) => message)));
    const committed = outcomes.filter((outcome) => outcome !== 'rolled back');
    expect(committed).toHaveLength(30);
    expect(committed).toEqual((await logged()).map((x, i) => [i + 1, x]));
  });

  test('executions are linear in the statements, and the database is not copied for each', async () => {
    const { db, logged } = await start();
    await db.execute(FILL, [], LONG_TRANSACTION);
    const pairs = async () => (await db.execute('SELECT count(*) FROM log a, log b', [], LONG_TRANSACTION)).values[0]?.[0];
    const calls = vi.spyOn(SqlProcess.prototype, 'notifyReplica');
    const replays = vi.spyOn(StatementExecutor.prototype, 'replayStatement');
    const copies = vi.spyOn(DatabaseCopier.prototype, 'serialize');
    const writes = 50;
    await db.transaction(async (tx) => {
      for (let x = 1; x <= writes; x++) await tx.execute(`${FEW_PAIRS} -- ${x}`, [x]);
    }, LONG_TRANSACTION);
    expect(await pairs()).toBe(writes ** 2);
    expect(calls.mock.calls.filter(([method]) => method === 'beginBatch')).toHaveLength(1);
    expect(replays).toHaveBeenCalledTimes(writes);
    await db.execute('DELETE FROM log WHERE x > 2', [], LONG_TRANSACTION);
    expect([await pairs(), await logged()]).toEqual([4, [1, 2]]);
    expect(copies).not.toHaveBeenCalled();
    await db.execute('VACUUM', [], LONG_TRANSACTION);
    await db.execute('INSERT INTO log VALUES (3)', [], LONG_TRANSACTION);
    expect(await pairs()).toBe(9);
  });

  test('a recursive read outlasts its deadline, which limits only the wait for the cluster', async () => {
    const { db } = await start();
    const { request } = SqlProcess.prototype;
    const deadline = 200;
    vi.spyOn(SqlProcess.prototype, 'request').mockImplementation(async function (this: SqlProcess, ...task) {
      await sleep(2 * deadline);
      return request.apply(this, task);
    });
    expect((await db.execute(`${SERIES} SELECT max(x) FROM n`, [], { deadline, consistency: 'local' })).values).toEqual([[5000]]);
  });

  test('a deferred foreign key is checked in the child process', async () => {
    const { db } = await start();
    await db.execute('CREATE TABLE nodes (id PRIMARY KEY, parent REFERENCES nodes DEFERRABLE INITIALLY DEFERRED)', [], LONG_TRANSACTION);
    const insert = (id: number, parent: number) =>
      db.batch([`INSERT INTO nodes VALUES (${id}, ${parent})`], LONG_TRANSACTION).then(
        () => 'committed',
        ({ code }) => code,
      );
    expect(await Promise.all([insert(1, 1), insert(2, 9), insert(2, 1)])).toEqual([
      'committed',
      'SQLITE_CONSTRAINT_FOREIGNKEY',
      'committed',
    ]);
  });

  if (where === 'in memory')
    test('stopping the node ends an endless read', async () => {
      const { node, db } = await start();
      await db.execute(FILL, [], LONG_TRANSACTION);
      const calls = vi.spyOn(SqlProcess.prototype, 'callReplica');
      const stopped = expect(db.execute(ENDLESS, [], LONG_TRANSACTION)).rejects.toMatchObject({ code: 'STOPPED' });
      await vi.waitUntil(() => calls.mock.calls.length > 0, LONG_DEADLINE.deadline);
      await node.stop();
      await stopped;
    });

  if (where === 'on disk')
    test('without a timeout, an endless recursive write yields the write turn after two thirds of its deadline', async () => {
      const { db, logged } = await start();
      await db.execute(FILL, [], LONG_TRANSACTION);
      const startedAt = Date.now();
      await Promise.all([
        expect(db.execute(`${SERIES} INSERT INTO log ${ENDLESS} AND c.x IN n`, [], { deadline: 12_000 })).rejects.toThrow(' 5000 ms'),
        db.execute('INSERT INTO log VALUES (1)', [], LONG_TRANSACTION),
      ]);
      expect(Date.now() - startedAt).toBeGreaterThanOrEqual(8000);
      expect(await logged()).toEqual([1]);
    });

  if (where === 'on disk')
    test('the node renews the write turn while a child process is late to release its batch', async () => {
      const { db, logged } = await start();
      await db.execute('INSERT INTO t VALUES (1)', [], LONG_TRANSACTION);
      const applied = vi.spyOn(Database.prototype, 'applyEntry');
      const { request } = SqlProcess.prototype;
      const requests = vi.spyOn(SqlProcess.prototype, 'request');
      const renewed = new Promise((resolve) =>
        requests.mockImplementation(async function (this: SqlProcess, ...task) {
          if (task[1] === 'rollBackBatch') {
            applied.mockClear();
            const renewals = vi.waitUntil(() => applied.mock.calls.length >= 2, LONG_DEADLINE.deadline);
            resolve(renewals);
            await renewals;
          }
          return request.apply(this, task);
        }),
      );
      await Promise.all([db.execute(FEW_PAIRS, [1], LONG_TRANSACTION), renewed]);
      expect(await logged()).toEqual([1]);
    });
});
