import { Worker } from 'node:worker_threads';
import type { Database } from './database.js';
import type { DatabaseFileHandles } from './database-file-handles.js';
import { driverModule } from './driver.js';

/** Number of pending WAL frames that triggers a checkpoint. A restart after a crash reads the whole WAL. */
const CHECKPOINT_THRESHOLD_FRAMES = 4096;
/**
 * Thresholds for the final checkpoint pass, which blocks calls. It starts once at most `frames` remain, or once a pass fails to cut the
 * backlog to the fraction `shrinks` because calls write too fast.
 */
const FINAL_PASS_THRESHOLDS = { frames: 256, shrinks: 3 / 4 };
/**
 * `wait`: max time in ms that calls are blocked waiting for readers to finish. `pause`: delay in ms before the next attempt if a reader
 * still holds an older snapshot.
 */
const READER_WAIT_MS = { wait: 100, pause: 1000 };

type Frames = DatabaseFileHandles['frames'];
const leftOf = ({ count, moved }: Frames): number => count - moved;

type Task = 'move' | 'begin anew' | 'close';
/** The worker's reply: `moved` when a checkpoint pass is done, or an error. */
type CheckpointReply = 'moved' | { readonly message: string; readonly code: unknown };

/**
 * Source of the checkpoint worker, which opens the database with the same driver as the node.
 *
 * SQLite syncs the database file only after a checkpoint that reaches the end of the WAL, so the worker syncs after every pass. That leaves
 * little to sync while calls are blocked. The first write after the final pass resets the WAL, syncs its header and truncates it, so the
 * worker performs that write too.
 *
 * After a failure, the WAL may hold the only copy of the pages, and the last connection to close would delete it. A read-only connection
 * does not delete the WAL, so the worker keeps one open instead.
 */
const WORKER_SOURCE = `
  const { fdatasyncSync } = require('node:fs');
  const { parentPort, workerData: { module, path, file, lent } } = require('node:worker_threads');
  const loaded = require(module);
  const open = (only) => (loaded.DatabaseSync ? new loaded.DatabaseSync(path, { readOnly: only }) : new loaded(path, { readonly: only }));
  let db = open(false);
  db.exec('PRAGMA busy_timeout = ${READER_WAIT_MS.wait}; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = 0');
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
 * WAL checkpointer: copies WAL frames into the database file in a worker thread, so that the disk waits do not stall the node. SQLite
 * resets a WAL only when it is fully checkpointed, which never happens under load. So the worker repeats passes until little is left, and
 * then gets exclusive use of the database for the remainder.
 */
export class WalCheckpointer {
  #worker: Worker | undefined;
  #isMoving = false;
  /** The WAL frame counters at the start of the last checkpoint pass. */
  #before = { count: 0, moved: 0 };
  #restsUntil = 0;
  #isOver = false;

  constructor(
    private readonly file: DatabaseFileHandles,
    private readonly db: Database,
  ) {
    db.movesWal = false;
  }

  /** Called after each commit. Starts a checkpoint if enough frames are pending. */
  committed(): void {
    if (this.#isMoving || this.#isOver || performance.now() < this.#restsUntil) return;
    const { frames } = this.file;
    if (leftOf(frames) >= CHECKPOINT_THRESHOLD_FRAMES) this.#move(frames);
  }

  /** Stops the worker, and calls `closed` once the worker has no files open. */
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

  #answered(checkpointReply: CheckpointReply): void {
    if (this.#isOver) return;
    if (typeof checkpointReply === 'object') {
      // Do not retry: a second sync would not report that the first one lost pages. After a restart, the whole WAL is checkpointed again.
      this.db.trouble ??= Object.assign(new Error(checkpointReply.message), { code: checkpointReply.code });
      return;
    }
    const { frames } = this.file;
    const left = leftOf(frames);
    if (left > FINAL_PASS_THRESHOLDS.frames && frames.moved === this.#before.moved) {
      this.#isMoving = false;
      this.#restsUntil = performance.now() + READER_WAIT_MS.pause;
    } else if (left > FINAL_PASS_THRESHOLDS.frames && left <= leftOf(this.#before) * FINAL_PASS_THRESHOLDS.shrinks) this.#move(frames);
    else this.#beginAnew();
  }

  #beginAnew(): void {
    try {
      this.db.lend();
    } catch {
      // The commit failed, perhaps on a full disk. The next call rethrows the error, and the node shuts down in an orderly way.
      return;
    }
    this.#ask('begin anew');
  }

  #start(): Worker {
    const workerData = { module: driverModule(), path: this.file.path, file: this.file.file, lent: this.db.lent };
    const worker = new Worker(WORKER_SOURCE, { eval: true, workerData, execArgv: [] });
    worker.unref();
    worker.on('message', (checkpointReply: CheckpointReply) => this.#answered(checkpointReply));
    // The worker exits after an error, so the exit handler covers both cases.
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
