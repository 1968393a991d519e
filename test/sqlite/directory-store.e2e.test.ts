import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DirectoryStore } from '../../packages/sqlite/dist/directory-store.js';
import type { NamedWriteDatabase } from '../../packages/sqlite/dist/legacy/named-write-database.js';
import { NamedWriteMachine } from '../../packages/sqlite/dist/legacy/named-write-machine.js';
import { connect, driverModule } from '../../packages/sqlite/dist/load-driver.js';
import { directory } from '../support/machine.js';
import { execute, openerOf } from './execute.js';

const SCHEMA = 'CREATE TABLE items (slot INTEGER)';
const opener = openerOf(SCHEMA);

/** A program that opens and closes the database. SQLite deletes the WAL if it sees no other connection. */
const TOOL = `const loaded = require(process.argv[1]); const db = new (loaded.DatabaseSync ?? loaded)(process.argv[2]); db.exec('SELECT * FROM items'); db.close()`;

const write = (db: NamedWriteDatabase, slot: number): void =>
  execute(db, slot, (tables) => tables.prepare('INSERT INTO items VALUES (?)').run(slot));

const open = (store: DirectoryStore, pieces: Iterable<Uint8Array>): NamedWriteDatabase => {
  const incoming = store.receiveSnapshot();
  for (const piece of pieces) incoming.add(piece);
  return incoming.open(opener);
};

/** Returns the files of a stopped node: slots 0 to 7 are in its database, and its checkpoint covers slot 0. */
const stoppedNode = async () => {
  const path = await directory();
  const store = new DirectoryStore(path);
  const db = store.create(opener);
  write(db, 0);
  const checkpoint = store.onDisk.checkpoint(db);
  await store.onDisk.sync();
  for (let slot = 1; slot < 8; slot++) write(db, slot);
  db.close();
  return { path, file: join(path, '1.sqlite'), checkpoint };
};

test('a database that temporarily cannot be opened does not count as lost', async () => {
  const { path, file, checkpoint } = await stoppedNode();
  renameSync(file, join(path, 'aside'));
  mkdirSync(file);
  expect(() => open(new DirectoryStore(path), [checkpoint])).toThrow(expect.objectContaining({ code: 'STATE_NOT_KEPT' }));
});

test('a snapshot ends once its WAL exceeds the free space, and writes continue', async () => {
  const disk = { bavail: 1_000_000, bsize: 4096 };
  const warnings: string[] = [];
  const store = new DirectoryStore(
    await directory(),
    (message) => warnings.push(message),
    () => disk,
  );
  const db = store.create(opener);
  onTestFinished(() => db.close());
  const pages = store.pagesOf(db);
  for (const slot of [0, 1, 2]) {
    expect(warnings.length).toBe(slot === 2 ? 1 : 0);
    write(db, slot);
    db.commit();
    disk.bavail = 2;
  }
  expect(() => [...pages]).toThrow(expect.objectContaining({ code: 'STATE_GONE' }));
});

test('a copy begins only if it fits, after the rest of an abandoned one is deleted', async () => {
  const [path, warnings] = [await directory(), [] as string[]];
  const store = new DirectoryStore(
    path,
    (message) => warnings.push(message),
    () => ({ bavail: 3, bsize: 4096 }),
  );
  store.receiveSnapshot().add(Buffer.alloc(4096));
  expect([12_289, 12_289, 12_288].map(store.onDisk.makeRoomForCopy)).toEqual([false, false, true]);
  expect([readdirSync(path), warnings]).toEqual([[], [expect.stringContaining('Free up disk space')]]);
});

test('a corrupt database is kept until a checkpoint refers to its replacement', async () => {
  const { path, file, checkpoint } = await stoppedNode();
  writeFileSync(file, 'x'.repeat(8192));
  const store = new DirectoryStore(path);
  expect(() => open(store, [checkpoint])).toThrow(expect.objectContaining({ code: 'STATE_LOST' }));
  const db = store.create(opener);
  onTestFinished(() => db.close());
  store.onDisk.checkpoint(db);
  await store.onDisk.sync();
  expect(existsSync(file)).toBe(true);
  store.onDisk.saved(db);
  expect(readdirSync(path).filter((name) => name.endsWith('.sqlite'))).toEqual(['2.sqlite']);
});

test('a new database does not reuse the name of a missing one, so that the missing file can be restored', async () => {
  const { path, file, checkpoint } = await stoppedNode();
  renameSync(file, join(path, 'aside'));
  const store = new DirectoryStore(path);
  expect(() => open(store, [checkpoint])).toThrow(expect.objectContaining({ code: 'STATE_LOST' }));
  store.create(opener).close();
  expect(existsSync(file)).toBe(false);
  renameSync(join(path, 'aside'), file);
  const db = open(new DirectoryStore(path), [checkpoint]);
  onTestFinished(() => db.close());
  expect(db.progress.next).toBe(8);
});

test('a database that is unknown to the log is moved aside with a warning, and an unused one is deleted', async () => {
  const { path } = await stoppedNode();
  const logged: string[] = [];
  for (let run = 0; run < 2; run++) new DirectoryStore(path, (message) => logged.push(message)).create(opener).close();
  const [, , aside = ''] = readdirSync(path).toSorted();
  expect(readdirSync(path).toSorted()).toEqual(['1.sqlite', '1.sqlite-sums', aside]);
  expect(logged).toEqual([expect.stringContaining(`moved to ${join(path, aside)}`)]);
  const kept = connect(join(path, aside, '1.sqlite'), { readonly: true });
  onTestFinished(() => void kept.close());
  expect(kept.prepare('SELECT count(*) FROM items').pluck().get()).toBe(8);
});

test('a copy from before a migration counts as older, even if no call followed the migration', async () => {
  const { path, file, checkpoint } = await stoppedNode();
  const copy = readFileSync(file);
  const store = new DirectoryStore(path);
  const db = open(store, [checkpoint]);
  db.migrate('ALTER TABLE items ADD paid', 2, db.progress.next);
  const later = store.onDisk.checkpoint(db);
  await store.onDisk.sync();
  db.close();
  writeFileSync(file, copy);
  expect(() => open(new DirectoryStore(path), [later])).toThrow(/older copy than the log: it has version 1/);
});

test('later commits delete the stored results of slots before a checkpoint, and keep the others', async () => {
  const path = await directory();
  const store = new DirectoryStore(path);
  const db = store.create(opener);
  onTestFinished(() => db.close());
  for (let slot = 0; slot < 40; slot++) write(db, slot);
  store.onDisk.checkpoint(db);
  await store.onDisk.sync();
  store.onDisk.saved(db);
  for (let slot = 40; slot < 60; slot++) write(db, slot);
  const reader = connect(join(path, '1.sqlite'), { readonly: true });
  onTestFinished(() => void reader.close());
  expect(reader.prepare('SELECT min(first), count(*) FROM _synod_results').raw().get()).toEqual([40, 20]);
});

test('a checkpoint becomes durable although its database is closed before the sync', async () => {
  const store = new DirectoryStore(await directory());
  const db = store.create(opener);
  write(db, 0);
  store.onDisk.checkpoint(db);
  db.close();
  await expect(store.onDisk.sync()).resolves.toBeUndefined();
});

test('each snapshot transfer includes the current replay progress', async () => {
  const { path, checkpoint } = await stoppedNode();
  const store = new DirectoryStore(path);
  const db = open(store, [checkpoint]);
  onTestFinished(() => db.close());
  const received = async (): Promise<unknown> => {
    const copy = open(new DirectoryStore(await directory()), store.pagesOf(db));
    const [reached, digest] = [copy.progress.position, copy.digest];
    copy.close();
    return { reached, digest };
  };
  expect(await received()).toEqual({ reached: 1, digest: '' });
  for (let slot = 1; slot < 8; slot++) db.progress.replayedResult(slot);
  expect(await received()).toEqual({ reached: 8, digest: db.digest });
});

test('unread pages are released when the node stops, and are not mistaken for a complete database', async () => {
  const path = await directory();
  const store = new DirectoryStore(path);
  const db = store.create(opener);
  const pages = store.pagesOf(db);
  store.onDisk.close();
  db.close();
  // The last connection removes the WAL.
  expect(readdirSync(path).toSorted()).toEqual(['1.sqlite', '1.sqlite-sums']);
  expect(() => [...pages]).toThrow(/closed before all of it was read/);
});

test('closing a previous incarnation late does not release the locks of the next one in the same process', async () => {
  const path = await directory();
  const file = join(path, '1.sqlite');
  const first = new DirectoryStore(path);
  const before = first.create(opener);
  const checkpoint = first.onDisk.checkpoint(before);
  await first.onDisk.sync();
  const db = open(new DirectoryStore(path), [checkpoint]);
  onTestFinished(() => db.close());
  write(db, 0);
  before.close();
  execFileSync(process.execPath, ['-e', TOOL, driverModule(), file]);
  expect(existsSync(`${file}-wal`)).toBe(true);
});

test('a database whose schema fails is left closed', async () => {
  const path = await directory();
  expect(() => new DirectoryStore(path).create(openerOf('CREATE TABLE'))).toThrow(/schema/);
  // SQLite removes the WAL with the last connection.
  expect(readdirSync(path)).toEqual(['1.sqlite']);
});

test('a database that is too new for the program is left closed', async () => {
  const { path, checkpoint } = await stoppedNode();
  const db = open(new DirectoryStore(path), [checkpoint]);
  db.migrate('ALTER TABLE items ADD COLUMN price', 2, db.progress.next);
  db.close();
  const machine = new NamedWriteMachine([{ version: 1, migrate: SCHEMA, write: {} }], new DirectoryStore(path), () => {});
  expect(() => machine.restore([checkpoint])).toThrow(expect.objectContaining({ code: 'OLDER_PROGRAM' }));
  expect(readdirSync(path).toSorted()).toEqual(['1.sqlite', '1.sqlite-sums']);
});

test.runIf(process.platform === 'linux')('a copy made in this process does not let a tool delete the WAL', async () => {
  const path = await directory();
  const file = join(path, '1.sqlite');
  const db = new DirectoryStore(path).create(opener);
  onTestFinished(() => db.close());
  write(db, 0);
  for (const suffix of ['', '-wal', '-shm']) readFileSync(file + suffix);
  execFileSync(process.execPath, ['-e', TOOL, driverModule(), file]);
  expect(existsSync(`${file}-wal`)).toBe(true);
  write(db, 1);
});

test('a deleted WAL is noticed before the log is truncated, and at the next commit', async () => {
  const path = await directory();
  const store = new DirectoryStore(path);
  const db = store.create(opener);
  onTestFinished(() => db.close());
  write(db, 0);
  rmSync(join(path, '1.sqlite-wal'));
  expect(() => store.onDisk.checkpoint(db)).toThrow('was deleted while in use');
  expect(() => write(db, 1)).toThrow('was deleted while in use');
});

test('an old database file beside a newer WAL counts as lost, and the matching file does not', async () => {
  const { path, file, checkpoint } = await stoppedNode();
  const yesterday = readFileSync(file);
  const second = open(new DirectoryStore(path), [checkpoint]);
  write(second, 300);
  second.close();
  const third = open(new DirectoryStore(path), [checkpoint]);
  onTestFinished(() => third.close());
  write(third, 301);
  const [crashed, restored] = [await directory(), await directory()];
  for (const copy of [crashed, restored]) cpSync(path, copy, { recursive: true });
  writeFileSync(join(restored, '1.sqlite'), yesterday);
  expect(() => open(new DirectoryStore(restored), [checkpoint])).toThrow('is an older copy than its WAL');
  const db = open(new DirectoryStore(crashed), [checkpoint]);
  onTestFinished(() => db.close());
  expect(db.progress.next).toBe(302);
});

test('a copy from before a migration counts as older once the open database has reset its WAL', async () => {
  const { path, file, checkpoint } = await stoppedNode();
  const db = open(new DirectoryStore(path), [checkpoint]);
  onTestFinished(() => db.close());
  write(db, 300);
  db.connection.pragma('wal_checkpoint(RESTART)');
  const earlier = readFileSync(file);
  db.migrate('CREATE TABLE prices (cents INTEGER)', 2, 301);
  db.connection.pragma('wal_checkpoint(RESTART)');
  write(db, 302);
  const restored = await directory();
  cpSync(path, restored, { recursive: true });
  writeFileSync(join(restored, '1.sqlite'), earlier);
  expect(() => open(new DirectoryStore(restored), [checkpoint])).toThrow('is an older copy than its WAL');
});

const SECTOR_BYTES = 512;

test.each([
  ['first', 0],
  ['last', 7],
])('a database opens if a power failure during a WAL checkpoint loses the %s sector of the page with its position', async (_, sector) => {
  const { path, file, checkpoint } = await stoppedNode();
  const before = readFileSync(file);
  const running = open(new DirectoryStore(path), [checkpoint]);
  // This slot changes the length of the row, which therefore moves within its page.
  write(running, 400);
  const crashed = await directory();
  cpSync(path, crashed, { recursive: true });
  running.close();
  const torn = readFileSync(file);
  const cellPointer = running.pageBytes + 8;
  expect(torn.readUInt16BE(cellPointer)).not.toBe(before.readUInt16BE(cellPointer));
  const start = running.pageBytes + sector * SECTOR_BYTES;
  before.copy(torn, start, start, start + SECTOR_BYTES);
  writeFileSync(join(crashed, '1.sqlite'), torn);
  const db = open(new DirectoryStore(crashed), [checkpoint]);
  onTestFinished(() => db.close());
  expect(db.progress.next).toBe(401);
});

test('a database opens if a power failure loses a WAL checkpoint that directly followed the first commit of that WAL', async () => {
  const { path, file, checkpoint } = await stoppedNode();
  const before = readFileSync(file);
  const running = open(new DirectoryStore(path), [checkpoint]);
  onTestFinished(() => running.close());
  // The checkpointer's thread may copy a commit before the node has processed it.
  running.connection.pragma('wal_autocheckpoint = 1');
  write(running, 300);
  expect(readFileSync(file).equals(before)).toBe(false);
  const crashed = await directory();
  cpSync(path, crashed, { recursive: true });
  writeFileSync(join(crashed, '1.sqlite'), before);
  const db = open(new DirectoryStore(crashed), [checkpoint]);
  onTestFinished(() => db.close());
  expect(db.progress.next).toBe(301);
});
