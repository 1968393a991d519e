import { ConfigurationError, type LogClient, type QueryOptions } from '@synod/core';
import { localEnvironment } from '../deterministic-functions.js';
import { sqliteError } from '../result-codes.js';
import type {
  ManualSqlTransaction,
  SqlClient,
  SqlExecuteOptions,
  SqlStatement,
  SqlStatementOptions,
  SqlStatus,
  SqlTransaction,
  SqlTransactionOptions,
} from './api.js';
import { planOf } from './classify-statement.js';
import type { BARRIER, Entry } from './entry.js';
import { Executor, type Request } from './executor.js';
import { importFile } from './import-file.js';
import { importTargetOf } from './import-target.js';
import { awaitLocalReplica } from './read-barrier.js';
import { SnapshotReader } from './snapshot-reader.js';
import { endedError, type Job, timeoutError } from './transaction-job.js';
import { asTransactionError, emptyResult, encodeArguments, type RawResult, type SqlArguments, type SqlResult, withRows } from './values.js';
import { LEASE_MS, nodeOf } from './write-lease-state.js';
import { Writer, type WriterOptions } from './writer.js';

const DEFAULT_DEADLINE_MS = 15_000;
const DEFAULT_TIMEOUT_MS = 5000;
const LONG_TIMEOUT_MS = 60_000;
/** Max delay in ms that `setTimeout` supports. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Sentinel rejection value that marks an explicit `rollback()`. */
const ROLLED_BACK = Symbol('rolled back');

export type StatementLog = LogClient<Entry, unknown, typeof BARRIER, unknown>;

const requestOf = (sql: string, args: SqlArguments | undefined, { bigints }: SqlStatementOptions = {}): Request => ({
  sql,
  values: encodeArguments(args),
  bigints: bigints === true,
});

const checkedMs = (name: string, value: number): number => {
  if (typeof value === 'number' && value > 0 && value <= MAX_DELAY_MS) return value;
  throw sqliteError('MISUSE', `${name} is ${String(value)}; pass a positive number of ms, up to ${MAX_DELAY_MS}`);
};

type Limits = Pick<Job, 'isolation' | 'skipsKeyCheck' | 'deadlineMs' | 'timeoutMs' | 'leaseMs'>;

const limitsOf = (options: SqlTransactionOptions): Limits => {
  const {
    deadline = DEFAULT_DEADLINE_MS,
    foreignKeys = true,
    readOnly = false,
    timeout = foreignKeys && !readOnly ? DEFAULT_TIMEOUT_MS : LONG_TIMEOUT_MS,
  } = options;
  const timeoutMs = checkedMs('timeout', timeout);
  // With a long timeout, lease the write lock for the whole timeout: a long statement blocks the event loop, which prevents lease renewals.
  const leaseMs = timeoutMs > DEFAULT_TIMEOUT_MS && !readOnly ? timeoutMs : LEASE_MS;
  return { isolation: foreignKeys ? null : 'foreign keys off', deadlineMs: checkedMs('deadline', deadline), timeoutMs, leaseMs };
};

const requireRead = (sql: string): void => {
  if (planOf(sql).kind !== 'read') throw sqliteError('MISUSE', `a read-only transaction cannot run: ${sql}`);
};

/** Controls an open transaction. `outcome` is the promise of its result, which rejects early if the transaction times out. */
interface TransactionHandle {
  readonly execute: SqlTransaction['execute'];
  commit(value: unknown): void;
  rollback(error: unknown): void;
  readonly outcome: Promise<unknown>;
}

/** Implements `SqlClient`: the promise-based API over one node's `Writer` and replica. */
export class StatementClient implements SqlClient {
  #writer: Writer | undefined;

  constructor(
    private readonly node: string,
    private readonly log: StatementLog,
    private readonly options: WriterOptions,
  ) {}

  async execute<Row>(sql: string, args?: SqlArguments, options: SqlExecuteOptions = {}): Promise<SqlResult<Row>> {
    const { kind } = planOf(sql);
    const request = requestOf(sql, args, options);
    if (kind === 'read') return withRows((await this.#read([request], options))[0] as RawResult);
    if (kind !== 'write' && kind !== 'vacuum' && kind !== 'nothing' && kind !== 'keys off')
      throw sqliteError('MISUSE', `this statement needs a transaction: ${sql}`);
    const limits = limitsOf(options);
    const [result = emptyResult()] = await (kind === 'vacuum'
      ? this.#write([], { ...limits, isolation: kind })
      : this.#write([request], limits));
    return withRows(result);
  }

  async batch(statements: readonly (string | SqlStatement)[], options: SqlTransactionOptions = {}): Promise<SqlResult[]> {
    const requests = statements.map((one) => (typeof one === 'string' ? requestOf(one, undefined) : requestOf(one.sql, one.args, one)));
    const onlyReads = requests.map(({ sql }) => planOf(sql)).every(({ kind }) => kind === 'read');
    const results = await (onlyReads ? this.#read(requests, options) : this.#write(requests, limitsOf(options)));
    return results.map((result) => withRows(result));
  }

  async transaction<T>(run: (tx: SqlTransaction) => T | Promise<T>, options: SqlTransactionOptions = {}): Promise<T> {
    const { execute, commit, rollback, outcome } = await this.#begin(options);
    (async () => run({ execute }))().then(commit, rollback);
    return outcome as Promise<T>;
  }

  async begin(options: SqlTransactionOptions = {}): Promise<ManualSqlTransaction> {
    const { execute, commit, rollback, outcome } = await this.#begin(options);
    let hasEnded = false;
    return {
      execute,
      commit: async () => {
        if (hasEnded) throw endedError();
        hasEnded = true;
        commit(undefined);
        await outcome;
      },
      rollback: async () => {
        if (hasEnded) return;
        hasEnded = true;
        rollback(ROLLED_BACK);
        await outcome.catch((error: unknown) => (error === ROLLED_BACK ? undefined : Promise.reject(error)));
      },
    };
  }

  importFile(path: string, { onProgress }: Parameters<SqlClient['importFile']>[1] = {}): Promise<void> {
    return importFile(path, importTargetOf(this, this.options.maxBytes), onProgress);
  }

  /** Runs the statements as one transaction in which foreign keys are neither enforced nor checked. Only for imports. */
  batchUnchecked(statements: readonly SqlStatement[]): Promise<unknown> {
    const limits = { ...limitsOf({ foreignKeys: false, timeout: DEFAULT_TIMEOUT_MS, deadline: LONG_TIMEOUT_MS }), skipsKeyCheck: true };
    return this.#write(
      statements.map(({ sql, args }) => requestOf(sql, args)),
      limits,
    );
  }

  async status(): Promise<SqlStatus> {
    const { replica } = await this.#barrier({ consistency: 'local' });
    const { holder, queue } = replica.database().turn;
    return { holder: holder === null ? undefined : nodeOf(holder), waiting: queue.map(nodeOf) };
  }

  /** Resolves once the local replica is as up to date as `consistency` requires. */
  async #barrier({ consistency = 'linearizable', deadline = DEFAULT_DEADLINE_MS }: QueryOptions): Promise<Writer> {
    const replica = await awaitLocalReplica(this.log, this.node, { consistency, deadline });
    if (replica === undefined)
      throw new ConfigurationError(
        'BAD_OPTION',
        `statements run on the replica of their caller, and node ${this.node} has none in this thread. Call a node that is a learner, and do not export the database from the module of threads(…)`,
      );
    this.#writer ??= new Writer(this.log, replica, this.options);
    return this.#writer;
  }

  #attach(deadline: number): Promise<Writer> {
    return this.#barrier({ consistency: 'local', deadline });
  }

  async #read(requests: readonly Request[], options: QueryOptions): Promise<RawResult[]> {
    const db = (await this.#barrier(options)).replica.database();
    try {
      return db.read(() => requests.map((request) => Executor.of(db).run(request, 'read', localEnvironment())));
    } catch (error) {
      throw asTransactionError(error);
    }
  }

  #write(requests: readonly Request[], limits: Limits): Promise<RawResult[]> {
    const writer = this.#writer;
    if (writer === undefined) return this.#attach(limits.deadlineMs).then(() => this.#write(requests, limits));
    return new Promise((resolve, reject) => writer.enqueue(jobOf(limits, true, runAll(requests), resolve as Job['resolve'], reject)));
  }

  async #begin(options: SqlTransactionOptions): Promise<TransactionHandle> {
    const limits = limitsOf(options);
    const { readOnly = false } = options;
    if (readOnly) {
      const db = (await this.#barrier({ deadline: limits.deadlineMs })).replica.database();
      // Read from a WAL snapshot if the database is a file. An in-memory one has no WAL, so its read-only transactions take the write lock.
      if (db.path !== undefined) {
        db.commit();
        return snapshotTransaction(await SnapshotReader.open(db.path), limits.timeoutMs);
      }
    }
    const writer = this.#writer ?? (await this.#attach(limits.deadlineMs));
    return new Promise((onStarted, onFailed) => {
      const outcome: Promise<unknown> = new Promise((resolve, reject) => {
        const start: Job['start'] = (session) => {
          const execute: TransactionHandle['execute'] = async (sql, args, statementOptions) => {
            if (readOnly) requireRead(sql);
            return withRows(session.execute(requestOf(sql, args, statementOptions)));
          };
          onStarted({ execute, commit: session.commit, rollback: session.rollback, outcome });
        };
        writer.enqueue(jobOf(limits, false, start, resolve, reject));
      });
      outcome.catch(onFailed);
    });
  }
}

/**
 * Creates a `Job`, a transaction for the writer's queue. It copies the fields one by one, because an object spread costs as much as a small
 * SQL statement.
 */
const jobOf = (limits: Limits, isRepeatable: boolean, start: Job['start'], resolve: Job['resolve'], reject: Job['reject']): Job => {
  const { isolation, skipsKeyCheck = false, deadlineMs, timeoutMs, leaseMs } = limits;
  return { isolation, skipsKeyCheck, deadlineMs, timeoutMs, leaseMs, isRepeatable, start, resolve, reject };
};

/**
 * Returns the `start` function of a transaction that runs these statements and commits with their results. It may be called again after a
 * write conflict.
 */
const runAll =
  (requests: readonly Request[]): Job['start'] =>
  (session) => {
    try {
      session.commit(requests.map(session.execute));
    } catch (error) {
      session.rollback(error);
    }
  };

const snapshotTransaction = (reader: SnapshotReader, timeoutMs: number): TransactionHandle => {
  let closedBy: (() => unknown) | undefined;
  let end: (settle: () => unknown, reason?: () => unknown) => void = () => {};
  const outcome = new Promise((resolve) => {
    // Limit the snapshot's lifetime, because an open snapshot prevents the WAL from being reset.
    const timer = setTimeout(
      () =>
        end(
          () => Promise.reject(timeoutError(timeoutMs)),
          () => timeoutError(timeoutMs),
        ),
      timeoutMs,
    );
    end = (settle, reason = endedError) => {
      if (closedBy !== undefined) return;
      closedBy = reason;
      clearTimeout(timer);
      void reader.close();
      resolve(settle());
    };
  });
  // Suppress the unhandled rejection of a transaction that times out. The application sees the timeout on its next call to the transaction.
  outcome.catch(() => {});
  return {
    execute: async (sql, args, options) => {
      if (closedBy !== undefined) throw closedBy();
      requireRead(sql);
      return withRows(
        await reader.read(requestOf(sql, args, options)).catch((error: unknown) => Promise.reject(asTransactionError(error))),
      );
    },
    commit: (value) => end(() => value),
    rollback: (error) => end(() => Promise.reject(error)),
    outcome,
  };
};
