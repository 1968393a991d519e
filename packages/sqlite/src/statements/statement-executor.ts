import { mayExposeCounters } from '../connection-state-usage.js';
import { type SqlEnvironment, secureRandom } from '../deterministic-functions.js';
import { sqliteError } from '../result-codes.js';
import { memoized } from '../schema-catalog.js';
import { hasDeferredKey } from '../sql-text.js';
import { StatementCache } from '../statement-cache.js';
import type { StatementRunner } from '../statement-runner.js';
import { CompiledStatement, type StatementRequest } from './compiled-statement.js';
import type { LoggedTransaction } from './entry.js';
import { SWAP_SQL, swapContents } from './staging-table.js';
import { checkSchemaChange, type StatementTraits } from './statement-checks.js';
import { statementEnvironment } from './transaction-environment.js';
import { decodeArguments, type RawResult } from './values.js';

/** The usual values of the connection settings that a logged transaction changes around one of its statements. */
export const DEFAULT_SETTINGS = { legacy_alter_table: 0, analysis_limit: 0 } as const;

/** A statement that has passed its checks, with its arguments. */
export interface CheckedStatement {
  readonly request: StatementRequest;
  readonly compiled: CompiledStatement;
  readonly bound: readonly unknown[];
  readonly traits: StatementTraits;
}

const isDeferredTable = memoized(({ type, sql }) => type === 'table' && hasDeferredKey(sql));

/** Prepares and runs statements on the connection that writes. For statements that write, the caller must have opened a transaction. */
export class StatementExecutor {
  /** Cleared on schema changes, because a node that starts later could not prepare a statement for a dropped table. */
  readonly #compiled = new StatementCache<CompiledStatement>();
  #deferredTables: readonly string[] | undefined;
  #schemaEpoch = -1;

  constructor(private readonly runner: StatementRunner) {}

  /**
   * Prepares a caller's statement. Throws if it is invalid or cannot be replicated. Calls `beforeExplain` if checking or running it
   * involves an `EXPLAIN`, which may reset `changes()`.
   */
  check(request: StatementRequest, kind: 'read' | 'write', beforeExplain?: () => void): CheckedStatement {
    const compiled = this.#compile(request.sql);
    if (!compiled.isChecked || compiled.isSchemaChange || compiled.verb === 'explain') beforeExplain?.();
    const bound = compiled.bind(request);
    return { request, compiled, bound, traits: compiled.check(kind, bound) };
  }

  read({ request, compiled, bound }: CheckedStatement, time = Date.now()): RawResult {
    const environment = { time, random: secureRandom, isLocal: true };
    return this.runner.run(environment, true, () => compiled.run(bound, request.bigints, 'read'));
  }

  write({ request, compiled, bound }: CheckedStatement, environment: SqlEnvironment): RawResult {
    return this.#write(request, compiled, bound, environment, 'write');
  }

  /** Runs a write without checks or limits, because it has succeeded before or comes from this package. */
  replayStatement(request: StatementRequest, environment: SqlEnvironment): void {
    if (request.sql === SWAP_SQL) {
      this.runner.schemaChanged();
      return swapContents(this.runner.connection, decodeArguments(request.values));
    }
    const compiled = this.#compile(request.sql);
    this.#write(request, compiled, compiled.bind(request), environment, 'replay');
  }

  #write(
    { sql, bigints }: StatementRequest,
    compiled: CompiledStatement,
    bound: readonly unknown[],
    environment: SqlEnvironment,
    kind: 'write' | 'replay',
  ): RawResult {
    const { runner } = this;
    const run = (): RawResult => compiled.run(bound, bigints, kind);
    return runner.run(environment, kind === 'write', () => {
      const result = compiled.isSchemaChange
        ? runner.changeSchema(sql, run, kind === 'write' ? (before, after) => checkSchemaChange(sql, before, after) : undefined)
        : run();
      runner.checksumWrite(bound, result.rowsAffected > 0);
      return result;
    });
  }

  /**
   * Re-executes a logged transaction that has already succeeded once, on a database with the same contents. `beforeStatement` receives the
   * index of each statement.
   */
  replay([time, seed, defersKeys, statements]: LoggedTransaction, beforeStatement?: (nth: number) => void): void {
    const { runner } = this;
    const { isSchemaStateless } = runner;
    // Flush the virtual tables' write buffers, to match the transaction's first execution, whose opening savepoint flushed them.
    if (!isSchemaStateless) runner.flushVirtualTables();
    if (!isSchemaStateless || statements.some(([sql]) => mayExposeCounters(sql))) runner.resetLastInsert();
    // Defer foreign key checks during the replay; the first execution already passed them. Ending the deferral afterwards clears SQLite's
    // violation count, which could otherwise fail the commit that several log entries share.
    if (defersKeys) runner.deferForeignKeys(true);
    let nth = 0;
    try {
      for (const [sql, values] of statements) {
        beforeStatement?.(nth);
        this.replayStatement({ sql, values, bigints: false }, statementEnvironment(time, seed, nth++));
      }
    } catch (error) {
      this.resetSettings();
      throw error;
    }
    if (defersKeys) runner.deferForeignKeys(false);
  }

  resetSettings(): void {
    for (const [name, value] of Object.entries(DEFAULT_SETTINGS)) this.runner.connection.exec(`PRAGMA ${name} = ${value}`);
  }

  /** The tables that have a foreign key which is `INITIALLY DEFERRED`. */
  get deferredTables(): readonly string[] {
    this.#resetIfSchemaChanged();
    this.#deferredTables ??= this.runner.schema.filter(isDeferredTable).map(({ name }) => name);
    return this.#deferredTables;
  }

  /** Checks the foreign keys of one table, or of all tables. SQLite itself checks deferred keys only on commit. */
  checkForeignKeys(table?: string): void {
    const sql = `SELECT "table", parent FROM pragma_foreign_key_check${table === undefined ? '' : '(?)'} LIMIT 1`;
    const [[child, parent] = []] = this.#compile(sql).run(table === undefined ? [] : [table], false, 'read').values;
    if (child !== undefined)
      throw sqliteError('CONSTRAINT_FOREIGNKEY', `FOREIGN KEY constraint failed: a row of ${child} refers to a missing row of ${parent}`);
  }

  get counters(): readonly [rowid: bigint, changes: bigint] {
    return this.#compile('SELECT last_insert_rowid(), changes()').run([], true, 'read').values[0] as [bigint, bigint];
  }

  #resetIfSchemaChanged(): void {
    if (this.#schemaEpoch === this.runner.schemaEpoch) return;
    this.#schemaEpoch = this.runner.schemaEpoch;
    this.#compiled.clear();
    this.#deferredTables = undefined;
  }

  readonly #prepare = (sql: string): CompiledStatement => new CompiledStatement(this.runner.connection, sql);

  #compile(sql: string): CompiledStatement {
    this.#resetIfSchemaChanged();
    return this.#compiled.get(sql, this.#prepare);
  }
}
