import { colocated, MemoryNetwork, memoryStorage, memoryTransport, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { LONG_TRANSACTION } from '../cluster.js';
import { buildDriver } from '../driver.js';

beforeAll(buildDriver);

const shop = sqliteDatabase();
const FILL = 'WITH n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 5000) INSERT INTO t SELECT x FROM n';
/** A read that would take hours. */
const ENDLESS = 'SELECT count(*) FROM t a, t b, t c WHERE a.x + b.x > c.x';
/** A write that needs a dry run, and ends quickly. */
const FEW_PAIRS = 'INSERT INTO log SELECT a.x FROM t a CROSS JOIN t b WHERE a.x = ? AND +b.x = a.x RETURNING x';
const SHORT = { ...LONG_DEADLINE, timeout: 300 };
const ABORTED = { code: 'SQLITE_ABORT' };

describe.each(['on disk', 'in memory'])('%s', (where) => {
  const start = async () => {
    const storage = where === 'on disk' ? fileStorage({ directory: await directory() }) : memoryStorage();
    const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, shop);
    onTestFinished(() => node.stop());
    const db = node.of(shop);
    await db.batch(['CREATE TABLE t (x)', 'CREATE TABLE log (x)'], LONG_TRANSACTION);
    const logged = async () => (await db.execute('SELECT x FROM log', [], LONG_DEADLINE)).values.flat();
    return { node, db, logged };
  };

  test('an endless join in a transaction ends at the timeout, and the node carries on', async () => {
    const { db, logged } = await start();
    // The dry run must see the rows of its own transaction.
    await expect(db.batch([FILL, `INSERT INTO log ${ENDLESS}`], SHORT)).rejects.toMatchObject(ABORTED);
    await db.batch([FILL, `CREATE TRIGGER joins AFTER DELETE ON t BEGIN ${ENDLESS}; END`], LONG_TRANSACTION);
    await Promise.all([
      expect(db.execute('DELETE FROM t WHERE x = 1', [], SHORT)).rejects.toMatchObject(ABORTED),
      expect(db.batch(['INSERT INTO log VALUES (0)', ENDLESS], SHORT)).rejects.toMatchObject(ABORTED),
      db.execute('INSERT INTO log VALUES (1)', [], LONG_TRANSACTION),
    ]);
    expect(await logged()).toEqual([1]);
  });

  test('reads continue during a dry run, and a rollback ends it', async () => {
    const { db, logged } = await start();
    await db.execute(FILL, [], LONG_TRANSACTION);
    const tx = await db.begin(LONG_TRANSACTION);
    await tx.execute('INSERT INTO log VALUES (0)');
    const ended = expect(tx.execute(`INSERT INTO log ${ENDLESS}`)).rejects.toMatchObject({ code: 'SQLITE_MISUSE' });
    expect(await logged()).toEqual([]);
    await tx.rollback();
    await ended;
    await db.execute('INSERT INTO log VALUES (1)', [], LONG_TRANSACTION);
    expect(await logged()).toEqual([1]);
  });

  test('statements that pass their dry run take effect once, in order, and keep their savepoints', async () => {
    const { db, logged } = await start();
    await db.execute(FILL, [], LONG_TRANSACTION);
    await Promise.all([1, 2, 3].map((x) => db.execute(x === 2 ? FEW_PAIRS : 'INSERT INTO log VALUES (?)', [x], LONG_TRANSACTION)));
    expect((await logged()).sort()).toEqual([1, 2, 3]);
    const results = await db.transaction(
      (tx) =>
        Promise.all([
          tx.execute('DELETE FROM log'),
          tx.execute(FEW_PAIRS, [4]),
          tx.execute('SAVEPOINT one'),
          tx.execute(`${FEW_PAIRS} -- Another text gets its own dry run`, [5]),
          tx.execute('ROLLBACK TO one'),
          tx.execute('INSERT INTO log VALUES (6)'),
        ]),
      LONG_TRANSACTION,
    );
    expect(results.flatMap(({ values }) => values.flat())).toEqual([4, 5]);
    expect(await logged()).toEqual([4, 6]);
  });

  test('an endless recursion ends, even in a view or if its steps get ever slower', async () => {
    const { db } = await start();
    const paths = "WITH n(path) AS (SELECT '' UNION ALL SELECT path || '/directory' FROM n) SELECT count(*) FROM n";
    await db.execute(`CREATE VIEW paths AS ${paths}`, [], LONG_TRANSACTION);
    await expect(db.execute(`INSERT INTO log ${paths}`, [], SHORT)).rejects.toMatchObject({ code: 'SQLITE_INTERRUPT' });
    await expect(db.execute('INSERT INTO log SELECT * FROM paths', [], SHORT)).rejects.toMatchObject(ABORTED);
    for (const sql of [paths, 'SELECT * FROM paths'])
      await expect(db.execute(sql, [], { deadline: 300, consistency: 'local' })).rejects.toMatchObject({
        code: expect.stringMatching(/ABORT|UNAVAILABLE/),
      });
  });
});
