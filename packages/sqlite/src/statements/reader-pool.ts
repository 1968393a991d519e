import { StoppedError } from '@synod/core';
import type { Database } from '../database.js';
import { withRecursionLimit } from '../recursion-limit.js';
import { sqliteError } from '../result-codes.js';
import { Placeholders } from '../sql-text.js';
import type { Request } from './compiled-statement.js';
import { ReaderProcess } from './reader-process.js';
import { RESULT_LIMIT, type ResultLimit, resultTooLargeError } from './result-limit.js';
import { asTransactionError, decodeArguments, type RawResult } from './values.js';

/** Max number of reader processes of one replica. Each serves one snapshot, except that the newest takes all that find no free one. */
const MAX_PROCESSES = 4;
/** Time in ms after which an unused process ends, unless it is the only one. */
const IDLE_MS = 30_000;

/** A WAL snapshot of a database file, in a reader process. */
export interface Snapshot {
  /** Runs a query. With `truncateAt`, it returns the rows up to the first that exceeds that limit, instead of failing at `RESULT_LIMIT`. */
  read(request: Request, truncateAt?: ResultLimit): Promise<RawResult>;
  /** Releases the snapshot after its pending reads. */
  close(): void;
  /** Releases the snapshot at once, and ends its pending reads, which reject with `error`. */
  abort(error: Error): void;
}

interface Reader {
  readonly process: ReaderProcess;
  snapshots: number;
  idleTimer?: NodeJS.Timeout;
}

const lostSnapshotError = (): Error =>
  sqliteError('BUSY', `this read shared its process with one that timed out, because more than ${MAX_PROCESSES} were open. Run it again`);

const stoppedError = (): Error => new StoppedError('STOPPED', 'the node has stopped, and its database is closed');

const asBuffer = (value: unknown): unknown =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value;

/** The reader processes of one replica, which run its read-only transactions and its long reads. */
export class ReaderPool {
  readonly #readers = new Set<Reader>();
  #lastId = 0;
  #isClosed = false;

  /** Opens a snapshot of a database on disk, with all writes that it has applied. Rejects with `SQLITE_BUSY` after `deadlineMs`. */
  async open(db: Database, deadlineMs: number): Promise<Snapshot> {
    const end = performance.now() + deadlineMs;
    db.commitWrites();
    await db.walResetGate?.pass(deadlineMs / 2);
    for (;;) {
      if (this.#isClosed) throw stoppedError();
      const reader = this.#acquire();
      const id = ++this.#lastId;
      const snapshot = this.#snapshotIn(reader, id);
      let timer: NodeJS.Timeout | undefined;
      try {
        await new Promise((resolve, reject) => {
          const expire = (): void => reject(sqliteError('BUSY', `no reader process was free within ${deadlineMs} ms. Read again later`));
          timer = setTimeout(expire, Math.max(0, end - performance.now()));
          reader.process.request('open', id, db.path).then(resolve, reject);
        });
        return snapshot;
      } catch (error) {
        snapshot.close();
        // Try another process if this one was killed for a neighbour's timeout.
        const wasKilled = !this.#readers.has(reader) && asTransactionError(error).code === 'SQLITE_BUSY';
        if (!wasKilled) throw error;
      } finally {
        clearTimeout(timer);
      }
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { process } of this.#readers) process.kill(stoppedError());
  }

  #acquire(): Reader {
    const all = [...this.#readers];
    const reader = all.find(({ snapshots }) => snapshots === 0) ?? all[MAX_PROCESSES - 1] ?? this.#start();
    clearTimeout(reader.idleTimer);
    reader.snapshots++;
    return reader;
  }

  #start(): Reader {
    const reader: Reader = { process: new ReaderProcess(() => this.#readers.delete(reader)), snapshots: 0 };
    this.#readers.add(reader);
    return reader;
  }

  #release(reader: Reader): void {
    if (--reader.snapshots > 0) return;
    reader.idleTimer = setTimeout(() => this.#readers.size > 1 && reader.process.kill(stoppedError()), IDLE_MS).unref();
  }

  #snapshotIn(reader: Reader, id: number): Snapshot {
    let pendingReads = 0;
    let isClosed = false;
    let abortedBy: Error | undefined;
    const close = (): void => {
      if (isClosed) return;
      isClosed = true;
      // Ignore errors, since a process that has ended has no connection left to close.
      const closed = reader.process.request('close', id).catch(() => {});
      if (pendingReads === 0) this.#release(reader);
      else void closed.then(() => this.#release(reader));
    };
    return {
      read: async ({ sql, values, bigints }, truncateAt) => {
        pendingReads++;
        try {
          const bound = new Placeholders(sql).fill(decodeArguments(values));
          const answer = await reader.process.request('read', id, withRecursionLimit(sql), bound, bigints, truncateAt ?? RESULT_LIMIT);
          const { columns, rows, isComplete } = answer as { columns: string[]; rows: unknown[][]; isComplete: boolean };
          if (!isComplete && truncateAt === undefined) throw resultTooLargeError();
          return { columns, values: rows.map((row) => row.map(asBuffer)), rowsAffected: 0, lastInsertRowid: undefined };
        } catch (error) {
          throw abortedBy ?? asTransactionError(error);
        } finally {
          pendingReads--;
        }
      },
      close,
      abort: (error) => {
        abortedBy = error;
        if (pendingReads > 0) reader.process.kill(lostSnapshotError());
        close();
      },
    };
  }
}
