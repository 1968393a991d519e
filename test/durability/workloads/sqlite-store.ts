import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { NodeDisk } from '@synod/storage-file';
import { DirectoryStore } from '../../../packages/sqlite/dist/directory-store.js';
import type { NamedWriteDatabase } from '../../../packages/sqlite/dist/legacy/named-write-database.js';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { MemoryDatabaseStore } from '../../../packages/sqlite/dist/memory-database-store.js';
import { damageOf } from '../../../packages/sqlite/dist/page-checksums.js';
import { isOlderThanWal } from '../../../packages/sqlite/dist/stale-file-detector.js';
import { openerOf } from '../../sqlite/execute.js';
import { done } from '../../support/storage.js';
import type { Workload } from '../workload.js';

const STATE = 'a/state/shop';
const opener = openerOf('CREATE TABLE items (id INTEGER PRIMARY KEY, data BLOB)');

/** A checkpoint, after which the node may truncate its log; or the end of a pass of the thread that copies the WAL into the database. */
type Acknowledgment = { readonly file: string; readonly rows: number } | 'WAL copied';

/** The number of rows in each database file, or the reason why the file is unusable. */
type State = ReadonlyMap<string, number | string>;

const insert = (db: NamedWriteDatabase, rows: number): void => {
  for (let i = 0; i < rows; i++) {
    const fail = (error: unknown): never => assert.fail(error as Error);
    db.call(
      db.progress.next,
      (tables) => Uint8Array.of(tables.prepare('INSERT INTO items (data) VALUES (zeroblob(3000))').run().changes),
      fail,
    );
    db.commit();
  }
};

export const rowsIn = (path: string): number | string => {
  if (isOlderThanWal(path)) return 'it counts as an older copy than its WAL';
  const damage = damageOf(path);
  if (damage !== undefined) return `it counts as damaged: ${damage}`;
  const db = connect(path);
  try {
    const verdict = db.pragma('integrity_check', { simple: true }) as string;
    return verdict === 'ok' ? (db.prepare('SELECT count(*) FROM items').pluck().get() as number) : verdict;
  } catch (error) {
    return (error as Error).message;
  } finally {
    db.close();
  }
};

const storeWorkload = (
  script: (
    store: DirectoryStore,
    checkpoint: (db: NamedWriteDatabase) => Promise<void>,
    acknowledge: (event: 'WAL copied') => void,
  ) => Promise<void>,
): Workload<Acknowledgment, State> => ({
  async run(directory, acknowledge) {
    // The node's storage creates the data directory durably.
    const disk = new NodeDisk(join(directory, 'a'));
    await done(disk.lock());
    const store = new DirectoryStore(join(directory, STATE));
    const checkpoint = async (db: NamedWriteDatabase): Promise<void> => {
      const [file, rows] = Buffer.from(store.onDisk.checkpoint(db)).toString().split(' ').slice(2);
      await store.onDisk.sync();
      acknowledge({ file: `${file}.sqlite`, rows: Number(rows) });
      store.onDisk.saved(db);
    };
    await script(store, checkpoint, acknowledge);
    await done(disk.unlock());
  },
  async recover(directory) {
    const state = join(directory, STATE);
    if (!existsSync(state)) mkdirSync(state, { recursive: true });
    return new Map(readdirSync(state).flatMap((name) => (name.endsWith('.sqlite') ? [[name, rowsIn(join(state, name))] as const] : [])));
  },
  check(state, acknowledged) {
    const last = acknowledged.findLast((each) => each !== 'WAL copied');
    if (last === undefined) return;
    const found = state.get(last.file) ?? 'it is missing';
    assert(typeof found === 'number' && found >= last.rows, `the checkpoint refers to ${last.rows} rows in ${last.file}; found: ${found}`);
  },
});

export const sqliteStoreWorkload = storeWorkload(async (store, checkpoint) => {
  const db = store.create(opener);
  for (let round = 0; round < 2; round++) {
    insert(db, 2);
    await checkpoint(db);
  }
  insert(db, 2);
  db.close();
});

export const sqliteSnapshotWorkload: Workload<Acknowledgment, State> = {
  ...storeWorkload(async (store, checkpoint) => {
    const old = store.create(opener);
    insert(old, 1);
    await checkpoint(old);
    const donor = new MemoryDatabaseStore();
    const source = donor.create(opener);
    insert(source, 5);
    const receiver = store.receiveSnapshot();
    // Mark the file as a WAL database, as a donor on disk does. SQLite would otherwise convert it, and sync it in doing so.
    receiver.add(Buffer.concat([...donor.pagesOf(source)]).fill(2, 18, 20));
    const db = receiver.open(opener);
    old.close();
    await checkpoint(db);
    db.close();
  }),
  checkOrder(model, acknowledgment) {
    if (typeof acknowledgment === 'object' && acknowledgment.file === '2.sqlite')
      assert(model.syncCount(`${STATE}/2.sqlite`) > 1, 'a large snapshot is synced only at its end, which stalls the log');
  },
};

/** Inserts rows until the thread that copies the WAL has started. Resolves to that thread after its first pass. */
const fillWal = async (db: NamedWriteDatabase): Promise<Worker> => {
  const started = once(process, 'worker');
  insert(db, 12);
  const [worker] = (await started) as [Worker];
  worker.ref();
  await once(worker, 'message');
  return worker;
};

export const walResetWorkload = storeWorkload(async (store, checkpoint) => {
  const db = store.create(opener);
  insert(db, 2);
  await checkpoint(db);
  const worker = await fillWal(db);
  insert(db, 1);
  await checkpoint(db);
  db.close();
  await once(worker, 'exit');
});

export const walReaderWorkload: Workload<Acknowledgment, State> = {
  ...storeWorkload(async (store, checkpoint, acknowledge) => {
    const db = store.create(opener);
    insert(db, 2);
    await checkpoint(db);
    // The reader keeps the thread from reaching the end of the WAL, so SQLite itself does not sync the database file.
    const reader = store.readerOf(db);
    reader.exec('BEGIN; SELECT count(*) FROM items');
    const worker = await fillWal(db);
    acknowledge('WAL copied');
    reader.close();
    db.close();
    await once(worker, 'exit');
  }),
  checkOrder(model, acknowledgment) {
    if (acknowledgment === 'WAL copied')
      assert(!model.unsynced.includes(`data of ${STATE}/1.sqlite`), 'copied pages are left for the final pass to sync, which blocks calls');
  },
};
