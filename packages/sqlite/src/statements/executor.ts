import { mayExposeCounters } from '../connection-state-usage.js';
import type { Database } from '../database.js';
import type { SqlEnvironment } from '../deterministic-functions.js';
import type { DriverStatement } from '../driver-types.js';
import { hasDeferredKey } from '../forbidden-sql.js';
import { MAX_RECURSION_STEPS, withRecursionLimit } from '../recursion-limit.js';
import { sqliteError } from '../result-codes.js';
import { isSchemaChange, Placeholders } from '../sql-text.js';
import type { LoggedTransaction } from './entry.js';
import { statementEnvironment } from './transaction-environment.js';
import { decodeArguments, type RawResult } from './values.js';

const MAX_CACHED_STATEMENTS = 1000;

interface CompiledStatement {
  readonly statement: DriverStatement;
  readonly placeholders: Placeholders;
  readonly columns: readonly string[];
  readonly isSchemaChange: boolean;
  hasBigInts: boolean;
}

/** A statement with its encoded arguments. */
export interface Request {
  readonly sql: string;
  readonly values: Uint8Array;
  readonly bigints: boolean;
}

const executors = new WeakMap<Database, Executor>();

/** Prepares and runs statements on one database. For statements that write, the caller must have opened a transaction. */
export class Executor {
  readonly #compiled = new Map<string, CompiledStatement>();
  #deferredTables: readonly string[] | undefined;
  #schemaEpoch: number;

  private constructor(readonly db: Database) {
    this.#schemaEpoch = db.runner.schemaEpoch;
  }

  static of(db: Database): Executor {
    let executor = executors.get(db);
    if (executor === undefined) executors.set(db, (executor = new Executor(db)));
    return executor;
  }

  run({ sql, values, bigints }: Request, kind: 'read' | 'write', environment: SqlEnvironment, maxSteps = MAX_RECURSION_STEPS): RawResult {
    const compiled = this.#compile(sql);
    const { statement, placeholders, columns, isSchemaChange } = compiled;
    const bound = placeholders.fill(decodeArguments(values));
    if (bigints !== compiled.hasBigInts) statement.safeIntegers((compiled.hasBigInts = bigints));
    return this.db.runner.run({ sql, isSchemaChange, values: bound, moment: environment, maxSteps }, (): RawResult => {
      if (statement.reader) {
        const rows = statement.all(...bound) as unknown[][];
        return { columns, values: rows, rowsAffected: kind === 'write' ? rows.length : 0, lastInsertRowid: undefined };
      }
      const { changes, lastInsertRowid } = statement.run(...bound);
      return { columns, values: [], rowsAffected: isSchemaChange || kind === 'read' ? 0 : changes, lastInsertRowid };
    });
  }

  /** Re-executes a logged transaction that has already succeeded once, on a database with the same contents. */
  replay([time, seed, defersKeys, statements]: LoggedTransaction): void {
    const { runner } = this.db;
    const { isSchemaStateless } = runner;
    // Flush the virtual tables' write buffers, to match the transaction's first execution, whose opening savepoint flushed them.
    if (!isSchemaStateless) runner.flushVirtualTables();
    if (!isSchemaStateless || statements.some(([sql]) => mayExposeCounters(sql))) runner.resetLastInsert();
    // Defer foreign key checks during the replay; the first execution already passed them. Ending the deferral afterwards clears SQLite's
    // violation count, which could otherwise fail the commit that several log entries share.
    if (defersKeys) runner.deferKeys(true);
    let nth = 0;
    for (const [sql, values] of statements)
      this.run({ sql, values, bigints: false }, 'write', statementEnvironment(time, seed, nth++), Number.POSITIVE_INFINITY);
    if (defersKeys) runner.deferKeys(false);
  }

  /** The tables that have a foreign key which is `INITIALLY DEFERRED`. */
  get deferredTables(): readonly string[] {
    this.#resetIfSchemaChanged();
    this.#deferredTables ??= (
      this.db.runner.connection.prepare("SELECT name, sql FROM sqlite_schema WHERE type = 'table'").raw().all() as string[][]
    )
      .filter(([, sql = '']) => hasDeferredKey(sql))
      .map(([name]) => name as string);
    return this.#deferredTables;
  }

  /** Checks the foreign keys of one table, or of all tables. SQLite itself checks deferred keys only on commit. */
  checkForeignKeys(table?: string): void {
    const sql = `SELECT "table", parent FROM pragma_foreign_key_check${table === undefined ? '' : '(?)'} LIMIT 1`;
    const [child, parent] = (this.#compile(sql).statement.get(...(table === undefined ? [] : [table])) ?? []) as string[];
    if (child !== undefined)
      throw sqliteError('CONSTRAINT_FOREIGNKEY', `FOREIGN KEY constraint failed: a row of ${child} refers to a missing row of ${parent}`);
  }

  #resetIfSchemaChanged(): void {
    if (this.#schemaEpoch === this.db.runner.schemaEpoch) return;
    this.#schemaEpoch = this.db.runner.schemaEpoch;
    this.#compiled.clear();
    this.#deferredTables = undefined;
  }

  #compile(sql: string): CompiledStatement {
    this.#resetIfSchemaChanged();
    let compiled = this.#compiled.get(sql);
    if (compiled !== undefined) return compiled;
    const changesSchema = isSchemaChange(sql);
    const statement = this.db.runner.connection.prepare(changesSchema ? sql : withRecursionLimit(sql));
    if (statement.reader) statement.raw();
    const columns = Object.freeze(statement.reader ? statement.columns().map(({ name }) => name) : []);
    compiled = { statement, placeholders: new Placeholders(sql), columns, isSchemaChange: changesSchema, hasBigInts: false };
    if (this.#compiled.size >= MAX_CACHED_STATEMENTS) this.#compiled.clear();
    this.#compiled.set(sql, compiled);
    return compiled;
  }
}
