import { Worker } from 'node:worker_threads';
import { driverModule } from '../load-driver.js';
import { MAX_RECURSION_STEPS, recursionError, withRecursionLimit } from '../recursion-limit.js';
import { codeOf, sqliteError } from '../result-codes.js';
import { Placeholders } from '../sql-text.js';
import type { Request } from './executor.js';
import { asTransactionError, decodeArguments, type RawResult } from './values.js';

const MAX_THREADS = 2;

/**
 * Source of the reader thread. It loads the same driver as the node, because two copies of SQLite in one process do not see each other's
 * locks.
 */
const WORKER_SOURCE = `
  const { parentPort, workerData: { module, maxSteps, tooManySteps } } = require('node:worker_threads');
  const loaded = require(module);
  const connections = new Map();
  let steps = 0;
  const step = () => {
    if (++steps > maxSteps) throw Object.assign(new Error(), tooManySteps);
    return 1;
  };
  const upTo = (all, { maxBytes, valueBytes }) => {
    const rows = [];
    for (const row of all) {
      rows.push(row);
      for (const value of row) maxBytes -= valueBytes + (value?.length ?? 0);
      if (maxBytes < 0) break;
    }
    return rows;
  };
  const tasks = {
    open: (id, path) => {
      const db = loaded.DatabaseSync ? new loaded.DatabaseSync(path, { readOnly: true }) : new loaded(path, { readonly: true });
      connections.set(id, db);
      db.function('_synod_step', step);
      db.exec('PRAGMA busy_timeout = 5000; BEGIN; SELECT next FROM _synod');
    },
    read: (id, sql, values, bigints, limit) => {
      steps = 0;
      const statement = connections.get(id).prepare(sql);
      if (loaded.DatabaseSync) statement.setReturnArrays(true), statement.setReadBigInts(true);
      else statement.raw().safeIntegers();
      const rows = limit ? upTo(statement.iterate(...values), limit) : statement.all(...values);
      if (!bigints) for (const row of rows) for (let i = 0; i < row.length; i++) if (typeof row[i] === 'bigint') row[i] = Number(row[i]);
      return { columns: statement.columns().map(({ name }) => name), rows };
    },
    close: (id) => {
      connections.get(id)?.close();
      connections.delete(id);
    },
  };
  parentPort.on('message', ([task, ...given]) => {
    try {
      parentPort.postMessage({ value: tasks[task](...given) });
    } catch ({ message, code, errcode }) {
      parentPort.postMessage({ error: { message, code, errcode } });
    }
  });`;

type ReaderReply =
  | { readonly value: unknown }
  | { readonly error: { readonly message: string; readonly code?: string; readonly errcode?: number } };

const threads = new Set<ReaderThread>();

/** A worker thread that runs snapshot reads in order. It keeps the process alive only while tasks are pending. */
class ReaderThread {
  snapshots = 0;
  readonly #worker: Worker;
  readonly #pending: ((answer: ReaderReply) => void)[] = [];
  #failure: ReaderReply | undefined;

  constructor() {
    const { message, code } = recursionError();
    const workerData = { module: driverModule(), maxSteps: MAX_RECURSION_STEPS, tooManySteps: { message, code } };
    this.#worker = new Worker(WORKER_SOURCE, { eval: true, workerData, execArgv: [] });
    this.#worker.on('message', (answer: ReaderReply) => {
      this.#pending.shift()?.(answer);
      if (this.#pending.length === 0) this.#worker.unref();
    });
    this.#worker.on('error', ({ message }) => {
      threads.delete(this);
      this.#failure = { error: sqliteError('ABORT', `the reader thread has failed: ${message}`) };
      for (const answer of this.#pending.splice(0)) answer(this.#failure);
    });
    threads.add(this);
  }

  async request(...task: readonly unknown[]): Promise<unknown> {
    const answer =
      this.#failure ??
      (await new Promise<ReaderReply>((resolve) => {
        this.#worker.postMessage(task);
        this.#worker.ref();
        this.#pending.push(resolve);
      }));
    if ('value' in answer) return answer.value;
    const { message, code, errcode } = answer.error;
    throw asTransactionError({ message, code: errcode === undefined ? code : codeOf(errcode) });
  }
}

const leastBusyThread = (): ReaderThread => {
  const [leastBusy] = [...threads].sort((a, b) => a.snapshots - b.snapshots);
  return leastBusy === undefined || (leastBusy.snapshots > 0 && threads.size < MAX_THREADS) ? new ReaderThread() : leastBusy;
};

let snapshots = 0;

/** Reads a WAL snapshot of a database file in a worker thread. */
export class SnapshotReader {
  readonly #id = snapshots++;
  readonly #thread = leastBusyThread();

  private constructor() {
    this.#thread.snapshots++;
  }

  static async open(path: string): Promise<SnapshotReader> {
    const reader = new SnapshotReader();
    try {
      await reader.#thread.request('open', reader.#id, path);
    } catch (error) {
      await reader.close();
      throw error;
    }
    return reader;
  }

  /**
   * Runs a query on the database snapshot. With a `limit`, stops after the row at which the total size exceeds `maxBytes`, counting each
   * value as its length plus `valueBytes`.
   */
  async read({ sql, values, bigints }: Request, limit?: { readonly maxBytes: number; readonly valueBytes: number }): Promise<RawResult> {
    const bound = new Placeholders(sql).fill(decodeArguments(values));
    const answer = await this.#thread.request('read', this.#id, withRecursionLimit(sql), bound, bigints, limit);
    const { columns, rows } = answer as { readonly columns: string[]; readonly rows: unknown[][] };
    const asBuffer = (value: unknown): unknown =>
      value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length) : value;
    return { columns, values: rows.map((row) => row.map(asBuffer)), rowsAffected: 0, lastInsertRowid: undefined };
  }

  /** Releases the snapshot. Call it only once. */
  async close(): Promise<void> {
    // Ignore errors, since a failed thread has no connection left to close.
    await this.#thread.request('close', this.#id).catch(() => {});
    this.#thread.snapshots--;
  }
}
