import { extendDigest } from '@synod/core/consensus';
import { isSchemaStateless } from './connection-state.js';
import { makeFunctionsDeterministic, type SqlEnvironment } from './deterministic-functions.js';
import { digestOf, statementDigest } from './digest.js';
import { DraftSavepoints } from './draft-savepoints.js';
import type { Connection, Statement } from './driver-types.js';
import { changeSchemaInCall, reloadSchema } from './migration.js';
import { MAX_RECURSION_STEPS, RecursionLimit } from './recursion-limit.js';
import { RedoLog } from './redo-log.js';
import { isLocalFailure } from './result-codes.js';
import { RowChecksum } from './row-checksum.js';
import { schemaDigest } from './schema-digest.js';
import { prepareForCall } from './shared-transaction.js';
import { CachedStatement, type DatabaseAccess } from './statement.js';

const MAX_CACHED_STATEMENTS = 1000;

export interface GuardedStatement {
  readonly sql: string;
  readonly isSchemaChange: boolean;
  readonly values: readonly unknown[];
  readonly moment: SqlEnvironment;
  readonly maxSteps: number;
}

/** The database that owns the runner. It stops after a local failure, such as a full disk. */
interface Host {
  trouble(): unknown;
  giveUp(error: unknown): void;
}

/** Runs user statements on a connection with the guards in place, and maintains a digest of their writes. */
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
  readonly #rows: RowChecksum;
  readonly #zero: Statement;
  readonly #flush: readonly Statement[];
  #isFormat8 = false;
  #schemaEpoch = 0;
  #isStateless: boolean | undefined;
  #defersKeys = false;
  /** Time and randomness of the statement that `run` is executing. */
  #sqlEnvironment: SqlEnvironment | undefined;

  constructor(
    private readonly db: Connection,
    moment: () => SqlEnvironment,
    private readonly host: Host,
  ) {
    this.#recursion = new RecursionLimit(db);
    this.#rows = new RowChecksum(db);
    this.redo = new RedoLog(moment);
    makeFunctionsDeterministic(db, () => this.#sqlEnvironment ?? this.redo.environment);
    db.exec('CREATE TEMP TABLE _synod_zero (id INTEGER PRIMARY KEY)');
    this.#zero = db.prepare('REPLACE INTO temp._synod_zero VALUES (0)');
    this.#flush = [db.prepare('SAVEPOINT flush'), db.prepare('RELEASE flush')];
    this.drafts = new DraftSavepoints(db, this);
  }

  /** A counter that increases whenever the schema may have changed. */
  get schemaEpoch(): number {
    return this.#schemaEpoch;
  }

  /** True if no part of the schema depends on the state that earlier transactions left in the connection. */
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
    this.#rows.watchTables();
    this.#statements.clear();
    this.#isFormat8 = true;
  }

  /** Returns the cached prepared statement for this SQL, preparing it on first use. */
  readonly #prepared = (sql: string): CachedStatement => {
    if (this.host.trouble() !== undefined) throw this.host.trouble();
    this.#recursion.remaining = MAX_RECURSION_STEPS;
    this.#rows.take();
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

  readonly toRead: DatabaseAccess = { prepared: this.#prepared, taken: (sql) => this.#statements.delete(sql) };
  readonly toWrite: DatabaseAccess = {
    prepared: this.#prepared,
    wrote: (prepared, values, how, result) => {
      const changes = how === 'run' ? (result as ReturnType<Statement['run']>).changes : 0;
      if (!this.#isFormat8) this.digest = extendDigest(this.digest, statementDigest(prepared.digest, values, how, result));
      else this.#checksumWrite(values, changes > 0);
      this.redo.add(prepared, values, Array.isArray(result) ? result.length : changes);
    },
    changing: (sql, run) => this.#changeSchema(sql, run),
    threw: (error) => {
      // With `OR FAIL`, the statement has left some of its rows.
      this.redo.invalidate();
      if (!this.db.inTransaction || isLocalFailure(error)) this.host.giveUp(error);
    },
  };

  #checksumWrite(values: readonly unknown[], hasChanges: boolean): void {
    // Virtual tables have no checksum triggers, so fall back to a digest of the bound values.
    const digest = this.#rows.take() || (hasChanges ? digestOf(values) : 0);
    if (digest === 0) return;
    if (this.drafts.isOpen) this.drafts.checksums.push(digest);
    else this.digest = extendDigest(this.digest, digest);
  }

  /** Turns the open draft into applied writes if it consists of exactly this entry, and returns true if so. */
  adoptDraft(entry: string): boolean {
    const checksums = this.drafts.adopt(entry);
    if (checksums !== undefined) this.digest = checksums.reduce(extendDigest, this.digest);
    return checksums !== undefined;
  }

  /** After a rollback of the whole transaction, repeats the writes of the named calls before the current one. */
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
    const result = this.changingTables(sql, () => changeSchemaInCall(this.db, run));
    if (!this.#isFormat8) return result;
    // The connection may cache statistics that the file no longer has. A restarted node would plan differently, and return rows in another
    // order.
    if (this.db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_stat1'").get() !== undefined) reloadSchema(this.db);
    // Exclude the statistics tables, because which ones ANALYZE creates depends on the driver.
    this.#rows.add(schemaDigest(this.db, (name) => !name.startsWith('sqlite_stat')));
    return result;
  }

  /** Runs `change`, which executes `sql`, and keeps the checksum triggers in sync with the schema. */
  changingTables<T>(sql: string, change: () => T): T {
    this.#schemaChanged();
    try {
      this.#rows.unwatchTables(sql);
      return change();
    } finally {
      if (this.#isFormat8) this.#rows.watchTables();
    }
  }

  #schemaChanged(): void {
    this.#schemaEpoch++;
    this.#isStateless = undefined;
    this.#statements.clear();
  }

  /**
   * Call it before schema changes are rolled back to a savepoint. An FTS5 table that was created after the savepoint would keep its buffer,
   * and later flush it into tables that no longer exist.
   */
  prepareSchemaRollback(): void {
    try {
      this.flushVirtualTables();
    } catch {
      // The rollback discards whatever the flush would have written.
    }
  }

  schemaRolledBack(): void {
    this.#schemaChanged();
    reloadSchema(this.db);
  }

  /** Runs one statement of a read, a draft or an entry, with the guards and the checksum. */
  run<Result extends { readonly rowsAffected: number }>(statement: GuardedStatement, run: () => Result): Result {
    this.#recursion.remaining = statement.maxSteps;
    this.#sqlEnvironment = statement.moment;
    this.#rows.take();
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
    for (const statement of this.#flush) statement.run();
  }

  /** Makes `last_insert_rowid()` and `changes()` independent of earlier transactions, which a restarted node has not executed. */
  resetLastInsert(): void {
    this.#zero.run();
  }

  deferKeys(isOn: boolean): void {
    if (isOn !== this.#defersKeys) this.db.exec(`PRAGMA defer_foreign_keys = ${Number(isOn)}`);
    this.#defersKeys = isOn;
  }
}
