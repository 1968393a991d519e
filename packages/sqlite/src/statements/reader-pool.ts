import { StoppedError } from '@synod/core';
import type { Database } from '../database.js';
import { withRecursionLimit } from '../recursion-limit.js';
import { sqliteError } from '../result-codes.js';
import { Placeholders } from '../sql-text.js';
import type { Request } from './compiled-statement.js';
import { ReaderProcess } from './reader-process.js';
import { RESULT_LIMIT, type ResultLimit, resultTooLargeError } from './result-limit.js';
import { asTransactionError, decodeArguments, type RawResult } from './values.js';

/** Numbers of reader processes of one replica. Up to `eager` start on demand, and further ones only for snapshots that keep waiting. */
const PROCESSES = { eager: 4, max: 16 };
/** Interval in ms at which waiting snapshots are checked. At most one further process starts in each. */
const TICK_MS = 100;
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

/** A snapshot that waits for a process. */
interface Waiter {
  /** The time from which it accepts a process that holds other snapshots. */
  readonly sharesAt: number;
  readonly expiresAt: number;
  /** Receives the process, or undefined if the wait has ended without one. */
  resolve(reader: Reader | undefined): void;
}

const lostSnapshotError = (): Error =>
  sqliteError('BUSY', `this read shared its process with one that timed out, because more than ${PROCESSES.max} were open. Run it again`);

const stoppedError = (): Error => new StoppedError('STOPPED', 'the node has stopped, and its database is closed');

const asBuffer = (value: unknown): unknown =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value;

/**
 * The reader processes of one replica, which run its read-only transactions and its long reads. A timeout kills a process with all its
 * snapshots, so each snapshot waits for a process of its own. It shares one only as an alternative to failing at its deadline.
 */
export class ReaderPool {
  readonly #readers = new Set<Reader>();
  readonly #waiters = new Set<Waiter>();
  #ticker: NodeJS.Timeout | undefined;
  #lastId = 0;
  #isClosed = false;

  /** Opens a snapshot of a database on disk, with all writes that it has applied. Rejects with `SQLITE_BUSY` after `deadlineMs`. */
  async open(db: Database, deadlineMs: number): Promise<Snapshot> {
    const end = performance.now() + deadlineMs;
    db.commitWrites();
    await db.walResetGate?.pass(deadlineMs / 2);
    const busyError = (): Error => sqliteError('BUSY', `no reader process was free within ${deadlineMs} ms. Read again later`);
    for (;;) {
      const reader = this.#isClosed ? undefined : await this.#acquire(end - deadlineMs / 2, end);
      if (reader === undefined) throw this.#isClosed ? stoppedError() : busyError();
      const id = ++this.#lastId;
      const snapshot = this.#snapshotIn(reader, id);
      let timer: NodeJS.Timeout | undefined;
      try {
        await new Promise((resolve, reject) => {
          timer = setTimeout(() => reject(busyError()), Math.max(0, end - performance.now()));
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
    for (const waiter of this.#waiters) this.#answer(waiter, undefined);
    for (const { process } of this.#readers) process.kill(stoppedError());
  }

  #acquire(sharesAt: number, expiresAt: number): Promise<Reader | undefined> {
    return new Promise((resolve) => {
      this.#waiters.add({ sharesAt, expiresAt, resolve });
      this.#dispatch();
      if (this.#waiters.size > 0) this.#ticker ??= setInterval(() => this.#tick(), TICK_MS);
    });
  }

  /** Gives free processes to the waiting snapshots, in order of arrival. */
  #dispatch(): void {
    for (const waiter of this.#waiters) {
      const free = [...this.#readers].find(({ snapshots }) => snapshots === 0);
      if (free === undefined && this.#readers.size >= PROCESSES.eager) return;
      this.#answer(waiter, free ?? this.#start());
    }
  }

  #tick(): void {
    const now = performance.now();
    if (this.#readers.size < PROCESSES.max && [...this.#readers].every(({ process }) => process.hasReplied)) this.#start();
    this.#dispatch();
    const betweenStatements = [...this.#readers].filter(({ process }) => !process.isBusy);
    const canShare = this.#readers.size >= PROCESSES.max && betweenStatements.length > 0;
    for (const waiter of this.#waiters)
      if (now >= waiter.expiresAt) this.#answer(waiter, undefined);
      else if (canShare && now >= waiter.sharesAt) this.#answer(waiter, betweenStatements.sort((a, b) => a.snapshots - b.snapshots)[0]);
  }

  #answer(waiter: Waiter, reader: Reader | undefined): void {
    if (reader !== undefined) {
      clearTimeout(reader.idleTimer);
      reader.snapshots++;
    }
    this.#waiters.delete(waiter);
    waiter.resolve(reader);
    if (this.#waiters.size > 0) return;
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  #start(): Reader {
    const onEnd = (): void => {
      this.#readers.delete(reader);
      this.#dispatch();
    };
    const reader: Reader = { process: new ReaderProcess(onEnd), snapshots: 0 };
    this.#readers.add(reader);
    return reader;
  }

  #release(reader: Reader): void {
    if (--reader.snapshots > 0) return;
    reader.idleTimer = setTimeout(() => this.#readers.size > 1 && reader.process.kill(stoppedError()), IDLE_MS).unref();
    this.#dispatch();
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
