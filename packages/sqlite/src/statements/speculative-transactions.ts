import type { Database } from '../database.js';
import type { SqlEnvironment } from '../deterministic-functions.js';
import { errorCodeOf, sqliteError } from '../result-codes.js';
import { hasDeferredKey } from '../sql-text.js';
import { TransactionError } from '../transaction-error.js';
import { type Plan, planOf } from './classify-statement.js';
import type { Request } from './compiled-statement.js';
import type { LoggedStatement, LoggedTransaction } from './entry.js';
import { type CheckedStatement, DEFAULT_SETTINGS } from './executor.js';
import type { ReaderPool } from './reader-pool.js';
import { canStartProcess } from './reader-process.js';
import { SWAP_SQL } from './staging-table.js';
import { COUNTERS_ADVICE } from './statement-checks.js';
import { statementEnvironment } from './transaction-environment.js';
import { emptyResult, encodeArguments, type RawResult, type SqlArguments } from './values.js';

/** The number of index entries that `PRAGMA optimize` samples, as in SQLite. */
const OPTIMIZE_ANALYSIS_LIMIT = 2000;
/** Lists the `ANALYZE` statements that `PRAGMA optimize` would run, for all tables. */
const OPTIMIZE_PLAN_SQL = 'PRAGMA optimize(0x10003)';

/** Sets `last_insert_rowid()` to the second argument, and `changes()` to the first, but at least to 1. */
const SET_COUNTERS_SQL = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?) REPLACE INTO temp._synod_zero SELECT ? FROM n';

/**
 * A dry run repeats the earlier writes of its transaction twice: in the child process, and here afterwards. To keep the number of executions
 * linear, a transaction that has written gets dry runs for at most this many SQL texts, and one for each.
 */
const MAX_DRY_RUN_TEXTS = 8;

const requestOf = (sql: string, args?: SqlArguments): Request => ({ sql, values: encodeArguments(args), bigints: false });

const partialWriteError = (cause: Error): Error =>
  new TransactionError(
    'SQLITE_MISUSE',
    `${cause.message}. FAIL would keep the rows before that one, but a replicated statement has all of its effects or none, so they were rolled back. Use ABORT or IGNORE, or one statement per row`,
    { cause },
  );

/** Upper bounds in bytes of the encoding overhead per statement and per transaction. */
const STATEMENT_OVERHEAD_BYTES = 16;
const TRANSACTION_OVERHEAD_BYTES = 48;

/** Creates the error for a transaction that lost a conflict with another write. */
export const writeConflictError = (): Error =>
  sqliteError(
    'BUSY',
    'another write committed first, and nothing of this transaction was stored. Run it again. If one of its statements takes a second or more, give it a longer timeout',
  );

/** A locally completed transaction that has statements to log. */
export interface FinishedTransaction {
  readonly logged: LoggedTransaction;
  readonly bytes: number;
}

interface OpenTransaction {
  readonly time: number;
  readonly seed: Uint8Array;
  readonly statements: LoggedStatement<string>[];
  /** The caller's savepoints, outermost first, each with the number of statements before it. */
  readonly savepoints: { readonly name: string; readonly statements: number }[];
  /** True if any failed statement ends the transaction, so that none needs to be undone on its own. */
  readonly endsOnError: boolean;
  readonly timeoutMs: number;
  texts: Set<string> | undefined;
  /** The SQL texts that have passed a dry run. */
  dryRunTexts: Set<string> | undefined;
  bytes: number;
  /**
   * True if the transaction starts at a savepoint. Without one, undoing it also rolls back the earlier tentative transactions, which must
   * then be replayed.
   */
  hasSavepoint: boolean;
  /** True while `PRAGMA defer_foreign_keys` is on. */
  defersAll: boolean;
  /** True if `PRAGMA defer_foreign_keys` was ever on in this transaction, so that all foreign keys are checked when it ends. */
  hasDeferredAll: boolean;
  /** True if a statement of this transaction ran while the schema had an `INITIALLY DEFERRED` foreign key. */
  sawDeferredKey: boolean;
  /** True while `PRAGMA legacy_alter_table` is on. */
  usesLegacyAlter: boolean;
  hasWritten: boolean;
  /** True if a replay of `statements` may leave another `last_insert_rowid()` or `changes()`, because it omits failures and savepoints. */
  mayCountersDiffer: boolean;
  /** The right value of `changes()`, while an `EXPLAIN` may have reset that of the connection. */
  changes: bigint | undefined;
}

export interface SpeculationOptions {
  readonly areKeysOff: boolean;
  readonly isImport: boolean;
  /** Max size in bytes of one transaction. */
  readonly maxBytes: number;
  /**
   * True if the database also has named write functions. Their calls share one commit and do not check deferred foreign keys, so statements
   * may not create such keys.
   */
  readonly hasNamedWrites: boolean;
}

/**
 * Speculative transactions that ran on the local replica but are not in the log yet. They are committed only if they are still
 * in place when the log accepts their entry. If the replica must write meanwhile, it rolls them back, and the draft replays them before its
 * next statement.
 */
export class SpeculativeTransactions {
  #base: number;
  readonly #finishedTransactions: FinishedTransaction[] = [];
  #open: OpenTransaction | undefined;
  /** The submitted log entry that awaits its result: its id, and how many of the locally finished transactions it contains. */
  #inFlight: { readonly id: string; readonly count: number } | undefined;
  #isInvalid = false;
  /**
   * True if each new transaction starts with a savepoint. Set after the first rollback, so that later rollbacks need not replay the earlier
   * transactions.
   */
  #usesSavepoints = false;

  constructor(
    private readonly database: () => Database,
    readonly options: SpeculationOptions,
  ) {
    this.#base = database().base;
  }

  /**
   * The value of `Database.base` (a count of applied writes) on which the unsent transactions ran. Undefined if another write came first,
   * so that they cannot commit.
   */
  get base(): number | undefined {
    const db = this.database();
    if (this.#inFlight !== undefined && db.base === this.#base + 1 && db.turn.lastWrite === this.#inFlight.id) {
      this.#finishedTransactions.splice(0, this.#inFlight.count);
      this.#inFlight = undefined;
      this.#base++;
    }
    this.#isInvalid ||= db.base !== this.#base;
    return this.#isInvalid ? undefined : this.#base;
  }

  /** True while transactions before the open one wait to be applied. */
  get hasEarlierTransactions(): boolean {
    return this.base === undefined || this.#finishedTransactions.length > 0;
  }

  markSent(id: string, count: number): void {
    if (count > 0) this.#inFlight = { id, count };
  }

  /** Marks these speculative transactions as unable to commit, because their log entry was rejected or its outcome is unknown. */
  invalidate(): void {
    this.#isInvalid = true;
  }

  begin(time: number, seed: Uint8Array, endsOnError: boolean, timeoutMs: number): void {
    const { runner } = this.#resume();
    // Start with a savepoint after an earlier rollback, or if the schema depends on connection state, because a savepoint flushes the write
    // buffers of virtual tables.
    const hasSavepoint = this.#usesSavepoints || !runner.isSchemaStateless;
    this.#open = {
      time,
      seed,
      statements: [],
      savepoints: [],
      endsOnError,
      timeoutMs,
      texts: undefined,
      dryRunTexts: undefined,
      bytes: TRANSACTION_OVERHEAD_BYTES,
      hasSavepoint,
      defersAll: false,
      hasDeferredAll: false,
      sawDeferredKey: false,
      usesLegacyAlter: false,
      hasWritten: false,
      mayCountersDiffer: false,
      changes: undefined,
    };
    if (hasSavepoint) runner.drafts.mark();
    runner.resetLastInsert();
  }

  /** Runs a statement of the open transaction. Returns undefined instead if it may run long, and needs a dry run first. */
  execute(request: Request, hasPassedDryRun: boolean): RawResult | undefined {
    const open = this.#open as OpenTransaction;
    const plan = planOf(request.sql);
    const db = this.#resume();
    if (request.sql === SWAP_SQL && this.options.isImport) {
      this.#log(open, request, (environment) => db.executor.replayStatement(request, environment));
      return emptyResult();
    }
    if (plan.kind !== 'read' && plan.kind !== 'write') {
      this.#control(db, open, plan, request.sql);
      return emptyResult();
    }
    const statement = db.executor.check(request, plan.kind, () => {
      open.changes ??= db.executor.counters[1];
    });
    if (statement.traits.needsEarlierWrite && !open.hasWritten) throw sqliteError('MISUSE', `${COUNTERS_ADVICE}: ${request.sql}`);
    if (hasPassedDryRun) (open.dryRunTexts ??= new Set()).add(request.sql);
    else if (needsDryRun(db, open, statement)) return undefined;
    if (statement.traits.usesCounters) this.#fixCounters(db, open, plan.kind);
    if (plan.kind === 'read') return db.executor.read(statement, open.timeoutMs, open.time);
    if (!open.usesLegacyAlter || statement.compiled.verb !== 'alter') return this.#write(db, open, statement);
    return this.#withSetting(db, open, 'legacy_alter_table', 1, () => this.#write(db, open, statement));
  }

  /** Runs the open transaction and this statement in a child process, which rolls them back. There must be no earlier transactions. */
  startDryRun({ sql, values }: Request, processes: ReaderPool): ReturnType<ReaderPool['dryRun']> {
    const db = this.#resume();
    const statements = [...(this.#open as OpenTransaction).statements, [sql, values] as const];
    const dryRun = processes.dryRun({ source: db.path ?? db.serialize(), areKeysOff: this.options.areKeysOff, statements });
    if (db.path !== undefined) db.runner.drafts.lend(dryRun.cancel);
    return dryRun;
  }

  /** Replays the open transaction, which a dry run may have rolled back. */
  endDryRun(): void {
    this.#resume();
  }

  /** Commits the open transaction locally, and returns it for logging, or undefined if it wrote nothing. On an error it is rolled back. */
  commit(): FinishedTransaction | undefined {
    const open = this.#open as OpenTransaction;
    try {
      const db = this.#resume();
      const { statements, bytes } = open;
      if (statements.length > 0 && !this.options.isImport) this.#checkForeignKeys(db, open);
      db.runner.deferKeys(false);
      if (open.hasSavepoint || open.savepoints.length > 0) db.runner.drafts.release(0);
      this.#open = undefined;
      if (statements.length === 0) return undefined;
      const finished = { logged: loggedOf(open), bytes };
      this.#finishedTransactions.push(finished);
      return finished;
    } catch (error) {
      this.rollback();
      throw error;
    }
  }

  rollback(): void {
    const open = this.#open;
    if (open === undefined) return;
    this.#open = undefined;
    this.#usesSavepoints = true;
    const { runner } = this.database();
    if (!runner.drafts.isOpenFor(this)) return;
    if (!open.hasSavepoint) return runner.drafts.close();
    runner.drafts.undo(0);
    runner.drafts.release(0);
    runner.deferKeys(false);
  }

  /**
   * Finishes this batch of speculative transactions, once all are in the log entry `id`. Where that is safe, their uncommitted changes are
   * kept, so that this replica need not replay the entry.
   */
  seal(id: string): void {
    const finished = this.#finishedTransactions;
    // Discard the changes if any transaction deferred its foreign key checks. Only replaying the entry clears SQLite's count of deferred
    // violations, which could otherwise fail the commit that several log entries share.
    const canKeepChanges = finished.length > 0 && finished.every(({ logged: [, , defersKeys] }) => !defersKeys);
    if (!canKeepChanges || !this.database().runner.drafts.seal(this, id)) this.suspend();
  }

  /** Rolls back the speculative transactions' changes to free the connection. They are replayed before the next statement. */
  suspend(): void {
    this.database().runner.drafts.close();
  }

  #checkForeignKeys({ executor }: Database, open: OpenTransaction): void {
    if (this.options.areKeysOff || open.hasDeferredAll) executor.checkForeignKeys();
    else if (open.sawDeferredKey) for (const table of executor.deferredTables) executor.checkForeignKeys(table);
  }

  /** Returns the size of the transaction with one more statement. Throws `TransactionError` (`SQLITE_TOOBIG`). */
  #sizeWith(open: OpenTransaction, { sql, values }: Request): number {
    const { maxBytes } = this.options;
    // Create the set of distinct SQL texts only at the second statement, since most transactions have just one.
    if (open.statements[0] !== undefined) open.texts ??= new Set([open.statements[0][0]]);
    const bytes = open.bytes + values.length + STATEMENT_OVERHEAD_BYTES + (open.texts?.has(sql) ? 0 : Buffer.byteLength(sql) + 8);
    if (bytes <= maxBytes) return bytes;
    throw sqliteError(
      'TOOBIG',
      `the statements and values of this transaction need ${bytes} bytes, and the limit is ${maxBytes}. Split it, or raise settings.commandBytes`,
    );
  }

  /** Calls `run`, which executes `request`, and adds that to the transaction if it succeeds. */
  #log<T>(open: OpenTransaction, request: Request, run: (environment: SqlEnvironment) => T): T {
    const bytes = this.#sizeWith(open, request);
    const result = run(statementEnvironment(open.time, open.seed, open.statements.length));
    open.statements.push([request.sql, request.values]);
    open.texts?.add(request.sql);
    open.bytes = bytes;
    return result;
  }

  /** Runs and logs a statement of this package. */
  #logOwn({ executor }: Database, open: OpenTransaction, sql: string, args?: SqlArguments): void {
    const request = requestOf(sql, args);
    this.#log(open, request, (environment) => executor.replayStatement(request, environment));
  }

  #write(db: Database, open: OpenTransaction, statement: CheckedStatement): RawResult {
    const { executor, runner } = db;
    const { request, compiled, traits } = statement;
    if (this.options.hasNamedWrites && hasDeferredKey(request.sql))
      throw sqliteError('MISUSE', `named writes cannot check deferred foreign keys. Remove "from" before you run: ${request.sql}`);
    open.sawDeferredKey ||= executor.deferredTables.length > 0;
    return this.#log(open, request, (environment) => {
      // A failed statement is not logged, so it must leave no trace. SQLite undoes it by itself, except under FAIL, or if its result turns
      // out too large. After a schema change, the connection must also forget the statistics.
      const mayLeaveTrace = traits.failCodes.size > 0 || compiled.returnsRows || compiled.isSchemaChange;
      const depth = mayLeaveTrace && !open.endsOnError ? runner.drafts.mark() : undefined;
      open.mayCountersDiffer ||= depth !== undefined || compiled.isSchemaChange;
      if (!compiled.isSchemaChange && compiled.verb !== 'pragma') open.changes = undefined;
      try {
        const result = executor.write(statement, open.timeoutMs, environment);
        if (depth !== undefined) runner.drafts.release(depth);
        open.hasWritten = true;
        return result;
      } catch (error) {
        open.mayCountersDiffer = true;
        if (!runner.drafts.isOpenFor(this)) throw error;
        const code = errorCodeOf(error);
        const mayKeepRows = traits.failCodes.size > 0 && code.startsWith('SQLITE_CONSTRAINT');
        const keptRows = mayKeepRows && (executor.counters[1] > 0n || (runner.rowChecksum.count > 0 && traits.failCodes.has(code)));
        if (depth !== undefined) this.#undo(db, depth, true);
        throw keptRows ? partialWriteError(error as Error) : error;
      }
    });
  }

  /** Rolls back to a savepoint. If even that fails, rolls back the whole draft, which is then replayed. */
  #undo({ runner: { drafts } }: Database, depth: number, releases: boolean): void {
    try {
      drafts.undo(depth);
      if (releases) drafts.release(depth);
    } catch {
      drafts.close();
    }
  }

  /** Where necessary, logs statements that give `last_insert_rowid()` and `changes()` their right values on every replica. */
  #fixCounters(db: Database, open: OpenTransaction, kind: 'read' | 'write'): void {
    const mustReplicate = kind === 'write' && open.mayCountersDiffer;
    if (!mustReplicate && open.changes === undefined) return;
    const [rowid, present] = db.executor.counters;
    const changes = (open.changes ??= present);
    if (!mustReplicate && changes === present) return;
    this.#logOwn(db, open, 'DELETE FROM temp._synod_zero');
    this.#logOwn(db, open, SET_COUNTERS_SQL, [changes, rowid]);
    if (changes === 0n) this.#logOwn(db, open, 'DELETE FROM temp._synod_zero WHERE 0');
    open.mayCountersDiffer = false;
    open.changes = undefined;
  }

  /** Changes a setting of every replica's connection for the statements of `run`. If any step fails, all are undone. */
  #withSetting<T>(db: Database, open: OpenTransaction, name: keyof typeof DEFAULT_SETTINGS, value: number, run: () => T): T {
    const { drafts } = db.runner;
    const [depth, count] = [drafts.mark(), open.statements.length];
    open.mayCountersDiffer = true;
    try {
      this.#logOwn(db, open, `PRAGMA ${name} = ${value}`);
      const result = run();
      this.#logOwn(db, open, `PRAGMA ${name} = ${DEFAULT_SETTINGS[name]}`);
      drafts.release(depth);
      return result;
    } catch (error) {
      open.statements.length = count;
      db.executor.resetSettings();
      if (drafts.isOpenFor(this)) this.#undo(db, depth, true);
      throw error;
    }
  }

  /** Runs `PRAGMA optimize`. What it analyzes depends on the connection, so the log gets the resulting statements. */
  #optimize(db: Database, open: OpenTransaction): void {
    const planned = db.runner.connection.prepare(OPTIMIZE_PLAN_SQL).pluck().all() as string[];
    const statements = planned.filter((sql) => !sql.includes('"."_synod'));
    if (statements.length === 0) return;
    this.#withSetting(db, open, 'analysis_limit', OPTIMIZE_ANALYSIS_LIMIT, () => {
      for (const sql of statements) this.#logOwn(db, open, sql);
    });
  }

  #control(db: Database, open: OpenTransaction, plan: Plan, sql: string): void {
    if (plan.kind === 'vacuum') throw sqliteError('MISUSE', 'VACUUM cannot run in a transaction or a batch; pass it to execute()');
    // SQLite would ignore this pragma, and the DROP TABLE that usually follows would delete the rows that reference that table.
    if (plan.kind === 'keys off' && !this.options.areKeysOff)
      throw sqliteError('MISUSE', `pass { foreignKeys: false } to transaction() or batch() to run: ${sql}`);
    if (plan.kind === 'optimize') this.#optimize(db, open);
    if (plan.kind === 'legacy alter') open.usesLegacyAlter = plan.isOn;
    if (plan.kind === 'defer keys') {
      open.defersAll = plan.isOn;
      open.hasDeferredAll ||= plan.isOn;
      db.runner.deferKeys(plan.isOn);
    }
    if (!('name' in plan)) return;
    const { savepoints, statements } = open;
    open.mayCountersDiffer = true;
    if (plan.kind === 'savepoint') {
      db.runner.drafts.mark();
      return void savepoints.push({ name: plan.name, statements: statements.length });
    }
    const index = savepoints.findLastIndex(({ name }) => name === plan.name);
    const savepoint = savepoints[index];
    if (savepoint === undefined) throw sqliteError('ERROR', `no such savepoint: ${plan.name}`);
    const depth = index + Number(open.hasSavepoint);
    if (plan.kind === 'release') db.runner.drafts.release(depth);
    else {
      this.#undo(db, depth, false);
      statements.length = savepoint.statements;
    }
    savepoints.length = plan.kind === 'release' ? index : index + 1;
  }

  /** Makes the connection hold these speculative transactions' changes again, replaying the transactions if they were rolled back. */
  #resume(): Database {
    if (this.base === undefined) throw writeConflictError();
    const db = this.database();
    if (db.runner.drafts.isOpenFor(this)) return db;
    try {
      db.openDraft(this, this.options.areKeysOff);
      for (const { logged } of this.#finishedTransactions) db.executor.replay(logged);
      if (this.#open !== undefined) this.#replayOpen(db, this.#open);
    } catch (error) {
      // The transactions might also fail on the other replicas, so they must not reach the log.
      this.invalidate();
      db.runner.drafts.close();
      throw error;
    }
    return db;
  }

  #replayOpen({ runner, executor }: Database, open: OpenTransaction): void {
    runner.drafts.mark();
    open.hasSavepoint = true;
    open.mayCountersDiffer ||= open.savepoints.length > 0;
    // Reset `last_insert_rowid()` and `changes()`, because the transaction's next statement may read them. `executor.replay` resets them
    // only if the replayed statements need it.
    runner.resetLastInsert();
    let marked = 0;
    const setSavepointsBefore = (nth: number): void => {
      for (; open.savepoints[marked]?.statements === nth; marked++) runner.drafts.mark();
    };
    executor.replay(loggedOf(open), setSavepointsBefore);
    setSavepointsBefore(open.statements.length);
    runner.deferKeys(open.defersAll);
  }
}

const needsDryRun = (db: Database, open: OpenTransaction, { request, traits }: CheckedStatement): boolean => {
  const texts = open.dryRunTexts;
  if (open.statements.length > 0 && texts !== undefined && (texts.size >= MAX_DRY_RUN_TEXTS || texts.has(request.sql))) return false;
  // A thread cannot be killed, and would keep the write lock.
  return traits.loops?.mayRunLong(db.path === undefined) === true && canStartProcess();
};

const loggedOf = ({ time, seed, hasDeferredAll, sawDeferredKey, statements }: OpenTransaction): LoggedTransaction => [
  time,
  seed,
  hasDeferredAll || sawDeferredKey,
  statements,
];
