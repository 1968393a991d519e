import type { Database } from '../database.js';
import type { SqlEnvironment } from '../deterministic-functions.js';
import { refuse, sqliteError } from '../result-codes.js';
import { hasDeferredKey } from '../sql-text.js';
import { classifyStatement, type StatementKind } from './classify-statement.js';
import type { MayRunHere, StatementRequest } from './compiled-statement.js';
import type { LoggedStatement, LoggedTransaction } from './entry.js';
import { GUARD_MESSAGE } from './import-target.js';
import { transactionTooLargeError } from './request-builder.js';
import { SWAP_SQL } from './staging-table.js';
import { COUNTERS_ADVICE } from './statement-checks.js';
import { type CheckedStatement, DEFAULT_SETTINGS } from './statement-executor.js';
import { statementEnvironment } from './transaction-environment.js';
import { emptyResult, encodeArguments, type RawResult, type SqlArguments } from './values.js';

/** The number of index entries that `PRAGMA optimize` samples, as in SQLite. */
const OPTIMIZE_ANALYSIS_LIMIT = 2000;
/** Lists the `ANALYZE` statements that `PRAGMA optimize` would run, for all tables. */
const OPTIMIZE_PLAN_SQL = 'PRAGMA optimize(0x10003)';
/** Sets `last_insert_rowid()` to the second argument, and `changes()` to the first, but at least to 1. */
const SET_COUNTERS_SQL = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?) REPLACE INTO temp._synod_zero SELECT ? FROM n';
/** Upper bounds in bytes of the encoding overhead per statement and per transaction. */
const STATEMENT_OVERHEAD_BYTES = 16;
const TRANSACTION_OVERHEAD_BYTES = 48;

/** The options that the transactions of one batch share. */
export interface BatchOptions {
  readonly areKeysOff: boolean;
  readonly isImport: boolean;
  /** Max size in bytes of one transaction. */
  readonly maxBytes: number;
  /** True if the database also has named writes. They do not check deferred foreign keys, so statements may not create such keys. */
  readonly hasNamedWrites: boolean;
  /** Max bytes by which the batch may grow an in-memory database. */
  readonly maxGrowthBytes: number;
}

export const newTransactionState = (time: number, seed: Uint8Array, endsOnError: boolean) => ({
  time,
  seed,
  /** True if any failed statement ends the transaction, so that none needs to be undone on its own. */
  endsOnError,
  statements: [] as LoggedStatement<string>[],
  /** The caller's savepoints, outermost first, each with the number of statements before it. */
  savepoints: [] as { readonly name: string; readonly statements: number }[],
  bytes: TRANSACTION_OVERHEAD_BYTES,
  /** True while `PRAGMA defer_foreign_keys` is on. */
  defersAll: false,
  /** True if `PRAGMA defer_foreign_keys` was ever on in this transaction, so that all foreign keys are checked when it ends. */
  hasDeferredAll: false,
  /** True if a statement of this transaction ran while the schema had an `INITIALLY DEFERRED` foreign key. */
  sawDeferredKey: false,
  /** True while `PRAGMA legacy_alter_table` is on. */
  usesLegacyAlter: false,
  hasWritten: false,
  /** True if a replay of `statements` may leave another `last_insert_rowid()` or `changes()`, because it omits failures and savepoints. */
  mayCountersDiffer: false,
  /** The right value of `changes()`, while an `EXPLAIN` may have reset that of the connection. */
  changes: undefined as bigint | undefined,
});

/** An open transaction as plain data, from which any connection can resume it. */
export type TransactionState = ReturnType<typeof newTransactionState>;

export const toLoggedTransaction = ({ time, seed, hasDeferredAll, sawDeferredKey, statements }: TransactionState): LoggedTransaction => [
  time,
  seed,
  hasDeferredAll || sawDeferredKey,
  statements,
];

/** Runs a caller's statements in the open draft of a database, and records the writes that succeed in the transaction's state. */
export class OpenTransaction {
  /** The distinct SQL texts of the recorded statements. Most transactions have just one, and need no set. */
  #texts: Set<string> | undefined;

  /** Starts or resumes the transaction. Without a savepoint, undoing it rolls back the earlier transactions of the draft too. */
  constructor(
    private readonly db: Database,
    private readonly state: TransactionState,
    private readonly options: BatchOptions,
    readonly hasSavepoint: boolean,
  ) {
    const { runner, executor } = db;
    if (hasSavepoint) runner.drafts.setSavepoint();
    runner.resetLastInsert();
    state.mayCountersDiffer ||= state.savepoints.length > 0;
    let restored = 0;
    const setSavepointsBefore = (nth: number): void => {
      for (; state.savepoints[restored]?.statements === nth; restored++) runner.drafts.setSavepoint();
    };
    if (state.statements.length > 0) executor.replay(toLoggedTransaction(state), setSavepointsBefore);
    setSavepointsBefore(state.statements.length);
    runner.deferForeignKeys(state.defersAll);
  }

  /** Runs a statement. Returns undefined instead if it may not run here. */
  execute(request: StatementRequest, mayRunHere: MayRunHere): RawResult | undefined {
    const { state } = this;
    const { executor } = this.db;
    const plan = classifyStatement(request.sql);
    if (request.sql === SWAP_SQL && this.options.isImport) this.#recordUnchecked(request);
    else if (plan.kind !== 'read' && plan.kind !== 'write') this.#runControlStatement(plan, request.sql);
    else {
      const statement = executor.check(request, plan.kind, () => {
        state.changes ??= executor.counters[1];
      });
      const { traits, compiled } = statement;
      if (traits.needsEarlierWrite && !state.hasWritten) refuse(COUNTERS_ADVICE, request.sql);
      // The triggers of an import guard neither reads nor virtual tables.
      if (traits.usesImportedTable && !this.options.isImport) throw sqliteError('MISUSE', GUARD_MESSAGE);
      if (!mayRunHere(traits.isRecursive)) return undefined;
      if (traits.usesCounters) this.#restoreChangeCounters(plan.kind);
      if (plan.kind === 'read') return executor.read(statement, state.time);
      if (!state.usesLegacyAlter || compiled.verb !== 'alter') return this.#write(statement);
      return this.#withSetting('legacy_alter_table', 1, () => this.#write(statement));
    }
    return emptyResult();
  }

  /** Checks the deferred foreign keys, and merges the transaction into the draft. */
  commit(): void {
    const { state, options } = this;
    const { executor, runner } = this.db;
    if (state.statements.length > 0 && !options.isImport) {
      if (options.areKeysOff || state.hasDeferredAll) executor.checkForeignKeys();
      else if (state.sawDeferredKey) for (const table of executor.deferredTables) executor.checkForeignKeys(table);
    }
    runner.deferForeignKeys(false);
    if (this.hasSavepoint || state.savepoints.length > 0) runner.drafts.release(0);
  }

  rollback(): void {
    const { runner } = this.db;
    if (!this.hasSavepoint) return runner.drafts.close();
    runner.drafts.rollBackTo(0);
    runner.drafts.release(0);
    runner.deferForeignKeys(false);
  }

  /** Calls `run`, which executes `request`, and adds that to the transaction if it succeeds and fits. */
  #record<T>({ sql, values }: StatementRequest, run: (environment: SqlEnvironment) => T): T {
    const { state } = this;
    const { maxBytes } = this.options;
    if (state.statements.length > 0) this.#texts ??= new Set(state.statements.map(([text]) => text));
    const bytes = state.bytes + values.length + STATEMENT_OVERHEAD_BYTES + (this.#texts?.has(sql) ? 0 : Buffer.byteLength(sql) + 8);
    if (bytes > maxBytes) throw transactionTooLargeError(bytes, maxBytes);
    const result = run(statementEnvironment(state.time, state.seed, state.statements.length));
    state.statements.push([sql, values]);
    this.#texts?.add(sql);
    state.bytes = bytes;
    return result;
  }

  #recordUnchecked(request: StatementRequest): void {
    this.#record(request, (environment) => this.db.executor.replayStatement(request, environment));
  }

  #runInternalStatement(sql: string, args?: SqlArguments): void {
    this.#recordUnchecked({ sql, values: encodeArguments(args), bigints: false });
  }

  #write(statement: CheckedStatement): RawResult {
    const { state } = this;
    const { executor, runner } = this.db;
    const { request, compiled, traits } = statement;
    if (this.options.hasNamedWrites && hasDeferredKey(request.sql))
      refuse('named writes cannot check deferred foreign keys. Remove "from" before you run', request.sql);
    state.sawDeferredKey ||= executor.deferredTables.length > 0;
    return this.#record(request, (environment) => {
      // A failed statement is not logged, so it must leave no trace. SQLite undoes it by itself, except under FAIL, or if its result turns
      // out too large. After a schema change, the connection must also forget the statistics.
      const mayLeaveTrace = traits.mayKeepRowsOnError || compiled.returnsRows || compiled.isSchemaChange;
      const depth = mayLeaveTrace && !state.endsOnError ? runner.drafts.setSavepoint() : undefined;
      state.mayCountersDiffer ||= depth !== undefined || compiled.isSchemaChange;
      if (!compiled.isSchemaChange && compiled.verb !== 'pragma') state.changes = undefined;
      try {
        const result = executor.write(statement, environment);
        if (depth !== undefined) runner.drafts.release(depth);
        state.hasWritten = true;
        return result;
      } catch (error) {
        state.mayCountersDiffer = true;
        if (depth !== undefined && runner.connection.inTransaction) this.#rollBackTo(depth, true);
        throw error;
      }
    });
  }

  /** Rolls back to a savepoint. If even that fails, rolls back the whole draft, which is then replayed. */
  #rollBackTo(depth: number, releases: boolean): void {
    const { drafts } = this.db.runner;
    try {
      drafts.rollBackTo(depth);
      if (releases) drafts.release(depth);
    } catch {
      drafts.close();
    }
  }

  /** Where necessary, logs statements that give `last_insert_rowid()` and `changes()` their right values on every replica. */
  #restoreChangeCounters(kind: 'read' | 'write'): void {
    const { state } = this;
    const mustReplicate = kind === 'write' && state.mayCountersDiffer;
    if (!mustReplicate && state.changes === undefined) return;
    const [rowid, present] = this.db.executor.counters;
    const changes = (state.changes ??= present);
    if (!mustReplicate && changes === present) return;
    this.#runInternalStatement('DELETE FROM temp._synod_zero');
    this.#runInternalStatement(SET_COUNTERS_SQL, [changes, rowid]);
    if (changes === 0n) this.#runInternalStatement('DELETE FROM temp._synod_zero WHERE 0');
    state.mayCountersDiffer = false;
    state.changes = undefined;
  }

  /** Changes a setting of every replica's connection for the statements of `run`. If any step fails, all are undone. */
  #withSetting<T>(name: keyof typeof DEFAULT_SETTINGS, value: number, run: () => T): T {
    const { state } = this;
    const { runner, executor } = this.db;
    const [depth, count] = [runner.drafts.setSavepoint(), state.statements.length];
    state.mayCountersDiffer = true;
    try {
      this.#runInternalStatement(`PRAGMA ${name} = ${value}`);
      const result = run();
      this.#runInternalStatement(`PRAGMA ${name} = ${DEFAULT_SETTINGS[name]}`);
      runner.drafts.release(depth);
      return result;
    } catch (error) {
      state.statements.length = count;
      executor.resetSettings();
      if (runner.connection.inTransaction) this.#rollBackTo(depth, true);
      throw error;
    }
  }

  /** The tables that `PRAGMA optimize` analyzes depend on the connection, so the log gets the resulting statements. */
  #runPragmaOptimize(): void {
    const planned = this.db.runner.connection.prepare(OPTIMIZE_PLAN_SQL).pluck().all() as string[];
    const statements = planned.filter((sql) => !sql.includes('"."_synod'));
    if (statements.length === 0) return;
    this.#withSetting('analysis_limit', OPTIMIZE_ANALYSIS_LIMIT, () => {
      for (const sql of statements) this.#runInternalStatement(sql);
    });
  }

  #runControlStatement(plan: StatementKind, sql: string): void {
    const { state } = this;
    const { runner } = this.db;
    if (plan.kind === 'vacuum') throw sqliteError('MISUSE', 'VACUUM cannot run in a transaction or a batch; pass it to execute()');
    // SQLite would ignore this pragma, and the DROP TABLE that usually follows would delete the rows that reference that table.
    if (plan.kind === 'keys off' && !this.options.areKeysOff) refuse('pass { foreignKeys: false } to transaction() or batch() to run', sql);
    if (plan.kind === 'optimize') this.#runPragmaOptimize();
    if (plan.kind === 'legacy alter') state.usesLegacyAlter = plan.isOn;
    if (plan.kind === 'defer keys') {
      state.defersAll = plan.isOn;
      state.hasDeferredAll ||= plan.isOn;
      runner.deferForeignKeys(plan.isOn);
    }
    if (!('name' in plan)) return;
    const { savepoints, statements } = state;
    state.mayCountersDiffer = true;
    if (plan.kind === 'savepoint') {
      runner.drafts.setSavepoint();
      return void savepoints.push({ name: plan.name, statements: statements.length });
    }
    const index = savepoints.findLastIndex(({ name }) => name === plan.name);
    const savepoint = savepoints[index];
    if (savepoint === undefined) throw sqliteError('ERROR', `no such savepoint: ${plan.name}`);
    const depth = index + Number(this.hasSavepoint);
    if (plan.kind === 'release') runner.drafts.release(depth);
    else {
      this.#rollBackTo(depth, false);
      statements.length = savepoint.statements;
    }
    savepoints.length = plan.kind === 'release' ? index : index + 1;
  }
}
