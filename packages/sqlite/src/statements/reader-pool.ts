import { StoppedError } from '@synod/core';
import type { Database } from '../database.js';
import { Placeholders } from '../placeholders.js';
import { withRecursionLimit } from '../recursion-limit.js';
import { sqliteError } from '../result-codes.js';
import { isSchemaChange } from '../sql-text.js';
import type { Request } from './compiled-statement.js';
import type { LoggedStatement } from './entry.js';
import { ReaderProcess } from './reader-process.js';
import { RESULT_LIMIT, type ResultLimit, resultTooLargeError } from './result-limit.js';
import { asTransactionError, decodeArguments, type RawResult } from './values.js';

/**
 * Numbers of reader processes of one replica. Up to `eager` start on demand, and up to `busy` for snapshots that keep waiting. Further ones
 * start only if a snapshot has waited for half its deadline, and open transactions hold processes without using them.
 */
const PROCESSES = { eager: 4, busy: 16, max: 64 };
/** Interval in ms at which waiting snapshots are checked. At most one further process starts in each. */
const TICK_MS = 100;
/** Time in ms after which an unused process ends. */
const IDLE_MS = 60_000;

/** A snapshot of a database, in a reader process. */
export interface Snapshot {
  /** Runs a query. With `truncateAt`, it returns the rows up to the first that exceeds that limit, instead of failing at `RESULT_LIMIT`. */
  read(request: Request, truncateAt?: ResultLimit): Promise<RawResult>;
  /** Releases the snapshot after its pending reads. */
  close(): void;
  /** Releases the snapshot at once, and ends its pending reads, which reject with `error`. */
  abort(error: Error): void;
}

/** A transaction to run and roll back, to find out whether its last statement ends. */
export interface DryRun {
  /** The path of the database, or its contents. */
  readonly source: string | Uint8Array;
  readonly areKeysOff: boolean;
  readonly statements: readonly LoggedStatement<string>[];
}

/** A snapshot that waits for a process. */
interface Waiter {
  readonly overdueAt: number;
  readonly expiresAt: number;
  /** Receives the process, or undefined if the wait has ended without one. */
  resolve(reader: ReaderProcess | undefined): void;
}

const stoppedError = (): Error => new StoppedError('STOPPED', 'the node has stopped, and its database is closed');

const asBuffer = (value: unknown): unknown =>
  value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value;

const boundValues = (sql: string, values: Uint8Array): readonly unknown[] => new Placeholders(sql).fill(decodeArguments(values));

/**
 * The child processes of one replica, which run its read-only transactions, long reads and dry runs. A timeout kills the process, so each
 * has one user at a time.
 */
export class ReaderPool {
  readonly #readers = new Set<ReaderProcess>();
  /** The unused processes, each with the timer that ends it. */
  readonly #idle = new Map<ReaderProcess, NodeJS.Timeout>();
  readonly #waiters = new Set<Waiter>();
  #ticker: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** Opens a snapshot with all writes that the database has applied. Rejects with `SQLITE_BUSY` after `deadlineMs`. */
  async open(db: Database, deadlineMs: number): Promise<Snapshot> {
    const end = performance.now() + deadlineMs;
    const source = db.path ?? db.serialize();
    db.commitWrites();
    await db.walResetGate?.pass(deadlineMs / 2);
    const busyError = (): Error => sqliteError('BUSY', `no reader process was free within ${deadlineMs} ms. Read again later`);
    const reader = this.#isClosed ? undefined : await this.#acquire(end - deadlineMs / 2, end);
    if (reader === undefined) throw this.#isClosed ? stoppedError() : busyError();
    const snapshot = this.#snapshotIn(reader);
    let timer: NodeJS.Timeout | undefined;
    try {
      await new Promise((resolve, reject) => {
        timer = setTimeout(() => reject(busyError()), Math.max(0, end - performance.now()));
        reader.request('open', source).then(resolve, reject);
      });
      return snapshot;
    } catch (error) {
      snapshot.close();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Starts a dry run, without waiting for readers. `ended` resolves to false if `cancel` has stopped it. */
  dryRun({ source, areKeysOff, statements }: DryRun): { readonly ended: Promise<boolean>; cancel(): void } {
    if (this.#isClosed) throw stoppedError();
    const bound = statements.map(([sql, values]) => [isSchemaChange(sql) ? sql : withRecursionLimit(sql), boundValues(sql, values)]);
    const reader = this.#take();
    let state: 'running' | 'ended' | 'cancelled' = 'running';
    const ended = reader
      .request('dryRun', source, areKeysOff, bound)
      .then(
        () => state === 'running',
        (error) => (state === 'cancelled' ? false : Promise.reject(error)),
      )
      .finally(() => {
        state = 'ended';
        this.#release(reader);
      });
    const cancel = (): void => {
      if (state !== 'running') return;
      state = 'cancelled';
      reader.kill(stoppedError());
    };
    return { ended, cancel };
  }

  close(): void {
    this.#isClosed = true;
    for (const waiter of this.#waiters) this.#answer(waiter, undefined);
    for (const reader of this.#readers) reader.kill(stoppedError());
  }

  #acquire(overdueAt: number, expiresAt: number): Promise<ReaderProcess | undefined> {
    return new Promise((resolve) => {
      this.#waiters.add({ overdueAt, expiresAt, resolve });
      this.#dispatch();
      if (this.#waiters.size > 0) this.#ticker ??= setInterval(() => this.#tick(), TICK_MS);
    });
  }

  /** Gives free processes to the waiting snapshots, in order of arrival. */
  #dispatch(): void {
    for (const waiter of this.#waiters) {
      if (this.#idle.size === 0 && this.#readers.size >= PROCESSES.eager) return;
      this.#answer(waiter, this.#take());
    }
  }

  #tick(): void {
    const now = performance.now();
    for (const waiter of this.#waiters) if (now >= waiter.expiresAt) this.#answer(waiter, undefined);
    const readers = [...this.#readers];
    const next = [...this.#waiters].find(({ overdueAt }) => readers.length < PROCESSES.busy || now >= overdueAt);
    const hasCapacity = readers.length < PROCESSES.max && readers.filter(({ isBusy }) => isBusy).length < PROCESSES.busy;
    if (next !== undefined && hasCapacity && readers.every(({ hasReplied }) => hasReplied)) this.#answer(next, this.#take());
  }

  #answer(waiter: Waiter, reader: ReaderProcess | undefined): void {
    this.#waiters.delete(waiter);
    waiter.resolve(reader);
    if (this.#waiters.size > 0) return;
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  /** Returns the process that was used last, so that the others expire, or starts one. */
  #take(): ReaderProcess {
    const reader: ReaderProcess =
      [...this.#idle.keys()].at(-1) ??
      new ReaderProcess(() => {
        this.#leaveIdle(reader);
        this.#readers.delete(reader);
        this.#dispatch();
      });
    this.#leaveIdle(reader);
    this.#readers.add(reader);
    return reader;
  }

  #leaveIdle(reader: ReaderProcess): void {
    clearTimeout(this.#idle.get(reader));
    this.#idle.delete(reader);
  }

  #release(reader: ReaderProcess): void {
    if (!this.#readers.has(reader)) return;
    this.#idle.set(reader, setTimeout(() => reader.kill(stoppedError()), IDLE_MS).unref());
    this.#dispatch();
  }

  #snapshotIn(reader: ReaderProcess): Snapshot {
    let pendingReads = 0;
    let isClosed = false;
    const close = (): void => {
      if (isClosed) return;
      isClosed = true;
      // Ignore errors, since a process that has ended has no connection left to close.
      const closed = reader.request('close').catch(() => {});
      if (pendingReads === 0) this.#release(reader);
      else void closed.then(() => this.#release(reader));
    };
    return {
      read: async ({ sql, values, bigints }, truncateAt) => {
        pendingReads++;
        try {
          const answer = await reader.request(
            'read',
            withRecursionLimit(sql),
            boundValues(sql, values),
            bigints,
            truncateAt ?? RESULT_LIMIT,
          );
          const { columns, rows, isComplete } = answer as { columns: string[]; rows: unknown[][]; isComplete: boolean };
          if (!isComplete && truncateAt === undefined) throw resultTooLargeError();
          return { columns, values: rows.map((row) => row.map(asBuffer)), rowsAffected: 0, lastInsertRowid: undefined };
        } catch (error) {
          throw asTransactionError(error);
        } finally {
          pendingReads--;
        }
      },
      close,
      abort: (error) => {
        if (pendingReads > 0) reader.kill(error);
        close();
      },
    };
  }
}
