import { errorFrom, type LogClient, OverloadedError, type QueryOptions } from '@synod/core';
import { awaitWork } from '@synod/core/internal';
import { CHECK_OPTIONS } from '@synod/core/internal/text';
import type { Observable } from 'rxjs';
import type { Database } from '../database.js';
import { refuse, sqliteError } from '../result-codes.js';
import type {
  ManualSqlTransaction,
  SqlClient,
  SqlExecuteOptions,
  SqlStatement,
  SqlStatus,
  SqlTransaction,
  SqlTransactionOptions,
} from './api.js';
import { classifyStatement } from './classify-statement.js';
import type { Snapshot } from './committed-reader.js';
import type { StatementRequest } from './compiled-statement.js';
import { withTransactionErrors } from './convert-driver-errors.js';
import type { BARRIER, SqlLogEntry } from './entry.js';
import { importFile } from './import-file.js';
import { IMPORT_MARKER_TABLE, importTargetOf } from './import-target.js';
import type { LocalReplica } from './local-replica.js';
import { QueueBudget } from './queue-budget.js';
import { ReadBarrier } from './read-barrier.js';
import { RequestBuilder } from './request-builder.js';
import type { ResultLimit } from './result-limit.js';
import { SnapshotTransaction } from './snapshot-transaction.js';
import { SqlProcessPool } from './sql-process-pool.js';
import { endedError, type Session, strayWriteError, type TransactionJob, unconfirmedRowsError } from './transaction-job.js';
import { type SchedulerOptions, TransactionScheduler } from './transaction-scheduler.js';
import { TransactionScope } from './transaction-scope.js';
import { asTransactionError, emptyResult, type RawResult, type SqlArguments, type SqlResult, withRows } from './values.js';
import { LEASE_MS, nodeOf } from './write-turn-state.js';

const DEFAULT_DEADLINE_MS = 15_000;
const DEFAULT_TIMEOUT_MS = 5000;
const LONG_TIMEOUT_MS = 60_000;
/** Max delay in ms that `setTimeout` supports. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** Max fraction of the node's memory budget for the pending writes of one database, and again for its pending reads. */
const MAX_QUEUE_FRACTION = 1 / 8;

const ROLLED_BACK = Symbol('rolled back');

/** Programs share one object of options between statements and transactions. */
const OPTION_NAMES = ['deadline', 'consistency', 'timeout', 'bigints', 'foreignKeys', 'readOnly'];

export type StatementLog = LogClient<SqlLogEntry, unknown, typeof BARRIER, unknown> & {
  [CHECK_OPTIONS]?(options: object, known: readonly string[]): void;
};

export interface ClientOptions extends SchedulerOptions {
  /** Max total size in bytes of the pending writes, and again of the pending reads. */
  readonly queueBytes: number;
}

const checkedMs = (name: string, value: number): number => {
  if (typeof value === 'number' && value > 0 && value <= MAX_DELAY_MS) return value;
  throw sqliteError('MISUSE', `${name} is ${String(value)}; pass a positive number of ms, up to ${MAX_DELAY_MS}`);
};

type Run<T> = (tx: SqlTransaction) => T | Promise<T> | Observable<T>;

type Limits = Pick<
  TransactionJob,
  'isolation' | 'isImport' | 'deadlineMs' | 'timeoutMs' | 'hasTimeout' | 'uncontendedTimeoutMs' | 'leaseMs'
>;

const limitsOf = (options: SqlTransactionOptions): Limits => {
  const {
    deadline = DEFAULT_DEADLINE_MS,
    foreignKeys = true,
    readOnly = false,
    timeout = foreignKeys && !readOnly ? DEFAULT_TIMEOUT_MS : LONG_TIMEOUT_MS,
  } = options;
  const timeoutMs = checkedMs('timeout', timeout);
  // With a long timeout, lease the write turn for the whole timeout: a long statement blocks the event loop, which prevents lease renewals.
  const leaseMs = timeoutMs > DEFAULT_TIMEOUT_MS && !readOnly ? timeoutMs : LEASE_MS;
  const deadlineMs = checkedMs('deadline', deadline);
  // The default timeout protects other writers. While they can wait, a large statement may take longer.
  const uncontendedTimeoutMs = options.timeout ?? Math.max(LONG_TIMEOUT_MS, deadlineMs);
  const hasTimeout = options.timeout !== undefined;
  return { isolation: foreignKeys ? null : 'foreign keys off', deadlineMs, timeoutMs, hasTimeout, uncontendedTimeoutMs, leaseMs };
};

const barrierOptionsOf = ({ consistency = 'linearizable', deadline = DEFAULT_DEADLINE_MS }: QueryOptions) => ({ consistency, deadline });

/** A child process does not check its statements, so it must not see an unfinished import. */
const isImporting = (replica: LocalReplica): boolean => replica.database().runner.schema.some(({ name }) => name === IMPORT_MARKER_TABLE);

/** Controls an open transaction. `outcome` is the promise of its result, which rejects early if the transaction times out. */
interface TransactionHandle {
  readonly execute: SqlTransaction['execute'];
  commit(value: unknown): void;
  rollback(error: unknown): void;
  readonly outcome: Promise<unknown>;
}

/** Implements `SqlClient`: the promise-based API over one node's `TransactionScheduler` and replica. */
export class StatementClient implements SqlClient {
  readonly #barrier: ReadBarrier;
  readonly #pendingReads = new QueueBudget('reads', () => this.#maxQueueBytes);
  readonly #pendingWrites = new QueueBudget('writes', () => this.#maxQueueBytes);
  #writer: TransactionScheduler | undefined;
  #childReads = 0;

  constructor(
    node: string,
    private readonly log: StatementLog,
    private readonly options: ClientOptions,
  ) {
    this.#barrier = new ReadBarrier(log, node);
  }

  get #maxQueueBytes(): number {
    return Math.min(this.options.queueBytes, MAX_QUEUE_FRACTION * (this.#barrier.replica?.budgetBytes ?? Number.POSITIVE_INFINITY));
  }

  async execute<Row>(sql: string, args?: SqlArguments, options: SqlExecuteOptions = {}): Promise<SqlResult<Row>> {
    this.log[CHECK_OPTIONS]?.(options, OPTION_NAMES);
    const request = this.#requestOf(sql, args, options);
    const plan = classifyStatement(request.sql);
    const { kind } = plan;
    if (kind === 'read') return withRows((await this.#read([request], options))[0] as RawResult);
    if ('name' in plan || kind === 'defer keys' || (kind === 'legacy alter' && plan.isOn))
      refuse('this statement needs a transaction', sql);
    const limits = limitsOf(options);
    const [result = emptyResult()] = await (kind === 'vacuum'
      ? this.#write([], { ...limits, isolation: kind })
      : this.#write([request], limits));
    return withRows(result);
  }

  async batch(statements: readonly (string | SqlStatement)[], options: SqlTransactionOptions = {}): Promise<SqlResult[]> {
    this.log[CHECK_OPTIONS]?.(options, OPTION_NAMES);
    const requests = this.#requestsOf(statements, options);
    const onlyReads = requests.every(({ sql }) => classifyStatement(sql).kind === 'read');
    const results = await (onlyReads ? this.#read(requests, options) : this.#write(requests, limitsOf(options)));
    return results.map((result) => withRows(result));
  }

  transaction<T>(run: Run<T>, options: SqlTransactionOptions = {}): Promise<T> {
    return this.#transaction(run, options, false);
  }

  async #transaction<T>(run: Run<T>, options: SqlTransactionOptions, isImport: boolean): Promise<T> {
    const { execute, commit, rollback, outcome } = await this.#begin(options, isImport);
    const scope = options.readOnly === true ? undefined : new TransactionScope(this);
    const work = async (): Promise<T> => awaitWork(run({ execute }), (abort) => void outcome.catch(abort));
    const result = scope === undefined ? work() : scope.run(work);
    if (scope !== undefined) Promise.race([result, outcome]).then(scope.close, scope.close);
    result.then(commit, rollback);
    return outcome as Promise<T>;
  }

  async begin(options: SqlTransactionOptions = {}): Promise<ManualSqlTransaction> {
    const { execute, commit, rollback, outcome } = await this.#begin(options);
    let hasEnded = false;
    let lastFailure: string | undefined;
    const end = async (): Promise<void> => {
      if (hasEnded) return;
      hasEnded = true;
      rollback(ROLLED_BACK);
      await outcome.catch((error: unknown) => (error === ROLLED_BACK ? undefined : Promise.reject(error)));
    };
    return {
      execute: <Row>(...statement: Parameters<SqlTransaction['execute']>) =>
        execute<Row>(...statement).catch((error: unknown) => {
          lastFailure = errorFrom(error).message;
          throw error;
        }),
      commit: async () => {
        if (hasEnded) throw endedError();
        hasEnded = true;
        commit(undefined);
        await outcome;
      },
      rollback: end,
      // Repeating an error that a statement has thrown, such as a timeout, would hide its code in a `SuppressedError`.
      [Symbol.asyncDispose]: () =>
        end().catch((error: unknown) => (errorFrom(error).message === lastFailure ? undefined : Promise.reject(error))),
    };
  }

  importFile(path: string, { onProgress }: Parameters<SqlClient['importFile']>[1] = {}): Promise<void> {
    return importFile(path, importTargetOf(this, this.options.maxBytes), onProgress);
  }

  /** Runs a transaction in which foreign keys are neither enforced nor checked. Only for imports. */
  transactionUnchecked(run: (tx: SqlTransaction) => Promise<void>): Promise<void> {
    return this.#transaction(run, { foreignKeys: false, deadline: LONG_TIMEOUT_MS }, true);
  }

  /** Like `transactionUnchecked`, for a list of statements. */
  batchUnchecked(statements: readonly SqlStatement[], deadline = LONG_TIMEOUT_MS): Promise<unknown> {
    const limits = { ...limitsOf({ foreignKeys: false, timeout: DEFAULT_TIMEOUT_MS, deadline }), hasTimeout: false, isImport: true };
    return this.#write(this.#requestsOf(statements), limits);
  }

  /** Runs an operator's read in a reader process if the database is a file, and there stops reading at the limit. */
  async readTruncated(sql: string, limit: ResultLimit): Promise<RawResult> {
    const requests = [this.#requestOf(sql, [], { bigints: true })];
    const results = await this.#barrier.read(barrierOptionsOf({}), async (replica) => {
      const { processes } = replica;
      if (!(processes instanceof SqlProcessPool) || isImporting(replica)) return undefined;
      const inChild = await withTransactionErrors(() => processes.read(requests, LONG_TIMEOUT_MS, limit));
      return isImporting(replica) ? undefined : inChild;
    });
    return results?.[0] ?? this.execute(sql, [], { bigints: true });
  }

  async status(): Promise<SqlStatus> {
    const replica = await this.#barrier.awaitReplica(barrierOptionsOf({ consistency: 'local' }));
    const { holder, queue } = replica.database().turn;
    return { holder: holder === null ? undefined : nodeOf(holder), waiting: queue.map(nodeOf) };
  }

  /** The number of pending calls that are not waiting for the log. */
  get localCalls(): number {
    return this.#childReads + (this.#writer?.unsubmitted ?? 0);
  }

  endProcesses(): void {
    this.#barrier.replica?.processes.close();
  }

  #requestOf(sql: string, args?: SqlArguments, options?: SqlExecuteOptions, outer?: SqlTransactionOptions): StatementRequest {
    return new RequestBuilder(this.options.maxBytes, outer).build(sql, args, options);
  }

  #requestsOf(statements: readonly (string | SqlStatement)[], outer?: SqlTransactionOptions): StatementRequest[] {
    const builder = new RequestBuilder(this.options.maxBytes, outer);
    return statements.map((one) => (typeof one === 'string' ? builder.build(one, undefined) : builder.build(one.sql, one.args, one)));
  }

  async #createScheduler(deadline: number): Promise<TransactionScheduler> {
    const replica = await this.#barrier.awaitReplica({ consistency: 'local', deadline });
    return (this.#writer ??= new TransactionScheduler(this.log, replica, this.options));
  }

  async #read(requests: readonly StatementRequest[], options: SqlExecuteOptions): Promise<RawResult[]> {
    if (options.timeout !== undefined) checkedMs('timeout', options.timeout);
    const bytes = this.#pendingReads.reserve(requests);
    try {
      return await this.#barrier.read(barrierOptionsOf(options), (replica) => this.#runReads(replica, requests, options));
    } finally {
      this.#pendingReads.release(bytes);
    }
  }

  async #runReads(
    replica: LocalReplica,
    requests: readonly StatementRequest[],
    { timeout, deadline = 0 }: SqlExecuteOptions,
  ): Promise<RawResult[]> {
    const { processes } = replica;
    this.#childReads++;
    try {
      const mayRunHere = (isRecursive: boolean): boolean => !((isRecursive || timeout !== undefined) && processes.canRead());
      return (
        replica.database().reader.read(requests, mayRunHere) ??
        (await processes.read(requests, timeout ?? Math.min(Math.max(LONG_TIMEOUT_MS, deadline), MAX_DELAY_MS))) ??
        (replica.database().reader.read(requests, () => true) as RawResult[])
      );
    } catch (error) {
      throw asTransactionError(error);
    } finally {
      this.#childReads--;
    }
  }

  /**
   * Queues a job, and returns `answer`. A job from inside one of this client's transactions is refused. It would deadlock if the
   * transaction awaited it, and take effect even if the transaction failed.
   */
  #enqueue<T>(writer: TransactionScheduler, job: TransactionJob, answer: Promise<T>): Promise<T> {
    if (TransactionScope.isInside(this)) throw strayWriteError();
    writer.enqueue(job);
    return answer;
  }

  async #write(requests: readonly StatementRequest[], limits: Limits): Promise<RawResult[]> {
    const bytes = this.#pendingWrites.reserve(requests);
    try {
      const writer = this.#writer ?? (await this.#createScheduler(limits.deadlineMs));
      let db!: Database;
      const start: TransactionJob['start'] = (session) => {
        db = writer.replica.database();
        runAll(requests, session);
      };
      const { promise: answer, resolve, reject } = Promise.withResolvers<RawResult[]>();
      const results = await this.#enqueue(writer, jobOf(limits, true, start, resolve as TransactionJob['resolve'], reject), answer);
      // The digest of the writes covers row IDs and counts, but not the other columns that a statement returns.
      const isConfirmed = writer.matchesLastReply(db) && results.every(({ columns }) => columns.length === 0);
      return isConfirmed ? results : await this.#confirmRows(results, db, limits.deadlineMs);
    } finally {
      this.#pendingWrites.release(bytes);
    }
  }

  /** The reply to a write may come from another replica, so it does not confirm what `db` has returned. */
  async #confirmRows<T>(results: T, db: Database, deadline: number): Promise<T> {
    const retry = (options?: QueryOptions) => this.#confirmRows(results, db, options?.deadline ?? deadline);
    const isConfirmed = await this.#barrier.confirm(db, deadline).catch((cause) => Promise.reject(unconfirmedRowsError(retry, cause)));
    if (isConfirmed) return results;
    throw unconfirmedRowsError(retry);
  }

  /** Opens a WAL snapshot. Returns undefined for an in-memory database, which has no WAL, so its read-only transactions take the write turn. */
  #openSnapshot(deadline: number): Promise<Snapshot | undefined> {
    const open = async (replica: LocalReplica): Promise<Snapshot | undefined> => {
      const { processes } = replica;
      if (!(processes instanceof SqlProcessPool)) return undefined;
      const inChild = isImporting(replica) ? undefined : await processes.openSnapshot(deadline);
      if (inChild !== undefined && !isImporting(replica)) return inChild;
      inChild?.close();
      return replica.database().reader.openSnapshot();
    };
    return this.#barrier.read(
      barrierOptionsOf({ deadline }),
      (replica) => withTransactionErrors(() => open(replica)),
      (snapshot) => snapshot?.close(),
    );
  }

  /** Returns the transaction once the rows on which it has started are confirmed. Any other write from then on is a conflict. */
  async #whenConfirmed(tx: TransactionHandle, replica: LocalReplica, deadline: number): Promise<TransactionHandle> {
    try {
      for (let db = replica.database(); !this.#barrier.isConfirmed(db); db = replica.database()) {
        if (await this.#barrier.confirm(db, deadline)) break;
      }
      return tx;
    } catch (error) {
      tx.rollback(error);
      throw error;
    }
  }

  async #begin(options: SqlTransactionOptions, isImport = false): Promise<TransactionHandle> {
    this.log[CHECK_OPTIONS]?.(options, OPTION_NAMES);
    const limits = { ...limitsOf(options), isImport };
    const { readOnly = false } = options;
    const snapshot = readOnly ? await this.#openSnapshot(limits.deadlineMs) : undefined;
    const requestOf: RequestBuilder['build'] = (sql, args, own) => this.#requestOf(sql, args, own, options);
    if (snapshot !== undefined) return handleOf(new SnapshotTransaction(snapshot, limits.timeoutMs), requestOf);
    const writer = this.#writer ?? (await this.#createScheduler(limits.deadlineMs));
    // The memory that a waiting transaction keeps alive is unknown. A single one passes, because it may delete rows.
    if (!readOnly && writer.unsubmitted > 0 && writer.replica.isMemoryFull)
      throw new OverloadedError("this node's memory is full, and other transactions are already waiting");
    const started = Promise.withResolvers<TransactionHandle>();
    const { promise: outcome, resolve, reject } = Promise.withResolvers<unknown>();
    let db!: Database;
    const confirm = (value: unknown): void =>
      resolve(writer.matchesLastReply(db) ? value : this.#confirmRows(value, db, limits.deadlineMs));
    const start: TransactionJob['start'] = (session) => {
      db = writer.replica.database();
      const execute: TransactionHandle['execute'] = async (sql, args, statementOptions) => {
        const result = session.execute(requestOf(sql, args, statementOptions));
        return withRows(result instanceof Promise ? await result : result);
      };
      started.resolve({ execute, commit: (value) => session.commit(value), rollback: (error) => session.rollback(error), outcome });
    };
    outcome.catch(started.reject);
    const job = jobOf(limits, false, start, confirm, reject);
    return this.#whenConfirmed(await this.#enqueue(writer, job, started.promise), writer.replica, limits.deadlineMs);
  }
}

/** Copies the fields one by one, because an object spread costs as much as a small SQL statement. */
const jobOf = (
  limits: Limits,
  isRepeatable: boolean,
  start: TransactionJob['start'],
  resolve: TransactionJob['resolve'],
  reject: TransactionJob['reject'],
): TransactionJob => {
  const { isolation, isImport = false, deadlineMs, timeoutMs, hasTimeout = false, uncontendedTimeoutMs, leaseMs } = limits;
  return { isolation, isImport, deadlineMs, timeoutMs, hasTimeout, uncontendedTimeoutMs, leaseMs, isRepeatable, start, resolve, reject };
};

/** Runs these statements, and commits with their results. */
const runAll = (requests: readonly StatementRequest[], session: Session): void => {
  const results: RawResult[] = [];
  const rollback = (error: unknown): void => session.rollback(error);
  const runRest = (): void => {
    try {
      while (results.length < requests.length) {
        const result = session.execute(requests[results.length] as StatementRequest);
        if (result instanceof Promise) return void result.then((value) => results.push(value)).then(runRest, rollback);
        results.push(result);
      }
      session.commit(results);
    } catch (error) {
      rollback(error);
    }
  };
  runRest();
};

const handleOf = (tx: SnapshotTransaction, requestOf: RequestBuilder['build']): TransactionHandle => ({
  execute: async (sql, args, options) => withRows(await tx.read(requestOf(sql, args, options))),
  commit: tx.commit,
  rollback: tx.rollback,
  outcome: tx.outcome,
});
