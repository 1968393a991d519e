import { cpSync, existsSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { memoryTransport } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { MemoryDatabaseStore } from '../../packages/sqlite/dist/memory-database-store.js';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { execute, openerOf } from './execute.js';

const PAGE_BYTES = 4096;
const MARKER = 'account-4000-1234';
const opener = openerOf('CREATE TABLE items (what BLOB)');
type Db = ReturnType<typeof opener>;

const write = (db: Db, sql: string): void => execute(db, db.progress.next, (tables) => tables.prepare(sql).run());
const addBytes = (db: Db, bytes: number): void => write(db, `INSERT INTO items VALUES (zeroblob(${bytes}))`);

const flip = (path: string, at: number | string): void => {
  const bytes = readFileSync(path);
  const offset = typeof at === 'number' ? at : bytes.indexOf(at);
  bytes.writeUInt8(bytes.readUInt8(offset) ^ 1, offset);
  writeFileSync(path, bytes);
};

/** An open database with `MARKER` in its first row. */
const created = async () => {
  const folder = await directory();
  const store = new DirectoryStore(folder);
  const db = store.create(opener);
  write(db, `INSERT INTO items VALUES ('${MARKER}')`);
  const record = store.onDisk.checkpoint(db);
  await store.onDisk.sync();
  /** Copies the files, as a crash would leave them. */
  const copy = async (): Promise<string> => {
    const target = await directory();
    cpSync(folder, target, { recursive: true });
    return join(target, '1.sqlite');
  };
  /** Opens a file as a restarted node does, and returns its number of rows, or the error. */
  const restart = (path: string): unknown => {
    const receiver = new DirectoryStore(join(path, '..')).receiveSnapshot();
    receiver.add(record);
    try {
      const opened = receiver.open(opener);
      const rows = opened.connection.prepare('SELECT count(*) FROM items').pluck().get();
      opened.close();
      return rows;
    } catch (error) {
      return error;
    }
  };
  return { store, db, path: join(folder, '1.sqlite'), record, copy, restart };
};

const DAMAGED = expect.objectContaining({ code: 'STATE_LOST', message: expect.stringContaining('is damaged') });

describe('after a graceful stop', () => {
  test('a flipped bit in any page is found, also at the next attempt', async () => {
    const { db, path, copy, restart } = await created();
    addBytes(db, 20_000);
    db.close();
    const inSchema = ['CREATE TABLE items', '_synod_results', 'digest'];
    const inPages = Array.from({ length: statSync(path).size / PAGE_BYTES }, (_, page) => page * PAGE_BYTES + 2000);
    for (const at of [MARKER, 16, 18, 19, 31, 63, ...inSchema, ...inPages]) {
      const damaged = await copy();
      flip(damaged, at);
      expect([restart(damaged), restart(damaged)], `at ${at}`).toEqual([DAMAGED, DAMAGED]);
    }
    expect([restart(path), restart(path)]).toEqual([2, 2]);
  });

  test('a write by another program counts as damage, and deleting the checksums accepts the file', async () => {
    const { db, path, restart } = await created();
    db.close();
    const tool = connect(path);
    tool.exec("INSERT INTO items VALUES ('added')");
    tool.close();
    expect(restart(path)).toEqual(DAMAGED);
    rmSync(`${path}-sums`);
    expect(restart(path)).toBe(2);
    flip(path, MARKER);
    expect(restart(path)).toEqual(DAMAGED);
  });

  test('a page that is damaged while the database is open is not copied, and fails the database', async () => {
    const { db, path, record } = await created();
    db.close();
    const store = new DirectoryStore(join(path, '..'));
    const receiver = store.receiveSnapshot();
    receiver.add(record);
    const running = receiver.open(opener);
    onTestFinished(() => running.close());
    expect([...store.pagesOf(running)]).toHaveLength(1);
    flip(path, MARKER);
    expect(() => [...store.pagesOf(running)]).toThrow('does not match its checksum');
    expect(running.failure).toMatchObject({ code: 'SQLITE_CORRUPT' });
  });

  test('a file that VACUUM has shrunk is intact', async () => {
    const { db, path, restart } = await created();
    addBytes(db, 2e6);
    write(db, 'DELETE FROM items WHERE rowid = 2');
    db.connection.exec('VACUUM');
    addBytes(db, 10_000);
    db.close();
    expect(restart(path)).toBe(2);
  });

  test('a copy from another node is protected', async () => {
    const { restart } = await created();
    const donor = new MemoryDatabaseStore();
    const source = donor.create(opener);
    write(source, `INSERT INTO items VALUES ('${MARKER}')`);
    addBytes(source, 3e6);
    const path = join(await directory(), '1.sqlite');
    const receiver = new DirectoryStore(join(path, '..')).receiveSnapshot();
    for (const chunk of donor.pagesOf(source)) receiver.add(chunk);
    source.close();
    receiver.open(opener).close();
    expect(restart(path)).toBe(2);
    flip(path, MARKER);
    expect(restart(path)).toEqual(DAMAGED);
  });
});

describe('after a crash', () => {
  /** A database whose first WAL was checkpointed, and whose second WAL has a row. */
  const checkpointed = async () => {
    const parts = await created();
    onTestFinished(() => parts.db.close());
    addBytes(parts.db, 20e6);
    await expect.poll(() => statSync(`${parts.path}-wal`).size < 1e6 && !parts.db.checkpointerLock.isLent).toBe(true);
    addBytes(parts.db, 10_000);
    return parts;
  };

  test('a flipped bit is found unless the WAL replaces its page', async () => {
    const { copy, restart } = await checkpointed();
    const [intact, damaged, replaced] = [await copy(), await copy(), await copy()];
    flip(damaged, 10e6);
    flip(replaced, PAGE_BYTES + 2000);
    expect([intact, damaged, replaced, intact, damaged, replaced].map(restart)).toEqual([3, DAMAGED, 3, 3, DAMAGED, 3]);
  });

  test('a file that a SQLite tool has checkpointed is accepted', async () => {
    const { copy, restart } = await checkpointed();
    const path = await copy();
    const tool = connect(path);
    tool.exec('SELECT count(*) FROM items');
    tool.close();
    expect(existsSync(`${path}-wal`)).toBe(false);
    expect([restart(path), restart(path)]).toEqual([3, 3]);
  });

  test('a WAL that has lost frames which were already checkpointed is found', async () => {
    const { store, db, path, copy, restart } = await created();
    onTestFinished(() => db.close());
    const earlyWalBytes = statSync(`${path}-wal`).size;
    addBytes(db, 2e6);
    // The reader keeps the WAL from being reset.
    const reader = store.readerOf(db);
    onTestFinished(() => void reader.close());
    reader.exec('BEGIN; SELECT count(*) FROM items');
    addBytes(db, 20e6);
    await expect.poll(() => statSync(path).size).toBeGreaterThan(2e6);
    const [intact, truncated] = [await copy(), await copy()];
    truncateSync(`${truncated}-wal`, earlyWalBytes);
    expect([intact, truncated].map(restart)).toEqual([3, DAMAGED]);
  });
});

test("a replica whose file was damaged while it was stopped serves a peer's copy", async () => {
  const [folder, shop] = [await directory(), sqliteDatabase({ name: 'shop' })];
  const start = async () => {
    const nodes = new RealTimeNodes({
      parts: (self, network) => [memoryTransport(network), fileStorage({ directory: join(folder, self) }), shop],
    });
    await nodes.startAll();
    const read = async () => (await nodes.node('c').of(shop).execute('SELECT account FROM payees', [], LONG_DEADLINE)).values;
    return { nodes, read };
  };
  const first = await start();
  await first.nodes
    .node('a')
    .of(shop)
    .batch(['CREATE TABLE payees (account)', `INSERT INTO payees VALUES ('${MARKER}')`], LONG_DEADLINE);
  expect(await first.read()).toEqual([[MARKER]]);
  await first.nodes.stopAll();
  flip(join(folder, 'c/state/shop/1.sqlite'), MARKER);
  expect(await (await start()).read()).toEqual([[MARKER]]);
});
