import { extendDigest } from '@synod/core/consensus';
import { ApplyProgress } from './apply-progress.js';
import { definitionsDigest, initialChecksum, normalizedSqlDigest } from './call-checksum.js';
import type { Db } from './call-types.js';
import type { SqlEnvironment } from './deterministic-functions.js';
import type { Connection, Statement } from './driver-types.js';
import { createGuardTriggers } from './guard-triggers.js';
import { connect } from './load-driver.js';
import { Metadata } from './metadata.js';
import { runMigration } from './migration.js';
import { schemaDigest, sqlTextDigest } from './schema-digest.js';
import { withAccess } from './statement.js';
import { StatementRunner } from './statement-runner.js';
import type { Entry } from './statements/entry.js';
import { INITIAL_TURN, type TurnState } from './statements/write-lease-state.js';

const INTERNAL_TABLES_SQL = `
  CREATE TABLE _synod (id INTEGER PRIMARY KEY CHECK (id = 0), next INTEGER NOT NULL, version INTEGER NOT NULL, knows INTEGER NOT NULL, digest INTEGER NOT NULL, made INTEGER NOT NULL, come INTEGER NOT NULL);
  CREATE TABLE _synod_results (first INTEGER PRIMARY KEY, results BLOB NOT NULL);
  INSERT INTO _synod VALUES (0, 0, 1, 0, 0, 0, 0);`;

/**
 * Max number of times in a row that the periodic commit is postponed, to keep the changes of local transactions (a draft) whose log entry
 * is about to arrive.
 */
const MAX_POSTPONED_COMMITS = 10;

const prepareControlStatements = (db: Connection) => {
  const prepare = (sql: string): Statement => db.prepare(sql);
  return {
    begin: prepare('BEGIN IMMEDIATE'),
    commit: prepare('COMMIT'),
    rollback: prepare('ROLLBACK'),
    mark: prepare('SAVEPOINT call'),
    undo: prepare('ROLLBACK TO call'),
    release: prepare('RELEASE call'),
    pages: prepare('PRAGMA page_count').pluck(),
  };
};

/** The SQLite database that executes the calls of the log. Many calls share one transaction. */
export class Database {
  readonly #db: Connection;
  readonly #statements: ReturnType<typeof prepareControlStatements>;
  readonly #pageBytes: number;
  #version: number;
  /** True if a transaction is open, with calls that were answered but are not committed yet. */
  #inTransaction = false;
  #storedTurn: TurnState;
  #foreignKeysOff = false;
  #postponedCommits = 0;
  #bytes: number | undefined;
  readonly #metadata: Metadata;
  /** The digest of the schema after the last applied command, which excludes drafts, and the schema epoch at which it was computed. */
  #definitions = { digest: 0, epoch: -1 };

  /** `schema` is the SQL that creates the tables of a new database. Rethrows SQLite's errors. */
  constructor(at: string | Uint8Array, schema: string, environment: () => SqlEnvironment) {
    const db = connect(at);
    this.#db = db;
    this.path = typeof at === 'string' && at !== ':memory:' ? at : undefined;
    try {
      db.pragma('journal_mode = WAL');
      db.pragma('synchronous = NORMAL');
      // Keep temporary data (statement journals and sorts) on disk, since it grows with the table. An in-memory database may be an
      // encrypted one, so it must not spill plaintext to disk.
      db.pragma(`temp_store = ${this.path === undefined ? 'MEMORY' : 'FILE'}`);
      this.runner = new StatementRunner(db, environment, { failure: () => this.failure, giveUp: (error) => this.#fail(error) });
      if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = '_synod'").get() === undefined)
        runMigration(db, [INTERNAL_TABLES_SQL, schema], 'schema', () => {
          db.prepare('UPDATE _synod SET digest = ?, made = ?').run(schemaDigest(db), sqlTextDigest(schema));
          return 'COMMIT';
        });
      else createGuardTriggers(db);
      const { version, digest, made } = db.prepare('SELECT * FROM _synod').get() as Readonly<Record<'version' | 'digest' | 'made', number>>;
      this.hasSchemaMismatch = made !== sqlTextDigest(schema);
      this.#metadata = new Metadata(db);
      if (this.#metadata.get('format') !== undefined) this.runner.useFormat8();
      this.turn = this.#storedTurn = this.#metadata.get<TurnState>('turn') ?? INITIAL_TURN;
      this.progress = new ApplyProgress(db);
      this.runner.digest = digest;
      this.#version = version;
      this.#statements = prepareControlStatements(db);
      this.#pageBytes = db.pragma('page_size', { simple: true }) as number;
      this.#updateDefinitions();
    } catch (error) {
      db.close();
      throw error;
    }
  }

  /** True if the database was created with different SQL from the given `schema`. */
  readonly hasSchemaMismatch: boolean;

  readonly progress: ApplyProgress;

  readonly runner: StatementRunner;

  /** The path of the database file, or undefined if the database is in memory. */
  readonly path: string | undefined;

  /**
   * The replicated state of the write turn: which node holds the lease to write, and which nodes wait for it. It is stored with the next
   * commit.
   */
  turn: TurnState;

  /**
   * The log entries of SQL statements applied since the last commit, kept so that they can be redone after a rollback. Undefined if there
   * are other uncommitted writes, which a rollback would lose.
   */
  uncommittedEntries: Entry[] | undefined = [];

  /**
   * A lock flag that is 1 while the WAL checkpoint thread has exclusive use of the database. That thread resets it to 0 and notifies
   * waiters.
   */
  readonly lent = new Int32Array(new SharedArrayBuffer(4));

  /**
   * The error that kept executed calls from being written, if any. The database then lacks calls that are in the log, so it must execute
   * nothing more.
   */
  failure: unknown;

  /** Called after each commit. */
  onCommit: () => void = () => {};

  /** Called before the database is closed. */
  beforeClose: () => void = () => {};

  /** Called after the database is closed. */
  afterClose: () => void = () => {};

  get version(): number {
    return this.#version;
  }

  /** The newest schema version that the cluster switched to but whose migration failed, or 0 if there is none. */
  get failedVersion(): number {
    return this.#metadata.get<number>('failedVersion') ?? 0;
  }

  /**
   * The state's version for optimistic concurrency control: a log entry is accepted only if its transactions ran at this version. From the
   * first SQL entry in the log on, every write and schema migration increases it.
   */
  get base(): number {
    return this.turn.writes + this.#version;
  }

  /** True while foreign key checks are disabled, which lasts from `disableForeignKeys` until the next commit. */
  get foreignKeysOff(): boolean {
    return this.#foreignKeysOff;
  }

  /**
   * The size of the database in bytes. It is measured at most once per commit, because the Paxos learner reads it several times per slot.
   */
  get bytes(): number {
    this.#bytes ??= (this.#statements.pages.get() as number) * this.#pageBytes;
    return this.#bytes;
  }

  openDraft(owner: object, withoutForeignKeys: boolean): void {
    this.#checkUsable();
    if (withoutForeignKeys || this.#foreignKeysOff || this.#postponedCommits > 0) this.commit();
    this.#waitForCheckpointer();
    this.runner.drafts.open(owner, withoutForeignKeys);
  }

  /**
   * Returns true if the periodic commit should wait, because it would roll back local transactions (a draft) whose log entry is about to
   * arrive. The postponed commit then happens before the next draft opens.
   */
  postponeCommit(): boolean {
    return this.runner.drafts.isSealed && ++this.#postponedCommits <= MAX_POSTPONED_COMMITS;
  }

  /**
   * Disables foreign key checks until the next commit. SQLite changes that setting only between transactions, so this commits first. Call
   * it before the first command of a slot.
   */
  disableForeignKeys(): void {
    this.commit();
    this.#db.pragma('foreign_keys = OFF');
    this.#foreignKeysOff = true;
  }

  /** Runs VACUUM. This commits first, so call it before the first command of a slot. It may run again after a crash, which is harmless. */
  vacuum(): void {
    this.commit();
    this.#waitForCheckpointer();
    this.#db.exec('VACUUM');
    this.#bytes = undefined;
  }

  /** Switches to the rules of log format 8 from the next call on: rows are checksummed instead of statements, and recursion is limited. */
  useFormat8(): void {
    if (this.runner.isFormat8) return;
    this.#checkUsable();
    try {
      this.#begin();
      this.uncommittedEntries = undefined;
      this.#metadata.set('format', 8);
      this.runner.useFormat8();
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  /** Selects whether the next named call or migration runs under the checksum rules of log format 9. */
  useFormat9(isOn: boolean): void {
    this.runner.isFormat9 = isOn;
    if (!isOn || this.progress.next > 0) return;
    this.#checkUsable();
    this.runner.digest = initialChecksum(this.#db);
  }

  /** Runs one of the application's read functions. */
  read<T>(run: (db: Db) => T): T {
    this.#checkUsable();
    try {
      return withAccess(this.runner.readAccess, run);
    } finally {
      this.#checkUsable();
    }
  }

  /**
   * Rolls back speculative changes, then throws if the database has failed. A rollback by SQLite itself (as on a full disk, even during a
   * read) is a failure: the lost calls were already acknowledged, and later calls would be committed without them.
   */
  #checkUsable(): void {
    try {
      this.runner.drafts.close();
    } catch (error) {
      this.#fail(error);
    }
    if (this.#inTransaction && !this.#db.inTransaction)
      this.#fail(new Error('SQLite has rolled back writes, as it does when the disk is full or fails'));
    if (this.failure !== undefined) throw this.failure;
  }

  /**
   * A digest that is equal on replicas that made the same writes. Empty during log replay, while the database is ahead of the replayed
   * calls.
   */
  get digest(): string {
    return this.progress.isAhead ? '' : this.runner.digest.toString(16);
  }

  /**
   * The checksum for write verification. It includes the schema in every log format, because a new node replays the log onto the `schema` of
   * its own program, where an edited constraint can delete rows that no trigger sees.
   */
  get checksum(): number {
    return extendDigest(extendDigest(0, this.runner.digest), this.#definitions.digest);
  }

  #updateDefinitions(): void {
    const epoch = this.runner.schemaEpoch;
    if (epoch !== this.#definitions.epoch) this.#definitions = { digest: definitionsDigest(this.#db), epoch };
  }

  /**
   * Executes one write function call from the log. If `run` throws, its changes are rolled back and `onError` provides the result. A
   * failure of the database itself, such as a full disk, is thrown even if `run` caught it.
   */
  call(slot: number, run: (db: Db) => Uint8Array, onError: (error: unknown) => Uint8Array): Uint8Array {
    this.#checkUsable();
    try {
      return this.#execute(slot, run, onError);
    } catch (error) {
      this.#fail(error);
      throw this.failure;
    }
  }

  /**
   * Applies a log entry of SQL statements through `run`; the database stops if `run` throws. `draft` is the entry's id, if it was accepted.
   * If this node still has the entry's changes from running it speculatively, they are kept and `run` receives true.
   */
  callEntry(slot: number, draft: string | undefined, run: (isApplied: boolean) => Uint8Array): Uint8Array {
    try {
      const isApplied = draft !== undefined && this.failure === undefined && this.runner.adoptDraft(draft);
      this.#inTransaction ||= isApplied;
      this.#checkUsable();
      this.#begin();
      const result = run(isApplied);
      this.#checkUsable();
      this.#updateDefinitions();
      this.progress.recordResult(slot, result);
      return result;
    } catch (error) {
      this.#fail(error);
      throw this.failure;
    }
  }

  /** Rolls back the log entries applied since the last SQLite commit, and starts a new transaction in which the caller must redo them. */
  restartTransaction(): void {
    if (this.#db.inTransaction) this.#statements.rollback.run();
    this.#statements.begin.run();
    this.runner.deferKeys(false);
    this.runner.schemaRolledBack();
  }

  /**
   * Starts a SQLite transaction unless one is open. It also marks the redo log (used to undo a failed call) as incomplete, because that log
   * can reproduce only the statements of write functions.
   */
  #begin(): void {
    this.runner.redo.invalidate();
    if (this.#inTransaction) return;
    this.#waitForCheckpointer();
    this.#statements.begin.run();
    this.#inTransaction = true;
  }

  #execute(slot: number, run: (db: Db) => Uint8Array, onError: (error: unknown) => Uint8Array): Uint8Array {
    const { runner } = this;
    this.uncommittedEntries = undefined;
    if (!this.#inTransaction) {
      this.#begin();
      if (runner.isSchemaStateless) runner.redo.startTransaction();
    }
    const { digest, schemaEpoch } = runner;
    const hasSavepoint = !runner.redo.isComplete;
    let result: Uint8Array;
    if (hasSavepoint) this.#statements.mark.run();
    runner.redo.startCall();
    runner.resetLastInsert();
    try {
      result = withAccess(runner.writeAccess, run);
    } catch (error) {
      this.#checkUsable();
      result = onError(error);
      if (!runner.redo.isCallEmpty) this.#undoCall(hasSavepoint, runner.schemaEpoch > schemaEpoch);
      runner.digest = digest;
    }
    this.#checkUsable();
    if (hasSavepoint) this.#statements.release.run();
    this.#updateDefinitions();
    this.progress.recordResult(slot, result);
    return result;
  }

  #undoCall(hasSavepoint: boolean, hasChangedSchema: boolean): void {
    if (hasSavepoint && hasChangedSchema) this.runner.prepareSchemaRollback();
    if (hasSavepoint) this.#statements.undo.run();
    else {
      this.#statements.rollback.run();
      this.#statements.begin.run();
    }
    if (hasChangedSchema) this.runner.schemaRolledBack();
    if (!hasSavepoint) this.runner.redoEarlierCalls();
  }

  commit(): void {
    this.#checkUsable();
    this.#postponedCommits = 0;
    if (!this.#inTransaction) return;
    try {
      this.progress.write(this.progress.next, this.runner.digest);
      if (this.turn !== this.#storedTurn) this.#metadata.set('turn', this.turn);
      this.#storedTurn = this.turn;
      this.#statements.commit.run();
      this.#inTransaction = false;
      this.uncommittedEntries = [];
      this.#bytes = undefined;
      this.runner.redo.endTransaction();
      if (this.#foreignKeysOff) this.#db.pragma('foreign_keys = ON');
      this.#foreignKeysOff = false;
      this.onCommit();
    } catch (error) {
      this.#fail(error);
      throw error;
    }
  }

  /** Runs the schema migration `sql` to `version`, which takes effect at this log slot. If `sql` fails, the database is unchanged. */
  migrate(sql: string, version: number, slot: number): void {
    let digest = 0;
    this.#runMigration([sql], () => {
      digest = extendDigest(this.runner.digest, this.runner.isFormat9 ? normalizedSqlDigest(sql) : schemaDigest(this.#db));
      this.#db.prepare('UPDATE _synod SET version = ?').run(version);
      // Store the applied log position with the migration, so that a log replay after a restart does not execute earlier slots again.
      this.progress.write(slot + 1, digest);
      return 'COMMIT';
    });
    this.#version = version;
    this.runner.digest = digest;
    this.#updateDefinitions();
    this.progress.markApplied(slot);
  }

  /** Records that the migration to this schema version failed at this log slot, so that no later slot attempts it again. */
  abandonVersion(version: number, slot: number): void {
    try {
      this.#begin();
      this.#metadata.set('failedVersion', version);
    } catch (error) {
      this.#fail(error);
      throw error;
    }
    this.progress.markApplied(slot);
    this.commit();
  }

  /** Runs schema migrations and rolls them back, throwing any error. Either all of the migrations must turn foreign keys off, or none. */
  dryRunMigrations(sql: readonly string[]): void {
    this.#runMigration(sql, () => 'ROLLBACK');
  }

  #runMigration(sql: readonly string[], end: () => 'COMMIT' | 'ROLLBACK'): void {
    this.commit();
    this.#waitForCheckpointer();
    this.#bytes = undefined;
    this.runner.resetLastInsert();
    this.runner.withSchemaChange(sql.join(), () => runMigration(this.#db, sql, 'migrate', end));
  }

  /** Commits and lends the database to the WAL checkpoint thread. Writes block until that thread returns it. */
  lendToCheckpointer(): void {
    this.commit();
    Atomics.store(this.lent, 0, 1);
  }

  get isLentToCheckpointer(): boolean {
    return Atomics.load(this.lent, 0) === 1;
  }

  /** Blocks until the WAL checkpoint thread has returned the database. */
  #waitForCheckpointer(): void {
    Atomics.wait(this.lent, 0, 1);
  }

  /** Enables or disables SQLite's automatic WAL checkpoints, which run at some commits. */
  set autoCheckpoint(isEnabled: boolean) {
    this.#db.pragma(`wal_autocheckpoint = ${isEnabled ? 1000 : 0}`);
  }

  /**
   * Prepares the database to be copied to another node: commits, and records which calls are still to be replayed. Nothing is written until
   * the next call.
   */
  prepareForCopy(): void {
    this.commit();
    this.#waitForCheckpointer();
    this.progress.writeReached();
  }

  /** Returns the bytes of an in-memory database. */
  serialize(): Uint8Array {
    this.prepareForCopy();
    return this.#db.serialize();
  }

  close(): void {
    this.#waitForCheckpointer();
    this.beforeClose();
    this.#db.close();
    this.afterClose();
  }

  /** Rolls back the uncommitted calls and refuses further ones. Used when the node is stopping and must not keep them. */
  discard(): void {
    this.#fail(new Error('the last writes were discarded, because the node is stopping'));
  }

  #fail(failure: unknown): void {
    this.failure ??= failure;
    this.#inTransaction = false;
    if (this.#db.inTransaction) this.#db.exec('ROLLBACK');
  }
}
