import { extendDigest } from '@synod/core/consensus';
import { CallChecksum, unwatchedWriteTest } from './call-checksum.js';
import { isSchemaStateless } from './connection-state-usage.js';
import { makeFunctionsDeterministic, type SqlEnvironment } from './deterministic-functions.js';
import { digestOf, statementDigest } from './digest.js';
import { DraftSavepoints } from './draft-savepoints.js';
import type { Connection, Statement } from './driver-types.js';
import { prepareForCall } from './forbidden-sql.js';
import { changeSchemaInCall, reloadSchema } from './migration.js';
import { MAX_RECURSION_STEPS, RecursionLimit } from './recursion-limit.js';
import { RedoLog } from './redo-log.js';
import { isLocalFailure } from './result-codes.js';
import { RowChecksum } from './row-checksum.js';
import { schemaDigest } from './schema-digest.js';
import { CachedStatement, type DatabaseAccess } from './statement.js';

const MAX_CACHED_STATEMENTS = 1000;

export interface GuardedStatement {
  readonly sql: string;
  readonly isSchemaChange: boolean;
  readonly values: readonly unknown[];
  readonly moment: SqlEnvironment;
  readonly maxSteps: number;
}

/** The database that owns a `StatementRunner`. The runner calls `giveUp` to stop it after a local failure, such as a full disk. */
interface Host {
  failure(): unknown;
  giveUp(error: unknown): void;
}

/**
 * Runs user statements on a connection, with the checks that keep them deterministic and bounded, and maintains a digest of their writes.
 */
export class StatementRunner {
  /** Digest of all writes so far, in log order. */
  digest = 0;
  /** Savepoints for tentative changes. Any other use of the connection rolls the changes back first. */
  readonly drafts: DraftSavepoints;
  readonly redo: RedoLog;
  /**
   * Prepared-statement cache. Cleared on schema changes, because a node that starts later could not prepare a statement for a dropped
   * table.
   */
  readonly #statements = new Map<string, CachedStatement>();
  readonly #recursion: RecursionLimit;
  readonly #rowChecksum: RowChecksum;
  readonly #resetLastInsertStatement: Statement;
  readonly #flushStatements: readonly Statement[];
  #isFormat8 = false;
  #isFormat9 = false;
  #mayWriteUnwatched: ((sql: string) => boolean) | undefined;
  #schemaEpoch = 0;
  #isStateless: boolean | undefined;
  #defersKeys = false;
  /** The time and randomness that SQL functions use while `run` executes a statement. */
  #sqlEnvironment: SqlEnvironment | undefined;

  constructor(
    private readonly db: Connection,
    environment: () => SqlEnvironment,
    private readonly host: Host,
  ) {
    this.#recursion = new RecursionLimit(db);
    this.#rowChecksum = new RowChecksum(db);
    this.redo = new RedoLog(environment);
    makeFunctionsDeterministic(db, () => this.#sqlEnvironment ?? this.redo.environment);
    db.exec('CREATE TEMP TABLE _synod_zero (id INTEGER PRIMARY KEY)');
    this.#resetLastInsertStatement = db.prepare('REPLACE INTO temp._synod_zero VALUES (0)');
    this.#flushStatements = [db.prepare('SAVEPOINT flush'), db.prepare('RELEASE flush')];
    this.drafts = new DraftSavepoints(db, this);
  }

  /** A counter that increases whenever the schema may have changed. */
  get schemaEpoch(): number {
    return this.#schemaEpoch;
  }

  /** True if no part of the schema depends on connection state left by earlier transactions, such as `last_insert_rowid()`. */
  get isSchemaStateless(): boolean {
    this.#isStateless ??= isSchemaStateless(this.db);
    return this.#isStateless;
  }

  get connection(): Pick<Connection, 'prepare'> {
    return this.db;
  }

  /** True if the rules of log format 8 apply: rows are checksummed instead of statements, and recursion is limited. */
  get isFormat8(): boolean {
    return this.#isFormat8;
  }

  useFormat8(): void {
    this.#rowChecksum.watchTables();
    this.#statements.clear();
    this.#isFormat8 = true;
  }

  /** True if the rules of log format 9 apply: named writes and migrations have a complete checksum. Named writes also need `useFormat8`. */
  get isFormat9(): boolean {
    return this.#isFormat9;
  }

  set isFormat9(isOn: boolean) {
    if (isOn !== this.#isFormat9) this.#statements.clear();
    this.#isFormat9 = isOn;
  }

  #checksumOf(sql: string): CallChecksum | undefined {
    if (!this.#isFormat9) return undefined;
    this.#mayWriteUnwatched ??= unwatchedWriteTest(this.db);
    return new CallChecksum(sql, this.#mayWriteUnwatched(sql));
  }

  /** Returns the cached prepared statement for this SQL, preparing it on first use. */
  readonly #prepared = (sql: string): CachedStatement => {
    if (this.host.failure() !== undefined) throw this.host.failure();
    this.#recursion.remaining = MAX_RECURSION_STEPS;
    this.redo.startStatement();
    let prepared = this.#statements.get(sql);
    if (prepared === undefined) {
      prepared = new CachedStatement(prepareForCall(this.db, sql, this.#isFormat8), sql, this.#checksumOf(sql));
      // Bound the cache: a caller that inlines values in its SQL produces a new statement each time.
      if (this.#statements.size >= MAX_CACHED_STATEMENTS) this.#statements.clear();
      this.#statements.set(sql, prepared);
    }
    this.#rowChecksum.startStatement(prepared.checksum === undefined ? 'untyped' : 'typed');
    return prepared;
  };

  readonly readAccess: DatabaseAccess = { prepared: this.#prepared, onIteratorOpened: (sql) => this.#statements.delete(sql) };
  readonly writeAccess: DatabaseAccess = {
    prepared: this.#prepared,
    onWrite: (prepared, values, how, result) => {
      const changes = how === 'run' ? (result as ReturnType<Statement['run']>).changes : 0;
      if (prepared.checksum !== undefined) this.#addToDigest(prepared.checksum.ofSuccess(values, this.#rowChecksum));
      else if (this.#isFormat8) this.#checksumWrite(values, changes > 0);
      else this.digest = extendDigest(this.digest, statementDigest(prepared.digest, values, how, result));
      this.redo.add(prepared, values, Array.isArray(result) ? result.length : changes);
    },
    changing: (sql, run) => this.#changeSchema(sql, run),
    threw: (error, failed) => {
      // Mark the redo log as incomplete: a failed `OR FAIL` statement keeps the rows that it has already changed, and only successful
      // statements are recorded.
      this.redo.invalidate();
      if (failed?.prepared.readonly === false) this.#addToDigest(failed.prepared.checksum?.ofFailure(failed.values) ?? 0);
      if (!this.db.inTransaction || isLocalFailure(error)) this.host.giveUp(error);
    },
  };

  /** Adds the last statement's rows to the digest, by the rule of log format 8. */
  #checksumWrite(values: readonly unknown[], hasChanges: boolean): void {
    // Virtual tables have no checksum triggers, so fall back to a digest of the bound values.
    this.#addToDigest(this.#rowChecksum.value || (hasChanges ? digestOf(values) : 0));
  }

  #addToDigest(digest: number): void {
    if (digest === 0) return;
    if (this.drafts.isOpen) this.drafts.checksums.push(digest);
    else this.digest = extendDigest(this.digest, digest);
  }

  /**
   * Keeps this node's uncommitted speculative changes if they are exactly those of the log entry with this id, and adds them to the digest
   * of all writes. Returns true if so, in which case the entry needs no replay.
   */
  adoptDraft(entry: string): boolean {
    const checksums = this.drafts.adopt(entry);
    if (checksums !== undefined) this.digest = checksums.reduce(extendDigest, this.digest);
    return checksums !== undefined;
  }

  /** After a failed call has rolled back the shared SQLite transaction, repeats the writes of the earlier write function calls in it. */
  redoEarlierCalls(): void {
    try {
      this.redo.redoEarlierCalls((statement, values, environment) => {
        this.#recursion.remaining = Number.POSITIVE_INFINITY;
        this.#sqlEnvironment = environment;
        statement.as('raw', false)[statement.reader ? 'all' : 'run'](...values);
      });
    } finally {
      this.#sqlEnvironment = undefined;
    }
  }

  #changeSchema<T>(sql: string, run: () => T): T {
    const result = this.withSchemaChange(sql, () => changeSchemaInCall(this.db, run));
    if (!this.#isFormat8) return result;
    // Reload the schema, because the connection may cache `ANALYZE` statistics that the file no longer has. A restarted node would then
    // choose other query plans, and return rows in another order.
    if (this.db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_stat1'").get() !== undefined) reloadSchema(this.db);
    // Exclude the statistics tables, because which ones ANALYZE creates depends on the driver.
    this.#rowChecksum.add(schemaDigest(this.db, (name) => !name.startsWith('sqlite_stat')));
    return result;
  }

  /** Runs `change`, which executes `sql`, and keeps the checksum triggers in sync with the schema. */
  withSchemaChange<T>(sql: string, change: () => T): T {
    this.#schemaChanged();
    try {
      this.#rowChecksum.unwatchTables(sql);
      return change();
    } finally {
      if (this.#isFormat8) this.#rowChecksum.watchTables();
    }
  }

  #schemaChanged(): void {
    this.#schemaEpoch++;
    this.#isStateless = this.#mayWriteUnwatched = undefined;
    this.#statements.clear();
  }

  /**
   * Flushes virtual tables; call it before schema changes are rolled back to a savepoint. An FTS5 table that was created after the
   * savepoint would otherwise keep its buffer, and later flush it into tables that no longer exist.
   */
  prepareSchemaRollback(): void {
    try {
      this.flushVirtualTables();
    } catch {
      // Ignore a failed flush, because the rollback that follows would discard its writes anyway.
    }
  }

  schemaRolledBack(): void {
    this.#schemaChanged();
    reloadSchema(this.db);
  }

  /**
   * Runs one SQL statement, for a read, a speculative transaction or the replay of a log entry. Applies the statement's recursion limit,
   * time and randomness, and checksums the rows that it writes.
   */
  run<Result extends { readonly rowsAffected: number }>(statement: GuardedStatement, run: () => Result): Result {
    this.#recursion.remaining = statement.maxSteps;
    this.#sqlEnvironment = statement.moment;
    this.#rowChecksum.startStatement('untyped');
    try {
      const result = statement.isSchemaChange ? this.#changeSchema(statement.sql, run) : run();
      this.#checksumWrite(statement.values, result.rowsAffected > 0);
      return result;
    } catch (error) {
      if (isLocalFailure(error)) this.host.giveUp(error);
      throw error;
    } finally {
      this.#sqlEnvironment = undefined;
    }
  }

  /** Flushes the writes that FTS5 buffers until the next savepoint. Flushing can change `last_insert_rowid()` and `changes()`. */
  flushVirtualTables(): void {
    for (const statement of this.#flushStatements) statement.run();
  }

  /** Makes `last_insert_rowid()` and `changes()` independent of earlier transactions, which a restarted node has not executed. */
  resetLastInsert(): void {
    this.#resetLastInsertStatement.run();
  }

  deferKeys(isOn: boolean): void {
    if (isOn !== this.#defersKeys) this.db.exec(`PRAGMA defer_foreign_keys = ${Number(isOn)}`);
    this.#defersKeys = isOn;
  }
}
