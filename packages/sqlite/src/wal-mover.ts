import { Worker } from 'node:worker_threads';
import type { Database } from './database.js';
import { driverModule } from './driver.js';
import type { OpenFile } from './open-file.js';

/** Frames of a WAL that are worth moving. A start after a crash reads all of it. */
const WORTH = 4096;
/** Calls wait while the rest is moved: once that is so few frames, or once a move has not brought it down to this part, since calls write too fast. */
const REST = { frames: 256, shrinks: 3 / 4 };
/** ms for which calls wait until others have ended their reads, and ms until the next attempt if somebody goes on reading an older state. */
const READERS = { wait: 100, pause: 1000 };

type Frames = OpenFile['frames'];
const leftOf = ({ count, moved }: Frames): number => count - moved;

type Task = 'move' | 'begin anew' | 'close';
/** That a move is done, or what went wrong. */
type Answer = 'moved' | { readonly message: string; readonly code: unknown };

/**
 * Opens the database by the same driver. SQLite syncs the file only after a move that reaches the end of the WAL, so the thread does that after each: little is
 * left to sync while calls wait. The first write after the last move begins the WAL anew, syncs its header, and cuts it off: so that write is the thread's, too.
 *
 * After a failure only the WAL may have what was to be moved, and the last connection to close would delete it. One that only reads does not, so it stays instead.
 */
const PROGRAM = `
  const { fdatasyncSync } = require('node:fs');
  const { parentPort, workerData: { module, path, file, lent } } = require('node:worker_threads');
  const loaded = require(module);
  const open = (only) => (loaded.DatabaseSync ? new loaded.DatabaseSync(path, { readOnly: only }) : new loaded(path, { readonly: only }));
  let db = open(false);
  db.exec('PRAGMA busy_timeout = ${READERS.wait}; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = 0');
  const tasks = {
    move: () => {
      db.exec('PRAGMA wal_checkpoint(PASSIVE)');
      fdatasyncSync(file);
      parentPort.postMessage('moved');
    },
    'begin anew': () => {
      try {
        if (db.prepare('PRAGMA wal_checkpoint(RESTART)').get().busy === 0)
          db.exec('PRAGMA user_version = ' + db.prepare('PRAGMA user_version').get().user_version);
      } finally {
        Atomics.store(lent, 0, 0);
        Atomics.notify(lent, 0);
      }
    },
    close: () => {
      parentPort.close();
      db.close();
    },
  };
  parentPort.on('message', (task) => {
    try {
      tasks[task]();
    } catch ({ message, code }) {
      const writer = db;
      try {
        db = open(true);
        db.exec('SELECT next FROM _synod');
        writer.close();
      } finally {
        parentPort.postMessage({ message, code });
      }
    }
  });`;

/**
 * Moves what is in the WAL to the database's file, in a thread: it waits for the disk, and the node would stand still meanwhile. SQLite begins a WAL anew only at a
 * moment when all of it was moved, which never comes under load. So the thread goes on until little is left, and is then lent the database for the rest.
 */
export class WalMover {
  #worker: Worker | undefined;
  #isMoving = false;
  /** When the last move began. */
  #before = { count: 0, moved: 0 };
  #restsUntil = 0;
  #isOver = false;

  constructor(
    private readonly file: OpenFile,
    private readonly db: Database,
  ) {
    db.movesWal = false;
  }

  /** Something was committed. */
  committed(): void {
    if (this.#isMoving || this.#isOver || performance.now() < this.#restsUntil) return;
    const { frames } = this.file;
    if (leftOf(frames) >= WORTH) this.#move(frames);
  }

  /** `closed` is called once the thread has no file open any more. */
  close(closed: () => void): void {
    this.#isOver = true;
    if (this.#worker === undefined) return closed();
    this.#worker.once('exit', closed);
    this.#ask('close');
  }

  #move(frames: Frames): void {
    this.#before = frames;
    this.#ask('move');
  }

  #ask(task: Task): void {
    this.#isMoving = task === 'move';
    try {
      this.#worker ??= this.#start();
      this.#worker.postMessage(task);
    } catch {
      this.#goOnWithoutThread();
    }
  }

  #answered(answer: Answer): void {
    if (this.#isOver) return;
    if (typeof answer === 'object') {
      // A second sync would not tell that the first has lost pages. After a start, all of the WAL is moved again.
      this.db.trouble ??= Object.assign(new Error(answer.message), { code: answer.code });
      return;
    }
    const { frames } = this.file;
    const left = leftOf(frames);
    if (left > REST.frames && frames.moved === this.#before.moved) {
      this.#isMoving = false;
      this.#restsUntil = performance.now() + READERS.pause;
    } else if (left > REST.frames && left <= leftOf(this.#before) * REST.shrinks) this.#move(frames);
    else this.#beginAnew();
  }

  #beginAnew(): void {
    try {
      this.db.lend();
    } catch {
      // The disk may be full. The next call throws that again, and the node stops in order.
      return;
    }
    this.#ask('begin anew');
  }

  #start(): Worker {
    const workerData = { module: driverModule(), path: this.file.path, file: this.file.file, lent: this.db.lent };
    const worker = new Worker(PROGRAM, { eval: true, workerData, execArgv: [] });
    worker.unref();
    worker.on('message', (answer: Answer) => this.#answered(answer));
    // After an error it exits.
    worker.on('error', () => {}).on('exit', () => this.#goOnWithoutThread());
    return worker;
  }

  #goOnWithoutThread(): void {
    this.#worker = undefined;
    Atomics.store(this.db.lent, 0, 0);
    if (!this.#isOver) this.db.movesWal = true;
    this.#isOver = true;
  }
}
