import { readdirSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DatabaseFileHandles } from '../../packages/sqlite/dist/database-file-handles.js';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import type { NamedWriteDatabase } from '../../packages/sqlite/dist/legacy/named-write-database.js';
import { connect } from '../../packages/sqlite/dist/load-driver.js';
import { directory } from '../support/machine.js';
import { execute, openerOf } from './execute.js';

const SCHEMA = 'CREATE TABLE items (id INTEGER PRIMARY KEY, round INTEGER NOT NULL, what TEXT NOT NULL)';
const ROWS = 300;

/** Changes every third row, adds some, and removes some. */
const write = (db: NamedWriteDatabase, round: number): void =>
  execute(db, round, (tables) => {
    tables.prepare('UPDATE items SET round = ? WHERE id % 3 = ?').run(round, round % 3);
    const insert = tables.prepare('INSERT INTO items (round, what) VALUES (?, hex(zeroblob(200)))');
    for (let i = 0; i < ROWS; i++) insert.run(round);
    tables.prepare('DELETE FROM items WHERE id % 7 = ?').run(round % 7);
  });

/** Adds rows that each fill a page. */
const addLarge = (db: NamedWriteDatabase, round: number, rows: number): void =>
  execute(db, round, (tables) => {
    const insert = tables.prepare('INSERT INTO items (round, what) VALUES (?, hex(zeroblob(2000)))');
    for (let i = 0; i < rows; i++) insert.run(round);
  });

const rowsOf = (path: string): unknown => {
  const db = connect(path, { readonly: true });
  try {
    expect(db.pragma('integrity_check', { simple: true })).toBe('ok');
    return db.prepare('SELECT * FROM items ORDER BY id').raw().all();
  } finally {
    db.close();
  }
};

/** Copies the WAL into the database file, as the checkpointer thread does. */
const checkpointWal = (path: string): void => {
  const db = connect(path);
  db.pragma('wal_checkpoint(PASSIVE)');
  db.close();
};

test('concurrent transfers each deliver the database as of their start, while writes continue', async () => {
  const folder = await directory();
  const source = new DirectoryStore(join(folder, 'source'));
  const db = source.create(openerOf(SCHEMA));
  onTestFinished(() => db.close());
  const [transfers, expected]: [Iterable<Uint8Array>[], unknown[]] = [[], []];
  for (let round = 0; round < 12; round++) {
    write(db, round);
    if (round % 3 !== 2) continue;
    transfers.push(source.pagesOf(db));
    expected.push(rowsOf(join(folder, 'source/1.sqlite')));
  }
  for (const [i, pages] of transfers.entries()) {
    const to = new DirectoryStore(join(folder, `${i}`));
    const incoming = to.receiveSnapshot();
    for (const piece of pages) incoming.add(piece);
    incoming.open(openerOf(SCHEMA)).close();
    expect(rowsOf(join(folder, `${i}/1.sqlite`))).toEqual(expected[i]);
  }
});

test('a transfer is consistent if the whole WAL is checkpointed just as it starts', async () => {
  const folder = await directory();
  const source = new DirectoryStore(join(folder, 'source'));
  const path = join(folder, 'source/1.sqlite');
  const db = source.create(openerOf(SCHEMA));
  onTestFinished(() => db.close());
  write(db, 0);
  const expected = rowsOf(path);
  const { get } = Object.getOwnPropertyDescriptor(DatabaseFileHandles.prototype, 'frames') as { get(): DatabaseFileHandles['frames'] };
  const framesRead = vi.spyOn(DatabaseFileHandles.prototype, 'frames', 'get').mockImplementation(function (this: DatabaseFileHandles) {
    const frames = get.call(this);
    checkpointWal(path);
    return frames;
  });
  const pages = source.pagesOf(db);
  expect(framesRead).toHaveBeenCalledOnce();
  framesRead.mockRestore();
  for (const round of [1, 2]) write(db, round);
  const incoming = new DirectoryStore(join(folder, 'other')).receiveSnapshot();
  for (const piece of pages) incoming.add(piece);
  incoming.open(openerOf(SCHEMA)).close();
  expect(rowsOf(join(folder, 'other/1.sqlite'))).toEqual(expected);
});

test('a snapshot includes a WAL whose index has several blocks', async () => {
  const folder = await directory();
  const source = new DirectoryStore(join(folder, 'source'));
  const db = source.create(openerOf(SCHEMA));
  onTestFinished(() => db.close());
  write(db, 0);
  addLarge(db, 1, 10_000);
  write(db, 2);
  const incoming = new DirectoryStore(join(folder, 'other')).receiveSnapshot();
  for (const piece of source.pagesOf(db)) incoming.add(piece);
  incoming.open(openerOf(SCHEMA)).close();
  expect(rowsOf(join(folder, 'other/1.sqlite'))).toEqual(rowsOf(join(folder, 'source/1.sqlite')));
});

test('prefetched pages are not overwritten by later reads', async () => {
  const folder = await directory();
  const source = new DirectoryStore(folder);
  const db = source.create(openerOf(SCHEMA));
  onTestFinished(() => db.close());
  // Disable the checkpointer thread, so that the file does not change before the comparison.
  db.onCommit = () => {};
  addLarge(db, 0, 5_000);
  checkpointWal(join(folder, '1.sqlite'));
  const pieces: Uint8Array[] = [];
  for (const piece of source.pagesOf(db)) {
    pieces.push(piece);
    await setImmediate();
  }
  expect(Buffer.concat(pieces).equals(readFileSync(join(folder, '1.sqlite')))).toBe(true);
});

test('an incoming snapshot stays a partial file until it is complete, and a new transfer deletes it', async () => {
  const folder = await directory();
  const source = new DirectoryStore(join(folder, 'source'));
  const db = source.create(openerOf(SCHEMA));
  onTestFinished(() => db.close());
  write(db, 0);
  const to = new DirectoryStore(join(folder, 'other'));
  const [first] = source.pagesOf(db);
  to.receiveSnapshot().add(first as Uint8Array);
  expect(readdirSync(join(folder, 'other'))).toEqual(['1.sqlite.part']);
  const incoming = to.receiveSnapshot();
  for (const piece of source.pagesOf(db)) incoming.add(piece);
  expect(readdirSync(join(folder, 'other'))).toEqual(['2.sqlite.part']);
  incoming.open(openerOf(SCHEMA)).close();
  expect(readdirSync(join(folder, 'other')).filter((name) => !/-(wal|shm|sums)$/.test(name))).toEqual(['2.sqlite']);
});

test('a failure to write an incoming snapshot is reported', async () => {
  const folder = await directory();
  const incoming = new DirectoryStore(join(folder, 'gone')).receiveSnapshot();
  await rm(join(folder, 'gone'), { recursive: true });
  expect(() => incoming.add(new Uint8Array(10))).toThrow(expect.objectContaining({ code: 'STATE_NOT_KEPT' }));
});
