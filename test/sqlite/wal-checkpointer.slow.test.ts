import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { DatabaseFileHandles } from '../../packages/sqlite/dist/database-file-handles.js';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { PageChecksums } from '../../packages/sqlite/dist/page-checksums.js';
import { WalCheckpointer } from '../../packages/sqlite/dist/wal-checkpointer.js';
import { directory } from '../support/machine.js';
import { execute, openerOf } from './execute.js';

const SCHEMA = 'CREATE TABLE items (what BLOB)';
/** A WAL size that is above the threshold for a checkpoint. */
const MEGABYTES = 20;

/** A database to which each write adds a megabyte. */
const growing = async () => {
  const folder = await directory();
  const source = new DirectoryStore(join(folder, 'source'));
  const db = source.create(openerOf(SCHEMA));
  onTestFinished(() => db.close());
  const path = join(folder, 'source/1.sqlite');
  const write = (megabytes = 1): void => {
    for (let i = 0; i < megabytes; i++)
      execute(db, db.progress.next, (tables) => tables.prepare('INSERT INTO items VALUES (zeroblob(1000000))').run());
  };
  return { folder, source, db, path, write, walBytes: () => statSync(`${path}-wal`).size };
};

const countIn = (path: string): unknown => {
  const reader = connect(path, { readonly: true });
  try {
    expect(reader.pragma('integrity_check', { simple: true })).toBe('ok');
    return reader.prepare('SELECT count(*) FROM items').pluck().get();
  } finally {
    reader.close();
  }
};

test('a worker thread checkpoints and resets the WAL, and commits do not', async () => {
  const { path, write, walBytes } = await growing();
  // This size is above SQLite's own checkpoint threshold, and below that of the thread.
  write(MEGABYTES / 2);
  expect(statSync(path).size).toBeLessThan(1e6);
  write(MEGABYTES / 2);
  await expect.poll(walBytes).toBeLessThan(1e6);
  expect(statSync(path).size).toBeGreaterThan(MEGABYTES * 1e6);
  write();
  expect(countIn(path)).toBe(MEGABYTES + 1);
  expect(readFileSync(`${path}-base`, 'latin1').split(' ')[1], 'the slot at which the new WAL starts').toBe(String(MEGABYTES));
});

test('a reader keeps its older snapshot, and the WAL is reset after the reader closes', async () => {
  const { path, write, walBytes } = await growing();
  write(2);
  const reader = connect(path, { readonly: true });
  reader.exec('BEGIN');
  const count = reader.prepare('SELECT count(*) FROM items').pluck();
  expect(count.get()).toBe(2);
  write(MEGABYTES);
  await expect.poll(() => statSync(path).size).toBeGreaterThan(1e6);
  expect(count.get()).toBe(2);
  reader.close();
  const afterWrite = (): number => {
    const bytes = walBytes();
    write();
    return bytes;
  };
  await expect.poll(afterWrite, { interval: 500 }).toBeLessThan(MEGABYTES * 1e6);
});

test('the WAL is reset although each checkpoint finds a reader one commit behind', async () => {
  const { db, path, write, walBytes } = await growing();
  const reader = connect(path, { readonly: true });
  onTestFinished(() => void reader.close());
  let isShorter = false;
  while (!isShorter && db.progress.next < 300) {
    reader.exec('BEGIN');
    reader.prepare('SELECT count(*) FROM items').get();
    write();
    const before = walBytes();
    await sleep(db.progress.next / 2);
    reader.exec('COMMIT');
    while (db.checkpointerLock.isLent) await sleep(1);
    isShorter = walBytes() < before;
  }
  expect(isShorter).toBe(true);
});

test.each(['write', 'transfer'])('a %s waits while the checkpointer thread holds the database', async (what) => {
  const { folder, source, db, path, write } = await growing();
  const lend = db.lendToCheckpointer.bind(db);
  const isLent = new Promise<void>((resolve) => {
    db.lendToCheckpointer = () => {
      lend();
      resolve();
    };
  });
  write(MEGABYTES);
  await isLent;
  if (what === 'write') write();
  const pages = source.pagesOf(db);
  expect(db.checkpointerLock.isLent).toBe(false);
  const rows = db.progress.next;
  write(2);
  const incoming = new DirectoryStore(join(folder, 'other')).receiveSnapshot();
  for (const piece of pages) incoming.add(piece);
  incoming.open(openerOf(SCHEMA)).close();
  expect([countIn(join(folder, 'other/1.sqlite')), countIn(path)]).toEqual([rows, rows + 2]);
});

test('the WAL is reset under continuous writes', async () => {
  const { db, path, write, walBytes } = await growing();
  let [before, times] = [0, 0];
  while (times < 2 && db.progress.next < 500) {
    // Slow down gradually, so that even a slow disk catches up.
    await sleep(db.progress.next / 2);
    if (db.checkpointerLock.isLent) continue;
    if (walBytes() < before) times++;
    write();
    before = walBytes();
  }
  expect(times).toBe(2);
  expect(countIn(path)).toBe(db.progress.next);
});

test('the WAL is kept if the file could not be synced, because it may hold the only copy of the pages', async () => {
  const path = join(await directory(), '1.sqlite');
  const db = openerOf(SCHEMA)(path);
  const file = new DatabaseFileHandles(path);
  const noDescriptor = 2 ** 30;
  const checkpointer = new WalCheckpointer(
    Object.create({ path, file: noDescriptor }, { frames: { get: () => file.frames } }),
    db,
    new PageChecksums(file),
  );
  execute(db, 0, (tables) => tables.prepare('INSERT INTO items VALUES (zeroblob(?))').run(MEGABYTES * 1e6));
  checkpointer.onCommit();
  await expect.poll(() => db.failure).toMatchObject({ code: 'EBADF' });
  checkpointer.beforeClose();
  db.close();
  await new Promise<void>((closed) => checkpointer.close(closed));
  file.release();
  expect(existsSync(`${path}-wal`)).toBe(true);
  expect(countIn(path)).toBe(1);
});
