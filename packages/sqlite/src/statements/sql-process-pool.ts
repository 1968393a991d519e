import type { Database } from '../database.js';
import type { ChildAvailability } from './child-availability.js';
import type { Snapshot } from './committed-reader.js';
import type { StatementRequest } from './compiled-statement.js';
import type { ResultLimit } from './result-limit.js';
import { readTaskOf, readTimeoutError, resultOf, snapshotIn } from './snapshot-transaction.js';
import { SqlProcess } from './sql-process.js';
import { IDLE_MS, MIN_WAIT_MS, noProcessError, type SqlProcesses, stoppedError } from './sql-processes.js';
import type { RawResult } from './values.js';

/**
 * Numbers of processes of one replica. Up to `eager` start on demand, and up to `busy` for snapshots that keep waiting. Further ones start
 * only if a snapshot has waited for half its deadline, and open transactions hold processes without using them.
 */
const PROCESSES = { eager: 2, busy: 16, max: 64 };
/** Interval in ms at which waiting snapshots are checked. At most one further process starts in each. */
const TICK_MS = 100;

/** A snapshot that waits for a process. */
interface Waiter {
  readonly since: number;
  readonly overdueAt: number;
  readonly expiresAt: number;
  /** Receives the process, or undefined if the wait has ended without one. */
  resolve(child: SqlProcess | undefined): void;
}

/** The child processes of a database file. A timeout kills the process, so each has one user at a time. */
export class SqlProcessPool implements SqlProcesses {
  readonly #processes = new Set<SqlProcess>();
  /** The unused processes, each with the timer that ends it. */
  readonly #idle = new Map<SqlProcess, NodeJS.Timeout>();
  /** The database that each process has opened as a `ChildReplica`. Its connection is valid until the schema changes. */
  readonly #replicas = new Map<SqlProcess, { readonly db: Database; readonly epoch: number }>();
  readonly #waiters = new Set<Waiter>();
  #ticker: NodeJS.Timeout | undefined;
  #isClosed = false;
  replicaStartMs = 0;

  constructor(
    private readonly database: () => Database,
    private readonly availability: ChildAvailability,
  ) {}

  canTransact(): boolean {
    return !this.availability.isSimulated && (this.#idleReplica !== undefined || this.availability.mayStart('replica'));
  }

  canRead(): boolean {
    return !this.availability.isSimulated && this.#hasReaders;
  }

  get #hasReaders(): boolean {
    return this.#idle.size > 0 || this.availability.mayStart('process') || this.availability.mayStart('thread');
  }

  get #idleReplica(): SqlProcess | undefined {
    return [...this.#idle.keys()].findLast((idle) => this.#replicas.has(idle));
  }

  /**
   * Opens a snapshot with all writes that the database has applied. Rejects with `SQLITE_BUSY` after `deadlineMs`, and resolves with
   * undefined if no child could start.
   */
  async openSnapshot(deadlineMs: number): Promise<Snapshot | undefined> {
    const db = this.database();
    const child = await this.#acquire(db, deadlineMs, (idle) => idle.request('open', db.path, db.committedEpoch));
    return child && snapshotIn(child, () => this.release(child));
  }

  /** With `truncateAt`, a result ends at that limit, instead of failing at `RESULT_LIMIT`. */
  async read(requests: readonly StatementRequest[], timeoutMs: number, truncateAt?: ResultLimit): Promise<RawResult[] | undefined> {
    const db = this.database();
    const child = await this.#acquire(db, Math.max(timeoutMs, MIN_WAIT_MS), async (idle) => idle.hasReplied || idle.request('ping'));
    if (child === undefined) return undefined;
    const timer = setTimeout(() => child.kill(readTimeoutError(timeoutMs)), timeoutMs);
    try {
      const reads = requests.map((request) => readTaskOf(request, truncateAt));
      const replies = (await child.request('readAll', db.path, db.committedEpoch, reads)) as unknown[];
      return replies.map((reply) => resultOf(reply, truncateAt));
    } finally {
      clearTimeout(timer);
      this.release(child);
    }
  }

  /** A transaction never waits for readers. */
  async takeReplica(): Promise<SqlProcess | undefined> {
    if (this.#isClosed) throw stoppedError();
    // A refusal by the replica is no failure of the child.
    this.database().commitWrites();
    const child = this.#removeFromIdle(this.#idleReplica ?? this.#start('process'));
    const [isNew, takenAt] = [!this.#replicas.has(child), performance.now()];
    try {
      // An empty read completes once the database is open.
      if (this.updateReplica(child)) await child.callReplica('read', []);
    } catch (error) {
      child.kill(error as Error);
      if (this.#isClosed) throw stoppedError();
      this.availability.onFailure('replica', child.startFailure ?? (error as Error).message);
      return undefined;
    }
    if (isNew) {
      this.replicaStartMs = performance.now() - takenAt;
      this.availability.onStarted('replica');
    }
    return child;
  }

  updateReplica(child: SqlProcess): boolean {
    const db = this.database();
    db.commitWrites();
    const replica = this.#replicas.get(child);
    if (child.hasEnded || (replica?.db === db && replica.epoch === db.committedEpoch)) return false;
    child.notifyReplica('open', db.path as string);
    this.#replicas.set(child, { db, epoch: db.committedEpoch });
    return true;
  }

  release(child: SqlProcess): void {
    // A thread only stands in for a process.
    if (child.kind === 'thread' && this.availability.mayStart('process')) child.kill(stoppedError());
    if (child.hasEnded) return;
    this.#idle.set(child, setTimeout(() => child.kill(stoppedError()), IDLE_MS).unref());
    this.#dispatch();
  }

  close(): void {
    this.#isClosed = true;
    for (const waiter of this.#waiters) this.#endWait(waiter, undefined);
    for (const child of this.#processes) child.kill(stoppedError());
  }

  /** Waits for a child, and then for `prepare`. Resolves with undefined if none could start. */
  async #acquire(db: Database, deadlineMs: number, prepare: (child: SqlProcess) => Promise<unknown>): Promise<SqlProcess | undefined> {
    const expiresAt = performance.now() + deadlineMs;
    db.commitWrites();
    await db.walResetGate?.waitUntilOpen(deadlineMs / 2);
    while (!this.#isClosed && this.#hasReaders) {
      const child = await new Promise<SqlProcess | undefined>((resolve) => {
        this.#waiters.add({ since: performance.now(), overdueAt: expiresAt - deadlineMs / 2, expiresAt, resolve });
        this.#dispatch();
        if (this.#waiters.size > 0) this.#ticker ??= setInterval(() => this.#checkWaiters(), TICK_MS);
      });
      if (child === undefined) throw this.#isClosed ? stoppedError() : noProcessError(deadlineMs);
      const isNew = !child.hasReplied;
      let timer: NodeJS.Timeout | undefined;
      try {
        await new Promise((resolve, reject) => {
          timer = setTimeout(() => reject(noProcessError(deadlineMs)), Math.max(0, expiresAt - performance.now()));
          prepare(child).then(resolve, reject);
        });
        if (isNew) this.availability.onStarted(child.kind);
        return child;
      } catch (error) {
        if (child.startFailure !== undefined) continue;
        // Keep a process that is only slow to start, so that a retry can use it.
        child.request('close').catch(() => {});
        this.release(child);
        throw error;
      } finally {
        clearTimeout(timer);
      }
    }
    if (this.#isClosed) throw stoppedError();
    return undefined;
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
  #takeOrStart(): SqlProcess {
    return this.#removeFromIdle([...this.#idle.keys()].at(-1) ?? this.#start(this.availability.mayStart('process') ? 'process' : 'thread'));
  }

  #start(kind: SqlProcess['kind']): SqlProcess {
    const child: SqlProcess = new SqlProcess(kind, () => {
      if (child.startFailure !== undefined) this.availability.onFailure(kind, child.startFailure);
      this.#removeFromIdle(child);
      this.#processes.delete(child);
      this.#replicas.delete(child);
      this.#dispatch();
    });
    this.#processes.add(child);
    return child;
  }

  #removeFromIdle(child: SqlProcess): SqlProcess {
    clearTimeout(this.#idle.get(child));
    this.#idle.delete(child);
    return child;
  }
}
