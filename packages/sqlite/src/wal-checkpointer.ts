import * as fs from 'node:fs';
import { Worker } from 'node:worker_threads';
import type { Database } from './database.js';
import type { DatabaseFileHandles } from './database-file-handles.js';
import type { Connection } from './driver-types.js';
import { connect, driverModule } from './load-driver.js';
import { type ChecksumUpdate, type PageChecksums, writeChecksums } from './page-checksums.js';

/** Number of pending WAL frames that triggers a checkpoint. A restart after a crash reads the whole WAL. */
const CHECKPOINT_THRESHOLD_FRAMES = 4096;
/**
 * Thresholds for starting the final WAL checkpoint pass, which blocks calls: at most `frames` WAL frames remain, or writes arrive so fast
 * that a pass fails to cut the backlog to the fraction `shrinks`.
 */
const FINAL_PASS_THRESHOLDS = { frames: 256, shrinks: 3 / 4 };
/**
 * Limits in ms for a WAL checkpoint that readers hold up. `wait` is the max time for which it blocks calls until the readers finish.
 * `pause` is the delay before the next attempt if a reader still holds an older snapshot.
 */
const READER_WAIT_MS = { wait: 100, pause: 1000 };

type Frames = DatabaseFileHandles['frames'];
const pendingFrames = ({ count, checkpointed }: Frames): number => count - checkpointed;

type Task = 'copy' | 'restart' | 'close';
/**
 * The checkpoint worker's reply: `copied` once a pass has copied WAL frames into the database file, `full` if they did not fit, or an
 * error.
 */
type CheckpointReply = 'copied' | 'full' | { readonly message: string; readonly code: unknown };

/**
 * Source of the checkpoint worker, which opens the database with the same driver as the node.
 *
 * SQLite syncs the database file only after a checkpoint that reaches the end of the WAL, so the worker syncs after every pass. That leaves
 * little to sync while calls are blocked. The first write after the final pass resets the WAL, syncs its header and truncates it, so the
 * worker performs that write too. On macOS, SQLite's syncs flush the drive only with `checkpoint_fullfsync`.
 *
 * Each task first writes the checksums of the pages that it will copy.
 *
 * After a failure, the WAL may hold the only copy of the pages, and the last connection to close would delete it. A read-only connection
 * does not delete the WAL, so the worker keeps one open instead.
 */
const WORKER_SOURCE = `
  const fs = require('node:fs');
  const { fdatasyncSync } = fs;
  const writeChecksums = (update) => update && (${writeChecksums})(fs, update);
  const { parentPort, workerData: { module, path, file, lent } } = require('node:worker_threads');
  const loaded = require(module);
  const open = (only) => (loaded.DatabaseSync ? new loaded.DatabaseSync(path, { readOnly: only }) : new loaded(path, { readonly: only }));
  let db = open(false);
  db.exec('PRAGMA busy_timeout = ${READER_WAIT_MS.wait}; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = 0');
  db.exec('PRAGMA checkpoint_fullfsync = ON');
  const tasks = {
    copy: (update, reply) => {
      writeChecksums(update);
      db.exec('PRAGMA wal_checkpoint(PASSIVE)');
      fdatasyncSync(file);
      reply('copied');
    },
    'restart': (update) => {
      try {
        writeChecksums(update);
        if (db.prepare('PRAGMA wal_checkpoint(RESTART)').get().busy === 0)
          db.exec('PRAGMA user_version = ' + db.prepare('PRAGMA user_version').get().user_version);
      } finally {
        Atomics.store(lent, 0, 0);
        Atomics.notify(lent, 0);
      }
    },
    close: (update) => {
      parentPort.close();
      writeChecksums(update);
      db.close();
    },
  };
  parentPort.on('message', ({ taskId, task, update }) => {
    const reply = (outcome) => parentPort.postMessage({ taskId, outcome });
    try {
      tasks[task](update, reply);
    } catch ({ message, code, errcode }) {
      // A write that did not fit leaves the WAL intact, and can be repeated.
      if (/^(SQLITE_FULL|ENOSPC|EDQUOT)$/.test(code) || errcode === 13) return reply('full');
      const writer = db;
      try {
        db = open(true);
        db.exec('SELECT next FROM _synod');
        writer.close();
      } finally {
        reply({ message, code });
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
  #lastTaskId = 0;
  #isCheckpointing = false;
  /** The WAL frame counters at the start of the last checkpoint pass. */
  #framesAtPassStart = { count: 0, checkpointed: 0 };
  #pausedUntil = 0;
  /** True if the final pass waits for the next commit, because it would have rolled back a draft. */
  #isFinalPassDue = false;
  #isStopped = false;
  /** Holds a snapshot during a pass, which keeps the pass from copying later frames, whose checksums it has not written. */
  #reader: Connection | undefined;
  #closingUpdate: ChecksumUpdate | undefined;

  constructor(
    private readonly file: DatabaseFileHandles,
    private readonly db: Database,
    private readonly checksums: PageChecksums,
  ) {
    db.connection.pragma('wal_autocheckpoint = 0');
  }

  /** Called after each commit. Starts a checkpoint if enough frames are pending. */
  onCommit(): void {
    if (this.#isFinalPassDue) return this.#startFinalPass();
    if (this.#isCheckpointing || this.#isStopped || performance.now() < this.#pausedUntil) return;
    const { frames } = this.file;
    if (pendingFrames(frames) >= CHECKPOINT_THRESHOLD_FRAMES) this.#startPass(frames);
  }

  /** The length of the WAL, or 0 if this checkpointer no longer resets it. */
  get walFrames(): number {
    return this.#isStopped ? 0 : this.file.frames.count;
  }

  /** Starts a checkpoint unless one is running, however few frames are pending. */
  checkpointNow(): void {
    if (this.#isFinalPassDue) this.#startFinalPass();
    else if (!this.#isCheckpointing && !this.#isStopped && !this.db.checkpointerLock.isLent) this.#startPass(this.file.frames);
  }

  /** Call it before the database's connection closes, because the last connection checkpoints the WAL. */
  beforeClose(): void {
    this.#reader?.close();
    this.#reader = undefined;
    try {
      if (this.#worker === undefined && this.db.failure === undefined) this.checksums.createIfOutdated();
      // A worker may still be writing older checksums, so these are queued behind them.
      this.#closingUpdate = this.checksums.update;
      if (this.#worker === undefined && this.#closingUpdate !== undefined) writeChecksums(fs, this.#closingUpdate);
    } catch {
      // The checkpoint makes the checksums outdated, and the next start computes them again.
    }
  }

  /** Stops the worker, and calls `onClosed` once the worker has no files open. */
  close(onClosed: () => void): void {
    this.#isStopped = true;
    if (this.#worker === undefined) return onClosed();
    this.#worker.once('exit', onClosed);
    this.#postTask('close');
  }

  #startPass(frames: Frames): void {
    this.#framesAtPassStart = frames;
    this.#postTask('copy');
  }

  #postTask(task: Task): void {
    this.#isCheckpointing = task === 'copy';
    try {
      this.#worker ??= this.#startWorker();
      if (task === 'copy') {
        this.#reader ??= connect(this.file.path, { readonly: true });
        this.#reader.exec('BEGIN; SELECT next FROM _synod');
      }
      const update = task === 'close' ? this.#closingUpdate : this.checksums.update;
      this.#worker.postMessage({ taskId: ++this.#lastTaskId, task, update });
    } catch {
      this.#fallBackToAutoCheckpoint();
    }
  }

  #onReply(taskId: number, checkpointReply: CheckpointReply): void {
    if (this.#isStopped) return;
    if (taskId === this.#lastTaskId) this.#endSnapshot();
    if (typeof checkpointReply === 'object') {
      // Do not retry: a second sync would not report that the first one lost pages. After a restart, the whole WAL is checkpointed again.
      this.db.failure ??= Object.assign(new Error(checkpointReply.message), { code: checkpointReply.code });
      return;
    }
    if (taskId !== this.#lastTaskId) return;
    const { frames } = this.file;
    const pending = pendingFrames(frames);
    if (
      checkpointReply === 'full' ||
      (pending > FINAL_PASS_THRESHOLDS.frames && frames.checkpointed === this.#framesAtPassStart.checkpointed)
    ) {
      this.#isCheckpointing = false;
      this.#pausedUntil = performance.now() + READER_WAIT_MS.pause;
    } else if (pending > FINAL_PASS_THRESHOLDS.frames && pending <= pendingFrames(this.#framesAtPassStart) * FINAL_PASS_THRESHOLDS.shrinks)
      this.#startPass(frames);
    else this.#startFinalPass();
  }

  #endSnapshot(): void {
    if (this.#reader?.inTransaction) this.#reader.exec('ROLLBACK');
  }

  #startFinalPass(): void {
    this.#isFinalPassDue = !this.#isStopped && this.db.runner.drafts.isOpen;
    if (this.#isFinalPassDue || this.#isStopped) return;
    try {
      this.db.lendToCheckpointer();
    } catch {
      // The commit failed. The database reports that itself, and retries if the disk is full.
      this.#isCheckpointing = false;
      return;
    }
    this.#postTask('restart');
  }

  #startWorker(): Worker {
    const workerData = { module: driverModule(), path: this.file.path, file: this.file.file, lent: this.db.checkpointerLock.flag };
    const worker = new Worker(WORKER_SOURCE, { eval: true, workerData, execArgv: [] });
    worker.unref();
    worker.on('message', (message: { readonly taskId?: number; readonly outcome: CheckpointReply } | null) => {
      // Under `node --watch`, a worker also reports its imports.
      if (message?.taskId !== undefined) this.#onReply(message.taskId, message.outcome);
    });
    // Fall back to SQLite's automatic checkpoints when the worker exits. An error also makes it exit, so errors need no handling.
    worker.on('error', () => {}).on('exit', () => this.#fallBackToAutoCheckpoint());
    return worker;
  }

  #fallBackToAutoCheckpoint(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
    this.#endSnapshot();
    Atomics.store(this.db.checkpointerLock.flag, 0, 0);
    if (!this.#isStopped) this.db.connection.pragma('wal_autocheckpoint = 1000');
    this.#isStopped = true;
  }
}
