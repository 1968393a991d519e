import { NativeMemory } from '@synod/core/internal';
import type { Database } from '../database.js';
import type { ChildAvailability } from './child-availability.js';
import type { StatementRequest } from './compiled-statement.js';
import type { SqlLogEntry } from './entry.js';
import { readTimeoutError } from './snapshot-transaction.js';
import { SqlProcess, withBuffers } from './sql-process.js';
import { IDLE_MS, INTERRUPTED, MIN_WAIT_MS, noProcessError, type SqlProcesses, stoppedError } from './sql-processes.js';
import type { RawResult } from './values.js';

/** Time in ms for which the process stays reserved for a transaction's next step. Reads then run, since the transaction may await one. */
const STEP_GAP_MS = 20;
/** Time in ms that a transaction, which holds the write turn, waits for a read. The read then starts again after it. */
const READ_PREEMPTION_MS = 5000;
const NO_ROOM = "its copy of the database would exceed the node's memory budget";

type User = 'read' | 'step';

interface Waiter {
  readonly user: User;
  readonly timer: NodeJS.Timeout;
  resolve(): void;
}

/**
 * The only child process of an in-memory database, which holds a copy of it. A timeout kills the process, so reads and the steps of
 * transactions take turns.
 */
export class SharedSqlProcess implements SqlProcesses {
  replicaStartMs = 0;
  #child: SqlProcess | undefined;
  /** The database that the child has copied, and the `base` that its copy has reached. */
  #copy: { readonly db: Database; base: number } | undefined;
  readonly #copyMemory = new NativeMemory();
  #state: 'free' | 'taken' | 'reading' | 'between steps' = 'free';
  /** Steps come first. */
  readonly #waiters: Waiter[] = [];
  /** Ends the gap between steps, or the idle process. */
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `freeBytes` returns the room that is left in the node's memory budget. */
  constructor(
    private readonly database: () => Database,
    private readonly availability: ChildAvailability,
    private readonly freeBytes: () => number,
  ) {}

  canTransact(): boolean {
    if (this.#child !== undefined) return true;
    if (this.availability.isSimulated || !this.availability.mayStart('replica')) return false;
    const hasRoom = this.database().memory.bytes <= this.freeBytes();
    if (!hasRoom) this.availability.onFailure('replica', NO_ROOM);
    return hasRoom;
  }

  canRead(): boolean {
    return this.canTransact();
  }

  async read(requests: readonly StatementRequest[], timeoutMs: number): Promise<RawResult[] | undefined> {
    for (let leftMs = timeoutMs; ;) {
      const child = await this.#take('read', Math.max(timeoutMs, MIN_WAIT_MS));
      if (child === undefined) return undefined;
      this.#state = 'reading';
      const startedAt = performance.now();
      const timer = setTimeout(() => child.kill(readTimeoutError(timeoutMs)), Math.max(0, leftMs));
      try {
        return (await child.callReplica('read', requests)).map(withBuffers);
      } catch (error) {
        if (error !== INTERRUPTED) throw error;
        leftMs -= performance.now() - startedAt;
      } finally {
        clearTimeout(timer);
        this.#handOver();
      }
    }
  }

  takeReplica(): Promise<SqlProcess | undefined> {
    return this.#take('step', READ_PREEMPTION_MS);
  }

  updateReplica(child: SqlProcess): boolean {
    const db = this.database();
    db.commitWrites();
    if (child.hasEnded || (this.#copy?.db === db && this.#copy.base === db.base)) return false;
    child.notifyReplica('open', db.copier.serialize());
    this.#copy = { db, base: db.base };
    this.#copyMemory.bytes = db.memory.bytes;
    db.onCommit = (entries) => this.#forwardWrites(db, entries);
    return true;
  }

  endStep(): void {
    if (this.#waiters[0]?.user === 'step') return this.#handOver();
    this.#state = 'between steps';
    this.#timer = setTimeout(() => this.#handOver(), STEP_GAP_MS);
  }

  release(): void {
    if (this.#state === 'between steps') this.#handOver();
  }

  close(): void {
    this.#isClosed = true;
    this.#child?.kill(stoppedError());
    this.release();
    clearTimeout(this.#timer);
  }

  /** Keeps the copy current, so that a statement need not copy the database again. The copy gives way before the node refuses writes. */
  #forwardWrites(db: Database, entries: readonly SqlLogEntry[] | undefined): void {
    const [child, copy] = [this.#child, this.#copy];
    if (child === undefined || copy?.db !== db || entries?.length === 0) return;
    this.#copyMemory.bytes = db.memory.bytes;
    if (this.freeBytes() < 0 && this.#state === 'free') child.kill(INTERRUPTED);
    else if (entries?.every(({ isolation }) => isolation === null) && copy.base + entries.length === db.base) {
      child.notifyReplica('applyEntries', entries);
      copy.base = db.base;
    } else this.#copy = undefined;
  }

  /** Waits for the user's turn, and for the child to have a current copy. Unless this resolves with the child, the turn is over. */
  async #take(user: User, waitMs: number): Promise<SqlProcess | undefined> {
    if (this.#state === 'free' || (this.#state === 'between steps' && user === 'step')) {
      clearTimeout(this.#timer);
      this.#state = 'taken';
    } else await this.#waitForTurn(user, waitMs);
    let child: SqlProcess | undefined;
    try {
      while (child === undefined && !this.#isClosed && this.canTransact()) child = await this.#open();
      if (this.#isClosed) throw stoppedError();
      return child;
    } finally {
      if (child === undefined || this.#isClosed) this.#handOver();
    }
  }

  #waitForTurn(user: User, waitMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        this.#waiters.splice(this.#waiters.indexOf(waiter), 1);
        reject(noProcessError(waitMs));
      };
      const preempt = (): void => void (this.#state === 'reading' && this.#child?.kill(INTERRUPTED));
      const waiter = { user, resolve, timer: user === 'read' ? setTimeout(giveUp, waitMs) : setInterval(preempt, waitMs) };
      this.#waiters[user === 'read' ? 'push' : 'unshift'](waiter);
    });
  }

  /** Resolves with undefined if the child has ended instead. */
  async #open(): Promise<SqlProcess | undefined> {
    // A refusal by the replica is no failure of the child.
    this.database().commitWrites();
    const [isNew, startedAt] = [this.#child === undefined, performance.now()];
    const child = (this.#child ??= new SqlProcess('process', () => {
      this.#child = this.#copy = undefined;
      this.#copyMemory.bytes = 0;
    }));
    try {
      // An empty read completes once the database is open.
      if (this.updateReplica(child)) await child.callReplica('read', []);
    } catch (error) {
      child.kill(error as Error);
      if (error !== INTERRUPTED && !this.#isClosed) this.availability.onFailure('replica', child.startFailure ?? (error as Error).message);
      return undefined;
    }
    if (isNew) this.replicaStartMs = performance.now() - startedAt;
    this.availability.onStarted('replica');
    return child;
  }

  #handOver(): void {
    clearTimeout(this.#timer);
    const next = this.#waiters.shift();
    this.#state = next === undefined ? 'free' : 'taken';
    clearTimeout(next?.timer);
    if (next !== undefined) next.resolve();
    else if (this.#child !== undefined) this.#timer = setTimeout(() => this.#child?.kill(INTERRUPTED), IDLE_MS).unref();
  }
}
