import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { type ManualSqlTransaction, type SqlClient, sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { expect, onTestFinished, test } from 'vitest';
import { directory } from '../../support/machine.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { LONG_TRANSACTION } from '../cluster.js';

const shop = sqliteDatabase();
const FILL = 'CREATE TABLE t AS WITH n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 5000) SELECT x FROM n';
/** A read that would take hours. */
const ENDLESS = 'SELECT count(*) FROM t a, t b, t c WHERE a.x + b.x > c.x';
const READ_ONLY = { ...LONG_TRANSACTION, readOnly: true };

const start = async () => {
  const storage = fileStorage({ directory: await directory() });
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, shop);
  onTestFinished(() => node.stop());
  await node.of(shop).execute(FILL, [], LONG_DEADLINE);
  return { node, db: node.of(shop) };
};

/** Beyond 16 open snapshots, a process starts only after half the deadline. So this uses a short one, and retries if that expires. */
const beginSoon = async (db: SqlClient, timeout = 10 * READ_ONLY.timeout): Promise<ManualSqlTransaction> => {
  for (;;)
    try {
      return await db.begin({ readOnly: true, deadline: 2000, timeout });
    } catch (error) {
      expect(error).toMatchObject({ code: expect.stringMatching(/^(SQLITE_BUSY|UNAVAILABLE)$/) });
    }
};

test('a read that times out is ended, and disturbs no other', async () => {
  const { node, db } = await start();
  const bystander = await db.begin(READ_ONLY);
  const aborted = { code: 'SQLITE_ABORT', message: expect.stringContaining('100 ms') };
  await Promise.all([
    expect(db.transaction((tx) => tx.execute(ENDLESS), { ...READ_ONLY, timeout: 100 })).rejects.toMatchObject(aborted),
    expect(db.execute(ENDLESS, [], { ...LONG_DEADLINE, timeout: 100 })).rejects.toMatchObject(aborted),
  ]);
  await db.execute('DELETE FROM t WHERE x > 2', [], LONG_DEADLINE);
  expect((await db.execute('SELECT count(*) FROM t a, t b', [], LONG_DEADLINE)).values).toEqual([[4]]);
  const stopped = expect(bystander.execute(ENDLESS)).rejects.toMatchObject({ code: 'STOPPED' });
  await node.stop();
  await stopped;
  await bystander.rollback();
});

test('many snapshots can be open, each with its own state, and the timeout of another does not end them', async () => {
  const { db } = await start();
  const snapshots = [];
  for (let x = 1; x <= 18; x++) {
    await db.execute('DELETE FROM t WHERE x = ?', [x], LONG_DEADLINE);
    snapshots.push(await beginSoon(db));
  }
  const endless = await beginSoon(db, 100);
  await expect(endless.execute(ENDLESS)).rejects.toMatchObject({ code: 'SQLITE_ABORT' });
  const minima = await Promise.all(snapshots.map(async (tx) => (await tx.execute('SELECT min(x) FROM t')).values[0]?.[0]));
  expect(minima).toEqual(snapshots.map((_, i) => i + 2));
  await Promise.all(snapshots.map((tx) => tx.commit()));
});

test('a result beyond the memory of the process fails, and the node carries on', async () => {
  const program = `
    import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
    import { sqliteDatabase } from '@synod/sqlite';
    import { fileStorage } from '@synod/storage-file';
    const [shop, storage, long] = [sqliteDatabase(), fileStorage({ directory: process.argv[1] }), ${JSON.stringify(LONG_TRANSACTION)}];
    const node = await startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, shop);
    const db = node.of(shop);
    await db.execute(${JSON.stringify(FILL)}, [], long);
    const LARGE = "printf('%.1000000c', 'x')";
    const codeOf = (call) => call.then(() => 'done', ({ code }) => code);
    console.log(JSON.stringify([
      await codeOf(db.execute('SELECT ' + LARGE + ' FROM t', [], long)),
      await codeOf(db.execute('SELECT ' + LARGE + ' FROM t a, t b', [], { deadline: long.deadline })),
      await codeOf(db.transaction((tx) => tx.execute('SELECT ' + LARGE + ' FROM t'), { ...long, readOnly: true })),
      await db.transaction((tx) => codeOf(tx.execute('DELETE FROM t WHERE x < 60 RETURNING ' + LARGE)), long),
      await codeOf(db.execute('INSERT INTO t VALUES (randomblob(2e9))', [], long)),
      (await db.execute('SELECT count(*) FROM t', [], long)).values[0][0],
    ]));
    await node.stop();`;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--max-old-space-size=128', '--max-semi-space-size=8', '--input-type=module', '-e', program, await directory()],
    { cwd: new URL('.', import.meta.url) },
  );
  expect(JSON.parse(stdout)).toEqual(['SQLITE_NOMEM', 'SQLITE_NOMEM', 'SQLITE_NOMEM', 'SQLITE_NOMEM', 'SQLITE_TOOBIG', 5000]);
});
