import { MEMORY, memoryStorage } from '@synod/core';
import { MemoryBudget, NativeMemory } from '@synod/core/internal';
import { sqliteDatabase } from '@synod/sqlite';
import { ContainerModule } from 'inversify';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SqlProcess } from '../../../packages/sqlite/dist/statements/sql-process.js';
import { LONG_DEADLINE, startAlone } from '../../support/single-node.js';
import { LONG_TRANSACTION } from '../cluster.js';
import { spawnedProcesses } from './spawned-processes.js';

const MIB = 2 ** 20;
const shop = sqliteDatabase();
const FILL = 'WITH n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 5000) INSERT INTO t SELECT x FROM n';
/** A read that would take hours. */
const ENDLESS = 'SELECT count(*) FROM t a, t b, t c WHERE a.x + b.x > c.x';

/** Starts a node with an in-memory database, and a budget that has `roomBytes` left. */
const start = async (roomBytes = 1024 * MIB) => {
  const spawned = spawnedProcesses();
  const nativeBefore = NativeMemory.totalBytes;
  const nativeMib = (): number => Math.round((NativeMemory.totalBytes - nativeBefore) / MIB);
  // Only native memory counts, because that of the test process varies.
  const sample = () => ({ heap: 0, external: NativeMemory.totalBytes - nativeBefore });
  const meter = { systemBytes: 0, heapLimitBytes: Number.POSITIVE_INFINITY, sample, collect: () => {}, now: Date.now, live: sample() };
  const budget = new MemoryBudget(roomBytes, Object.defineProperty(meter, 'live', { get: sample }));
  const node = await startAlone(memoryStorage(), shop, new ContainerModule(({ bind }) => void bind(MEMORY).toConstantValue(budget)));
  const db = node.of(shop);
  await db.execute('CREATE TABLE t (x)', [], LONG_DEADLINE);
  const count = async (options: object = LONG_TRANSACTION) => (await db.execute('SELECT count(*) FROM t', [], options)).values[0]?.[0];
  return { db, spawned, count, nativeMib };
};

/** Resolves when the next read has been sent to a process. */
const nextRead = (): Promise<unknown> => {
  const calls = vi.spyOn(SqlProcess.prototype, 'callReplica');
  onTestFinished(() => calls.mockRestore());
  return vi.waitUntil(() => calls.mock.calls.some(([method]) => method === 'read'), LONG_DEADLINE.deadline);
};

test('concurrent reads and transactions share one process, and a read inside a transaction sees only committed rows', async () => {
  const { db, spawned, count } = await start();
  const append = () =>
    db.transaction(async (tx) => {
      await tx.execute('INSERT INTO t SELECT count(*) FROM t');
      const committed = (await count()) as number;
      const own = (await tx.execute('SELECT count(*) FROM t')).values[0]?.[0] as number;
      expect(committed).toBeLessThan(own);
    }, LONG_TRANSACTION);
  await Promise.all(Array.from({ length: 40 }, (_, i) => (i % 4 === 0 ? append() : count())));
  expect((await db.execute('SELECT x FROM t', [], LONG_TRANSACTION)).values.flat()).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  expect(spawned).toHaveLength(1);
});

test('the timeout of a read fails neither the open transaction nor the waiting reads', async () => {
  const { db, count } = await start();
  await db.execute(FILL, [], LONG_TRANSACTION);
  await db.transaction(async (tx) => {
    await tx.execute('INSERT INTO t VALUES (0)');
    const endless = db.execute(ENDLESS, [], { ...LONG_DEADLINE, timeout: 100 }).catch(({ code }) => code);
    expect(await Promise.all([endless, count()])).toEqual(['SQLITE_ABORT', 5000]);
    await tx.execute('INSERT INTO t VALUES (0)');
  }, LONG_TRANSACTION);
  expect(await count()).toBe(5002);
});

test('a long read delays neither a commit nor, for long, the next transaction', async () => {
  const { db, count } = await start();
  await db.execute(FILL, [], LONG_TRANSACTION);
  const tx = await db.begin(LONG_TRANSACTION);
  await tx.execute('INSERT INTO t VALUES (0)');
  const isReading = nextRead();
  const settled = vi.fn();
  db.execute(ENDLESS, [], { ...LONG_DEADLINE, timeout: 600_000 }).then(settled, settled);
  await isReading;
  await tx.commit();
  await db.execute('INSERT INTO t VALUES (0)', [], LONG_TRANSACTION);
  expect(await count(LONG_DEADLINE)).toBe(5002);
  expect(settled).not.toHaveBeenCalled();
});

test("the database and the child's copy count towards the budget, and the copy gives way to data", async () => {
  const { db, spawned, count, nativeMib } = await start(64 * MIB);
  const insert = (options: object) => db.execute('INSERT INTO t VALUES (zeroblob(?))', [10 * MIB], options);
  await insert(LONG_DEADLINE);
  expect([await count(LONG_DEADLINE), nativeMib()]).toEqual([1, 10]);
  expect([await count(), nativeMib()]).toEqual([1, 20]);
  await insert(LONG_TRANSACTION);
  expect([await count(), nativeMib()]).toEqual([2, 40]);
  for (let i = 0; i < 3; i++) await insert(LONG_TRANSACTION);
  expect([await count(), nativeMib()]).toEqual([5, 50]);
  expect(spawned.map(({ killed }) => killed)).toEqual([true]);
});
