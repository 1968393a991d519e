import { extendDigest } from '@synod/core/consensus';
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
  /**
   * Digest of the writes that `digest` may not cover: the SQL and values of schema changes and of writes to virtual tables, and of
   * statements that failed. Its reader resets it.
   */
  uncoveredDigest = 0;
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

  /** Returns the cached prepared statement for this SQL, preparing it on first use. */
  readonly #prepared = (sql: string): CachedStatement => {
    if (this.host.failure() !== undefined) throw this.host.failure();
    this.#recursion.remaining = MAX_RECURSION_STEPS;
    this.#rowChecksum.take();
    this.redo.startStatement();
    let prepared = this.#statements.get(sql);
    if (prepared === undefined) {
      prepared = new CachedStatement(prepareForCall(this.db, sql, this.#isFormat8), sql);
      // Bound the cache: a caller that inlines values in its SQL produces a new statement each time.
      if (this.#statements.size >= MAX_CACHED_STATEMENTS) this.#statements.clear();
      this.#statements.set(sql, prepared);
    }
    return prepared;
  };

  readonly readAccess: DatabaseAccess = { prepared: this.#prepared, onIteratorOpened: (sql) => this.#statements.delete(sql) };
  readonly writeAccess: DatabaseAccess = {
    prepared: this.#prepared,
    onWrite: (prepared, values, how, result) => {
      const changes = how === 'run' ? (result as ReturnType<Statement['run']>).changes : 0;
      if (!this.#isFormat8) this.digest = extendDigest(this.digest, statementDigest(prepared.digest, values, how, result));
      else {
        const hasRows = this.#checksumWrite(values, changes > 0);
        // No changes are reported for a schema change, a view or `RETURNING`. Any of them may also write rows that have no checksum.
        if (!hasRows || changes === 0) this.#addUncovered(prepared, [values, changes]);
      }
      this.redo.add(prepared, values, Array.isArray(result) ? result.length : changes);
    },
    changing: (sql, run) => this.#changeSchema(sql, run),
    threw: (error, failed) => {
      // Mark the redo log as incomplete: a failed `OR FAIL` statement keeps the rows that it has already changed, and only successful
      // statements are recorded.
      this.redo.invalidate();
      if (failed?.prepared.readonly === false) this.#addUncovered(failed.prepared, [failed.values, this.#rowChecksum.take()]);
      if (!this.db.inTransaction || isLocalFailure(error)) this.host.giveUp(error);
    },
  };

  #addUncovered({ normalizedDigest }: CachedStatement, details: readonly unknown[]): void {
    // Include `digest`, which records the order of this statement among those that it covers.
    this.uncoveredDigest = [this.digest, normalizedDigest, digestOf(details)].reduce(extendDigest, this.uncoveredDigest);
  }

  /** Adds the last statement's writes to the digest. Returns true if the checksum covers rows of it. */
  #checksumWrite(values: readonly unknown[], hasChanges: boolean): boolean {
    const rows = this.#rowChecksum.take();
    // Virtual tables have no checksum triggers, so fall back to a digest of the bound values.
    const digest = rows || (hasChanges ? digestOf(values) : 0);
    if (digest === 0) return false;
    if (this.drafts.isOpen) this.drafts.checksums.push(digest);
    else this.digest = extendDigest(this.digest, digest);
    return rows !== 0;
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
    this.#isStateless = undefined;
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
    this.#rowChecksum.take();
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
