import { existsSync } from 'node:fs';
import { StoppedError } from '@synod/core';
import type { SchedulerLike } from 'rxjs';
import type { Database } from '../database.js';
import { sqliteError } from '../result-codes.js';
import { CHILD_REPLICA_URL } from './child-replica.js';
import type { StatementRequest } from './compiled-statement.js';
import type { SqlLogEntry } from './entry.js';
import type { ResultLimit } from './result-limit.js';
import { readTaskOf, readTimeoutError, resultOf, SnapshotTransaction } from './snapshot-transaction.js';
import { canStartProcess, SqlProcess, withBuffers } from './sql-process.js';
import type { RawResult } from './values.js';

/**
 * Numbers of processes of one replica. Up to `eager` start on demand, and up to `busy` for snapshots that keep waiting. Further ones start
 * only if a snapshot has waited for half its deadline, and open transactions hold processes without using them.
 */
const PROCESSES = { eager: 2, busy: 16, max: 64 };
/** Interval in ms at which waiting snapshots are checked. At most one further process starts in each. */
const TICK_MS = 100;
/** Time in ms after which an unused process ends. */
const IDLE_MS = 60_000;
/** Time in ms that a read with a shorter timeout may wait for a process. */
const MIN_WAIT_MS = 15_000;

/** A snapshot that waits for a process. */
interface Waiter {
  readonly since: number;
  readonly overdueAt: number;
  readonly expiresAt: number;
  /** Receives the process, or undefined if the wait has ended without one. */
  resolve(child: SqlProcess | undefined): void;
}

const stoppedError = (): Error => new StoppedError('STOPPED', 'the node has stopped, and its database is closed');

/** True if the scheduler's clock advances by itself. A simulation's does not, and would not wait for a process. */
const runsInRealTime = (scheduler: SchedulerLike): boolean => {
  const before = scheduler.now();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  return scheduler.now() !== before;
};

/** Webpack replaces a module's URL with that of its source file, which need not exist where the bundle runs. */
const canImport = (url: string | undefined): boolean => url !== undefined && (!url.startsWith('file:') || existsSync(new URL(url)));

/** A child's connection to a file is valid until the schema changes, and its copy of an in-memory database until the next write. */
const versionOf = (db: Database): number => (db.path === undefined ? db.base : db.committedEpoch);

/**
 * The child processes of one replica, which run its read-only transactions and its statements with nested loops. A timeout kills the
 * process, so each has one user at a time.
 */
export class SqlProcessPool {
  readonly #processes = new Set<SqlProcess>();
  /** The unused processes, each with the timer that ends it. */
  readonly #idle = new Map<SqlProcess, NodeJS.Timeout>();
  /** The database that each process has opened as a `ChildReplica`. */
  readonly #replicas = new Map<SqlProcess, { readonly db: Database; version: number }>();
  readonly #waiters = new Set<Waiter>();
  #ticker: NodeJS.Timeout | undefined;
  #isClosed = false;
  #isRealTime: boolean | undefined;
  #hasChildReplicas: boolean | undefined;
  /** Time in ms that the last process for transactions took to start. */
  replicaStartMs = 0;

  /** `warn` logs a warning for the operator. */
  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly warn: (message: string) => void,
  ) {}

  /** True if no child process can run a transaction, or a read of an in-memory database. */
  readonly mustTransactOnEventLoop = (): boolean => {
    if (this.#isSimulated) return true;
    if (this.#hasChildReplicas !== undefined) return !this.#hasChildReplicas;
    this.#hasChildReplicas = canStartProcess() && canImport(CHILD_REPLICA_URL);
    if (!this.#hasChildReplicas)
      this.warn(
        'statements with nested loops run on the event loop, where no timeout can stop them, because no child process can load Synod. Keep Synod out of your bundle or executable, and allow child processes',
      );
    return !this.#hasChildReplicas;
  };

  mustReadOnEventLoop(db: Database): boolean {
    return db.path === undefined ? this.mustTransactOnEventLoop() : this.#isSimulated;
  }

  get #isSimulated(): boolean {
    this.#isRealTime ??= runsInRealTime(this.scheduler);
    return !this.#isRealTime;
  }

  /** Opens a snapshot of a file, with all writes that the database has applied. Rejects with `SQLITE_BUSY` after `deadlineMs`. */
  async openSnapshot(db: Database, deadlineMs: number, timeoutMs: number): Promise<SnapshotTransaction> {
    const child = await this.#acquire(db, deadlineMs, (idle) => idle.request('open', db.path, versionOf(db)));
    return new SnapshotTransaction(child, timeoutMs, () => this.release(child));
  }

  /** Runs reads on one state. With `truncateAt`, a result from a file ends at that limit, instead of failing at `RESULT_LIMIT`. */
  async read(db: Database, requests: readonly StatementRequest[], timeoutMs: number, truncateAt?: ResultLimit): Promise<RawResult[]> {
    const child = await this.#acquire(db, Math.max(timeoutMs, MIN_WAIT_MS), async (idle) => {
      if (db.path === undefined) await this.#openReplica(idle, db);
      else if (!idle.hasReplied) await idle.request('close');
    });
    const timer = setTimeout(() => child.kill(readTimeoutError(timeoutMs)), timeoutMs);
    try {
      if (db.path === undefined) return ((await child.callReplica('read', requests)) as RawResult[]).map(withBuffers);
      const reads = requests.map((request) => readTaskOf(request, truncateAt));
      return ((await child.request('readAll', db.path, versionOf(db), reads)) as unknown[]).map((reply) => resultOf(reply, truncateAt));
    } finally {
      clearTimeout(timer);
      this.release(child);
    }
  }

  /** Resolves with a process whose `ChildReplica` has opened `db`, without waiting for readers. Call `release` afterwards. */
  async takeReplica(db: Database): Promise<SqlProcess> {
    if (this.#isClosed) throw stoppedError();
    const child = this.#takeOrStart([...this.#idle.keys()].findLast((idle) => this.#replicas.has(idle)));
    const [isNew, takenAt] = [!this.#replicas.has(child), performance.now()];
    await this.#openReplica(child, db);
    if (isNew) this.replicaStartMs = performance.now() - takenAt;
    return child;
  }

  /** Makes the process open `db`, unless it has the current version. Returns true if it must. */
  updateReplica(child: SqlProcess, db: Database): boolean {
    db.commitWrites();
    const replica = this.#replicas.get(child);
    if (child.hasEnded || (replica?.db === db && replica.version === versionOf(db))) return false;
    child.notifyReplica('open', db.path ?? db.copier.serialize());
    this.#replicas.set(child, { db, version: versionOf(db) });
    if (db.path === undefined) db.onCommit = (entries) => this.#forwardWrites(db, entries);
    return true;
  }

  release(child: SqlProcess): void {
    if (child.hasEnded) return;
    this.#idle.set(child, setTimeout(() => child.kill(stoppedError()), IDLE_MS).unref());
    this.#dispatch();
  }

  close(): void {
    this.#isClosed = true;
    for (const waiter of this.#waiters) this.#endWait(waiter, undefined);
    for (const child of this.#processes) child.kill(stoppedError());
  }

  async #openReplica(child: SqlProcess, db: Database): Promise<void> {
    try {
      // An empty read completes once the database is open.
      if (this.updateReplica(child, db)) await child.callReplica('read', []);
    } catch (error) {
      child.kill(error as Error);
      throw error;
    }
  }

  /** Keeps the copies of an in-memory database current, so that a statement need not copy it again. */
  #forwardWrites(db: Database, entries: readonly SqlLogEntry[] | undefined): void {
    for (const [child, replica] of this.#replicas) {
      if (replica.db !== db || entries?.length === 0) continue;
      if (entries?.every(({ isolation }) => isolation === null) && replica.version + entries.length === db.base) {
        child.notifyReplica('applyEntries', entries);
        replica.version = db.base;
      } else this.#replicas.delete(child);
    }
  }

  /** Waits for a process, and then for `prepare`. */
  async #acquire(db: Database, deadlineMs: number, prepare: (child: SqlProcess) => Promise<unknown>): Promise<SqlProcess> {
    const expiresAt = performance.now() + deadlineMs;
    const busyError = (): Error => sqliteError('BUSY', `no reader process was free within ${deadlineMs} ms. Read again later`);
    db.commitWrites();
    await db.walResetGate?.waitUntilOpen(deadlineMs / 2);
    if (this.#isClosed) throw stoppedError();
    const child = await new Promise<SqlProcess | undefined>((resolve) => {
      this.#waiters.add({ since: performance.now(), overdueAt: expiresAt - deadlineMs / 2, expiresAt, resolve });
      this.#dispatch();
      if (this.#waiters.size > 0) this.#ticker ??= setInterval(() => this.#checkWaiters(), TICK_MS);
    });
    if (child === undefined) throw this.#isClosed ? stoppedError() : busyError();
    let timer: NodeJS.Timeout | undefined;
    try {
      await new Promise((resolve, reject) => {
        timer = setTimeout(() => reject(busyError()), Math.max(0, expiresAt - performance.now()));
        prepare(child).then(resolve, reject);
      });
      return child;
    } catch (error) {
      // Keep a process that is only slow to start, so that a retry can use it.
      child.request('close').catch(() => {});
      this.release(child);
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Gives free processes to the waiting snapshots, in order of arrival. */
  #dispatch(): void {
    for (const waiter of this.#waiters) {
      if (this.#idle.size === 0 && this.#processes.size >= PROCESSES.eager) return;
      this.#endWait(waiter, this.#takeOrStart());
    }
  }

  #checkWaiters(): void {
    const now = performance.now();
    for (const waiter of this.#waiters) if (now >= waiter.expiresAt) this.#endWait(waiter, undefined);
    const all = [...this.#processes];
    const next = [...this.#waiters].find(({ since, overdueAt }) => now >= (all.length < PROCESSES.busy ? since + TICK_MS : overdueAt));
    const hasCapacity = all.length < PROCESSES.max && all.filter(({ isBusy }) => isBusy).length < PROCESSES.busy;
    if (next !== undefined && hasCapacity && all.every(({ hasReplied }) => hasReplied)) this.#endWait(next, this.#takeOrStart());
  }

  #endWait(waiter: Waiter, child: SqlProcess | undefined): void {
    this.#waiters.delete(waiter);
    waiter.resolve(child);
    if (this.#waiters.size > 0) return;
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  /** Prefers the process that was used last, so that the others expire. */
  #takeOrStart(idle = [...this.#idle.keys()].at(-1)): SqlProcess {
    const child: SqlProcess =
      idle ??
      new SqlProcess(() => {
        this.#removeFromIdle(child);
        this.#processes.delete(child);
        this.#replicas.delete(child);
        this.#dispatch();
      });
    this.#removeFromIdle(child);
    this.#processes.add(child);
    return child;
  }

  #removeFromIdle(child: SqlProcess): void {
    clearTimeout(this.#idle.get(child));
    this.#idle.delete(child);
  }
}
