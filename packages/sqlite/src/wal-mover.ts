import { statSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import type { Database } from './database.js';
import { driverModule } from './driver.js';
import type { OpenFile } from './open-file.js';

/** ms between two moves, while there are commits. */
const EVERY = 1000;
/** Bytes of a WAL that is worth a thread. */
const WORTH = 4 * 1024 * 1024;
/** Frames of a WAL that is to begin anew, once no more than this part of it is left. */
const LONG = 16_384;
const LEFT = 1 / 32;

/** Bytes of the WAL that are read before commits write over them. */
const AHEAD = 16 * 1024 * 1024;

/**
 * Opens the database by the same driver, and moves what is in the WAL whenever it is told to. Frames do not end where the pages of the system do, so a
 * commit would have to wait for the old content of a page that has left the cache: the thread reads where commits go next, which may be the beginning.
 */
const PROGRAM = `
  const { openSync, readSync, closeSync } = require('node:fs');
  const { parentPort, workerData: { module, path } } = require('node:worker_threads');
  const loaded = require(module);
  const db = new (loaded.DatabaseSync ?? loaded)(path);
  db.exec('PRAGMA busy_timeout = 5000; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0');
  const move = db.prepare('PRAGMA wal_checkpoint(PASSIVE)');
  const frameBytes = 24 + db.prepare('PRAGMA page_size').get().page_size;
  const room = Buffer.allocUnsafe(256 * 1024);
  const readAhead = (places) => {
    const wal = openSync(path + '-wal', 'r');
    for (const from of places)
      for (let at = from; at < from + ${AHEAD} && readSync(wal, room, 0, room.length, at) > 0; ) at += room.length;
    closeSync(wal);
  };
  parentPort.on('message', (isOver) => {
    if (isOver) {
      db.close();
      return parentPort.close();
    }
    const moved = move.get();
    parentPort.postMessage(moved);
    readAhead([Math.max(0, moved.log) * frameBytes, 0]);
  });`;

/**
 * Moves what is in the WAL to the database's file, in a thread: it waits for the disk, and the node would stand still meanwhile. SQLite begins a WAL anew only at a
 * moment when all of it was moved, which never comes under load; so the connection that writes moves the rest of a long one. The thread goes on until that is little,
 * for the node stands still while it is synced.
 */
export class WalMover {
  #worker: Worker | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;

  constructor(
    private readonly file: OpenFile,
    private readonly db: Database,
  ) {
    db.movesWal = false;
  }

  /** Something was committed. */
  committed(): void {
    if (this.#timer !== undefined || this.db.isMoving || this.#isOver) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#move();
    }, EVERY).unref();
  }

  /** `closed` is called once the thread has no file open any more. */
  close(closed: () => void): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
    if (this.#worker === undefined) return closed();
    this.#worker.once('exit', closed).postMessage(true);
  }

  #move(): void {
    this.#worker ??= this.#start();
    if (this.#worker === undefined) return;
    this.db.isMoving = true;
    this.#worker.postMessage(false);
  }

  #finish(): void {
    try {
      this.db.commit();
      const { count, moved } = this.file.frames;
      if (count - moved <= count * LEFT) this.db.moveWal();
      else this.#move();
    } catch {
      // The disk may be full. If a commit failed, the next call throws that again, and the node stops in order.
    }
  }

  #start(): Worker | undefined {
    const size = statSync(`${this.file.path}-wal`, { throwIfNoEntry: false })?.size ?? 0;
    if (size < WORTH) return undefined;
    const worker = new Worker(PROGRAM, { eval: true, workerData: { module: driverModule(), path: this.file.path }, execArgv: [] });
    worker.unref();
    worker.on('message', ({ log, checkpointed }: { readonly log: number; readonly checkpointed: number }) => {
      this.db.isMoving = false;
      // As long as somebody reads an older state, there is no end.
      if (!this.#isOver && log > LONG && checkpointed === log) this.#finish();
    });
    const ended = (): void => {
      if (this.#isOver) return;
      this.#isOver = true;
      this.db.isMoving = false;
      this.db.movesWal = true;
    };
    worker.on('error', ended).on('exit', ended);
    return worker;
  }
}
