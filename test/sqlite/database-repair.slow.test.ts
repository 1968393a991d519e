import { closeSync, existsSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { logger, memoryTransport, silentLogger } from '@synod/core';
import { encrypted } from '@synod/encryption';
import { sqliteDatabase } from '@synod/sqlite';
import { describe, expect, test } from 'vitest';
import { DatabaseRepair } from '../../packages/sqlite/dist/database-repair.js';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { BARRIER } from '../../packages/sqlite/dist/statements/entry.js';
import { LocalReplica } from '../../packages/sqlite/dist/statements/local-replica.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { smallFileStorage } from '../support/small-file-storage.js';
import { runUntilRepaired, virtualClients } from './cluster.js';

const IDS = ['a', 'b', 'c'];
const SCHEMA = [
  'CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT UNIQUE)',
  'CREATE VIRTUAL TABLE notes USING fts5(body)',
  "INSERT INTO items VALUES (1, 'pen')",
  "INSERT INTO notes VALUES ('blue pen')",
];

const start = async ({ compareInterval = 3_600_000, isEncrypted = false, confirm = true } = {}) => {
  const root = await directory();
  const database = sqliteDatabase({ settings: { compareInterval, confirm } });
  const logged: string[] = [];
  const nodes = new RealTimeNodes({
    parts: (self, network) => {
      const files = smallFileStorage(join(root, self));
      const storage = isEncrypted ? encrypted(files, { current: 'k', keys: { k: Buffer.alloc(32, 7) } }) : files;
      const log = (message: string): void => void logged.push(`${self}: ${message}`);
      return [memoryTransport(network), storage, database, logger({ ...silentLogger, warn: log, error: log })];
    },
  });
  await nodes.startAll();
  const nodeOf = (id: string) => nodes.node(id);
  const at = (id: string) => nodeOf(id).of(database);
  const values = async (id: string, sql: string) =>
    (await at(id).execute(sql, [], LONG_DEADLINE)).rows.flatMap((row) => Object.values(row));
  await at('a').batch(SCHEMA, LONG_DEADLINE);
  const folder = join(root, 'c/state/sqlite');
  return {
    at,
    nodeOf,
    run: (id: string) => nodes.start(id),
    values,
    folder,
    /** Changes the database of a node directly, bypassing the log. */
    edit: async (sql: string, id = 'c'): Promise<void> => {
      const db = LocalReplica.find(await nodeOf(id).of(database.group).query(BARRIER, LONG_DEADLINE))?.database();
      db?.commit();
      if (isEncrypted) return void db?.runner.connection.prepare(sql).run();
      const outside = connect(db?.path as string);
      outside.exec(sql);
      outside.close();
    },
    repaired: async (): Promise<void> => {
      await expect.poll(() => logged.join('\n')).toMatch(isEncrypted ? /c: .*serves again/ : /c: .*is kept in/);
      expect(logged.filter((line) => line.includes('sets its state aside'))).toEqual([expect.stringMatching(/^c: /)]);
    },
  };
};

test('a replica whose writes differ keeps its file, fetches the database and serves again', async () => {
  const { at, edit, repaired, values, folder, nodeOf, run } = await start();
  await edit("UPDATE items SET name = 'ink'");
  await at('a').execute("UPDATE items SET name = name || 's'", [], LONG_DEADLINE);
  await repaired();
  await at('c').execute("INSERT INTO items SELECT 2, name || '!' FROM items", [], LONG_DEADLINE);
  await nodeOf('c').stop();
  expect(readdirSync(folder).filter((name) => !/-(wal|shm|base|sums)$/.test(name))).toEqual(['2.sqlite', 'replaced-1']);
  const kept = connect(join(folder, 'replaced-1/1.sqlite'));
  expect(kept.prepare('SELECT name FROM items').pluck().all()).toEqual(['inks']);
  kept.close();
  await run('c');
  for (const id of IDS) expect(await values(id, 'SELECT name FROM items ORDER BY id')).toEqual(['pens', 'pens!']);
});

test.each([
  ['on disk', false, 'replaced-1'],
  ['in memory', true, '../sqlite@replaced'],
])('databases %s that all differ are kept without confirmation, until the operator chooses one', async (_, isEncrypted, kept) => {
  const { at, edit, values, folder, nodeOf } = await start({ isEncrypted, confirm: false });
  for (const id of ['b', 'c']) await edit(`UPDATE items SET name = '${id}'`, id);
  await at('a').execute("UPDATE items SET name = name || 's'", [], LONG_DEADLINE);
  const names = async () => (await Promise.all(IDS.map((id) => values(id, 'SELECT name FROM items')))).flat();
  await expect.poll(() => nodeOf('b').status().groups.sqlite?.isSplit).toBe(true);
  expect(await names()).toEqual(['pens', 'bs', 'cs']);
  expect(await nodeOf('b').repairOthers({ group: 'sqlite' })).toEqual(['a', 'c']);
  await at('c').execute("UPDATE items SET name = name || '!'", [], LONG_DEADLINE);
  expect(await names()).toEqual(['bs!', 'bs!', 'bs!']);
  await expect.poll(() => existsSync(join(folder, kept))).toBe(true);
  await expect.poll(() => IDS.some((id) => nodeOf(id).status().groups.sqlite?.isSplit)).toBe(false);
});

test.each([
  ['on disk', false],
  ['in memory', true],
])('the periodic comparison repairs a full-text table %s', async (_, isEncrypted) => {
  const { edit, repaired, values } = await start({ compareInterval: 200, isEncrypted });
  await edit("UPDATE notes SET body = 'red ink'");
  await repaired();
  expect(await values('c', "SELECT body FROM notes('pen')")).toEqual(['blue pen']);
});

test.each(['a write', 'a read', 'the periodic comparison'])('a corrupt page is repaired when %s finds it', async (finder) => {
  const { at, nodeOf, run, repaired, values, folder } = await start(finder.includes('periodic') ? { compareInterval: 200 } : {});
  const [page] = (await values('c', "SELECT rootpage FROM sqlite_schema WHERE name = 'items'")) as [number];
  await nodeOf('c').stop();
  const file = openSync(join(folder, '1.sqlite'), 'r+');
  writeSync(file, Buffer.alloc(4096, 0xaa), 0, 4096, (page - 1) * 4096);
  closeSync(file);
  // With its checksums, the node would find the damage at its start.
  rmSync(join(folder, '1.sqlite-sums'));
  await run('c');
  if (finder === 'a write') await at('a').execute('UPDATE items SET name = lower(name)', [], LONG_DEADLINE);
  if (finder === 'a read') {
    await expect(values('c', 'SELECT * FROM items NOT INDEXED')).rejects.toThrow(/malformed/);
    expect(await values('c', 'SELECT * FROM items NOT INDEXED')).toEqual([1, 'pen']);
  }
  await repaired();
  expect(await values('c', 'SELECT * FROM items NOT INDEXED')).toEqual([1, 'pen']);
});

test('a full disk does not count as corruption, with either driver', () => {
  const damageAfter = (error: Error): Error | undefined => {
    const repair = new DatabaseRepair(
      new DirectoryStore('unused'),
      () => undefined,
      () => expect.unreachable(),
      () => {},
    );
    repair.replayFailed(error);
    return repair.damage();
  };
  const sqliteError = (code: string, cause?: Error): Error => Object.assign(new Error(code, { cause }), { code });
  expect(damageAfter(sqliteError('SQLITE_FULL'))).toBeUndefined();
  expect(damageAfter(sqliteError('SQLITE_FULL', sqliteError('ERR_SQLITE_ERROR')))).toBeUndefined();
  expect(damageAfter(new Error('a logged statement failed', { cause: sqliteError('SQLITE_CONSTRAINT_UNIQUE') }))).toBeDefined();
});

describe.each(['a', 'c'])('without confirmation, while %s leads', (leader) => {
  /** Starts three nodes, and runs `damage` directly on the database of `c`. */
  const startDamaged = async (damage: string) => {
    const database = sqliteDatabase({ settings: { confirm: false } });
    const { cluster, clients } = await virtualClients(database);
    await clients[0].batch(SCHEMA);
    if (cluster.leader() !== leader) await cluster.node(cluster.leader()).transferLeadership({ to: leader });
    expect(cluster.run(1000).leader()).toBe(leader);
    const db = LocalReplica.find(await cluster.node('c').of(database.group).query(BARRIER))?.database();
    db?.commit();
    db?.runner.connection.prepare(damage).run();
    const expectRepaired = async (sql: string, expected: readonly unknown[]): Promise<void> => {
      runUntilRepaired(cluster);
      expect(cluster.log.filter((line) => line.includes('sets its state aside'))).toEqual([expect.stringContaining('from a and b')]);
      for (const client of clients) expect((await client.execute(sql)).values.flat()).toEqual(expected);
    };
    return { clients, expectRepaired };
  };

  test('a replica on which a logged statement fails is repaired', async () => {
    const { clients, expectRepaired } = await startDamaged("INSERT INTO items VALUES (5, 'ink')");
    const outcome = await Promise.allSettled([clients[0].execute("INSERT INTO items VALUES (2, 'ink')")]);
    // The caller's own replica produces the reply.
    expect(outcome).toMatchObject([{ status: 'fulfilled' }]);
    await expectRepaired('SELECT id FROM items ORDER BY id', [1, 2]);
  });

  test.each([
    ['a constraint', 'DELETE FROM items', "INSERT INTO items VALUES (3, 'pen')"],
    ['a constraint that keeps earlier rows', 'DELETE FROM items', "INSERT OR FAIL INTO items VALUES (4, 'cap'), (3, 'pen')"],
    ['a missing table', 'CREATE TABLE extra (a)', 'INSERT INTO extra VALUES (1)'],
  ])('a wrong replica whose transaction fails on the others because of %s is repaired, and stops no other', async (_, damage, sql) => {
    const { clients, expectRepaired } = await startDamaged(damage);
    const insert = (id: number) => clients[2].execute('INSERT INTO items VALUES (?, ?)', [id, `item ${id}`]);
    const outcomes = await Promise.allSettled([
      insert(10),
      clients[2].batch(['CREATE TABLE partial (a)', "INSERT INTO notes VALUES ('lost')", sql]),
      insert(11),
    ]);
    // All three are in one log entry. A correct leader disputes the failed transaction and the one after it.
    const disputed = leader === 'c' ? { status: 'fulfilled' } : { reason: { code: 'UNKNOWN_OUTCOME' } };
    expect(outcomes).toMatchObject([{ status: 'fulfilled' }, disputed, disputed]);
    await expectRepaired('SELECT id FROM items ORDER BY id', [1, 10, 11]);
    await expectRepaired("SELECT body FROM notes UNION ALL SELECT name FROM sqlite_schema WHERE name = 'partial'", ['blue pen']);
  });
});
