import { extendDigest } from '@synod/core/consensus';
import { ApplyProgress } from './apply-progress.js';
import type { Db } from './calls.js';
import type { SqlEnvironment } from './deterministic-functions.js';
import { connect } from './driver.js';
import type { Connection, Statement } from './driver-types.js';
import { createGuardTriggers } from './guards.js';
import { Metadata } from './metadata.js';
import { runMigration } from './migration.js';
import { schemaDigest, sqlTextDigest } from './schema-digest.js';
import { withAccess } from './statement.js';
import { StatementRunner } from './statement-runner.js';
import { INITIAL_TURN, type TurnState } from './statements/write-turn.js';

const INTERNAL_TABLES_SQL = `
  CREATE TABLE _synod (id INTEGER PRIMARY KEY CHECK (id = 0), next INTEGER NOT NULL, version INTEGER NOT NULL, knows INTEGER NOT NULL, digest INTEGER NOT NULL, made INTEGER NOT NULL, come INTEGER NOT NULL);
  CREATE TABLE _synod_results (first INTEGER PRIMARY KEY, results BLOB NOT NULL);
  INSERT INTO _synod VALUES (0, 0, 1, 0, 0, 0, 0);`;

/** Max number of times in a row that a periodic commit waits for a draft. */
const MAX_POSTPONED_COMMITS = 10;

const ownStatements = (db: Connection) => {
  const own = (sql: string): Statement => db.prepare(sql);
  return {
    begin: own('BEGIN IMMEDIATE'),
    commit: own('COMMIT'),
    rollback: own('ROLLBACK'),
    mark: own('SAVEPOINT call'),
    undo: own('ROLLBACK TO call'),
    release: own('RELEASE call'),
    pages: own('PRAGMA page_count').pluck(),
  };
};

/** The SQLite database that executes the calls of the log. Many calls share one transaction. */
export class Database {
  readonly #db: Connection;
  readonly #own: ReturnType<typeof ownStatements>;
  readonly #pageBytes: number;
  #version: number;
  /** True if a transaction is open, with calls that were answered but are not committed yet. */
  #hasBegun = false;
  #storedTurn: TurnState;
  #hasKeysOff = false;
  #postponedCommits = 0;
  #bytes: number | undefined;
  readonly #metadata: Metadata;

  /** `schema` is the SQL that creates the tables of a new database. Rethrows SQLite's errors. */
  constructor(at: string | Uint8Array, schema: string, moment: () => SqlEnvironment) {
    const db = connect(at);
    this.#db = db;
    this.path = typeof at === 'string' && at !== ':memory:' ? at : undefined;
    try {
      db.pragma('journal_mode = WAL');
      db.pragma('synchronous = NORMAL');
      // Statement journals and sorts grow with the table. An encrypted database is in memory, and must not spill plaintext.
      db.pragma(`temp_store = ${this.path === undefined ? 'MEMORY' : 'FILE'}`);
      this.runner = new StatementRunner(db, moment, { trouble: () => this.trouble, giveUp: (error) => this.#giveUp(error) });
      if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = '_synod'").get() === undefined)
        runMigration(db, [INTERNAL_TABLES_SQL, schema], 'schema', () => {
          db.prepare('UPDATE _synod SET digest = ?, made = ?').run(schemaDigest(db), sqlTextDigest(schema));
          return 'COMMIT';
        });
      else createGuardTriggers(db);
      const { version, digest, made } = db.prepare('SELECT * FROM _synod').get() as Readonly<Record<'version' | 'digest' | 'made', number>>;
      this.isOfAnotherSchema = made !== sqlTextDigest(schema);
      this.#metadata = new Metadata(db);
      if (this.#metadata.get('format') !== undefined) this.runner.useFormat8();
      this.turn = this.#storedTurn = this.#metadata.get<TurnState>('turn') ?? INITIAL_TURN;
      this.progress = new ApplyProgress(db);
      this.runner.digest = digest;
      this.#version = version;
      this.#own = ownStatements(db);
      this.#pageBytes = db.pragma('page_size', { simple: true }) as number;
    } catch (error) {
      db.close();
      throw error;
    }
  }

  /** True if the database was created with different SQL from the given `schema`. */
  readonly isOfAnotherSchema: boolean;

  readonly progress: ApplyProgress;

  readonly runner: StatementRunner;

  /** The path of the database file, or undefined if the database is in memory. */
  readonly path: string | undefined;

  /** The current state of the write turn. It is stored with the next commit. */
  turn: TurnState;

  /**
   * A lock flag that is 1 while the WAL checkpoint thread has exclusive use of the database. That thread resets it to 0 and notifies
   * waiters.
   */
  readonly lent = new Int32Array(new SharedArrayBuffer(4));

  /**
   * The error that prevented executed calls from being written. Only the log has these calls, so this database must execute nothing more.
   */
  trouble: unknown;

  /** Called after each commit. */
  committed: () => void = () => {};

  /** Called before the database is closed. */
  closing: () => void = () => {};

  /** Called after the database is closed. */
  closed: () => void = () => {};

  get version(): number {
    return this.#version;
  }

  /** The newest version that the log has switched to but whose migration failed, or 0 if there is none. */
  get failedVersion(): number {
    return this.#metadata.get<number>('failedVersion') ?? 0;
  }

  /** A counter that increases with every write and migration, once the log has had an entry of SQL statements. */
  get base(): number {
    return this.turn.writes + this.#version;
  }

  /** True from `turnKeysOff` until the next commit. */
  get hasKeysOff(): boolean {
    return this.#hasKeysOff;
  }

  /** The size of the database. It is measured at most once per commit, because the learner asks several times per slot. */
  get bytes(): number {
    this.#bytes ??= (this.#own.pages.get() as number) * this.#pageBytes;
    return this.#bytes;
  }

  openDraft(owner: object, areKeysOff: boolean): void {
    this.#check();
    if (areKeysOff || this.#hasKeysOff || this.#postponedCommits > 0) this.commit();
    this.#takeBack();
    this.runner.drafts.open(owner, areKeysOff);
  }

  /**
   * Returns true if a periodic commit should wait, because it would roll back a draft whose entry is about to arrive. The next draft then
   * commits first.
   */
  postponeCommit(): boolean {
    return this.runner.drafts.isSealed && ++this.#postponedCommits <= MAX_POSTPONED_COMMITS;
  }

  /**
   * Disables foreign key checks until the next commit. SQLite changes that setting only between transactions, so this commits first. Call
   * it before the first command of a slot.
   */
  turnKeysOff(): void {
    this.commit();
    this.#db.pragma('foreign_keys = OFF');
    this.#hasKeysOff = true;
  }

  /** Runs VACUUM. This commits first, so call it before the first command of a slot. It may run again after a crash, which is harmless. */
  vacuum(): void {
    this.commit();
    this.#takeBack();
    this.#db.exec('VACUUM');
    this.#bytes = undefined;
  }

  /** Applies the rules of log format 8 from the next call on. */
  useFormat8(): void {
    if (this.runner.isFormat8) return;
    this.#check();
    try {
      this.#begin();
      this.#metadata.set('format', 8);
      this.runner.useFormat8();
    } catch (error) {
      this.#giveUp(error);
      throw error;
    }
  }

  /** Runs one of the application's read functions. */
  read<T>(run: (db: Db) => T): T {
    this.#check();
    try {
      return withAccess(this.runner.toRead, run);
    } finally {
      this.#check();
    }
  }

  /**
   * Throws `trouble`, if it is set. On a full disk SQLite may roll back the open transaction, even during a read that only needed cache
   * space. Its calls were already acknowledged, and later calls would be committed without them.
   */
  #check(): void {
    try {
      this.runner.drafts.close();
    } catch (error) {
      this.#giveUp(error);
    }
    if (this.#hasBegun && !this.#db.inTransaction)
      this.#giveUp(new Error('SQLite has taken back writes, as it does if the disk is full or fails'));
    if (this.trouble !== undefined) throw this.trouble;
  }

  /**
   * A digest that is equal on replicas that made the same writes. Empty during log replay, while the database is ahead of the replayed
   * calls.
   */
  get digest(): string {
    return this.progress.isAhead ? '' : this.runner.digest.toString(16);
  }

  /**
   * Executes one call of a slot. If `run` throws, its changes are rolled back and `thrown` provides the result. Throws `trouble`, even if
   * `run` caught it.
   */
  call(slot: number, run: (db: Db) => Uint8Array, thrown: (error: unknown) => Uint8Array): Uint8Array {
    this.#check();
    try {
      return this.#execute(slot, run, thrown);
    } catch (error) {
      this.#giveUp(error);
      throw this.trouble;
    }
  }

  /**
   * Executes one entry of statements. `draft` is the id of an accepted entry: if this node's draft still has its changes, they are kept,
   * and `run` receives true. If `run` throws, the database stops.
   */
  callEntry(slot: number, draft: string | undefined, run: (isApplied: boolean) => Uint8Array): Uint8Array {
    try {
      const isApplied = draft !== undefined && this.trouble === undefined && this.runner.adoptDraft(draft);
      this.#hasBegun ||= isApplied;
      this.#check();
      this.#begin();
      const result = run(isApplied);
      this.#check();
      this.progress.tell(slot, result);
      return result;
    } catch (error) {
      this.#giveUp(error);
      throw this.trouble;
    }
  }

  /** Prepares for a write that is not a named call. */
  #begin(): void {
    this.runner.redo.invalidate();
    if (this.#hasBegun) return;
    this.#takeBack();
    this.#own.begin.run();
    this.#hasBegun = true;
  }

  #execute(slot: number, run: (db: Db) => Uint8Array, thrown: (error: unknown) => Uint8Array): Uint8Array {
    const { runner } = this;
    if (!this.#hasBegun) {
      this.#begin();
      if (runner.isSchemaStateless) runner.redo.startTransaction();
    }
    const { digest, schemaEpoch } = runner;
    const hasSavepoint = !runner.redo.isComplete;
    let result: Uint8Array;
    if (hasSavepoint) this.#own.mark.run();
    runner.redo.startCall();
    runner.resetLastInsert();
    try {
      result = withAccess(runner.toWrite, run);
    } catch (error) {
      this.#check();
      result = thrown(error);
      if (!runner.redo.isCallEmpty) this.#undoCall(hasSavepoint, runner.schemaEpoch > schemaEpoch);
      runner.digest = digest;
    }
    this.#check();
    if (hasSavepoint) this.#own.release.run();
    this.progress.tell(slot, result);
    return result;
  }

  #undoCall(hasSavepoint: boolean, hasChangedSchema: boolean): void {
    if (hasSavepoint && hasChangedSchema) this.runner.prepareSchemaRollback();
    if (hasSavepoint) this.#own.undo.run();
    else {
      this.#own.rollback.run();
      this.#own.begin.run();
    }
    if (hasChangedSchema) this.runner.schemaRolledBack();
    if (!hasSavepoint) this.runner.redoEarlierCalls();
  }

  commit(): void {
    this.#check();
    this.#postponedCommits = 0;
    if (!this.#hasBegun) return;
    try {
      this.progress.write(this.progress.next, this.runner.digest);
      if (this.turn !== this.#storedTurn) this.#metadata.set('turn', this.turn);
      this.#storedTurn = this.turn;
      this.#own.commit.run();
      this.#hasBegun = false;
      this.#bytes = undefined;
      this.runner.redo.endTransaction();
      if (this.#hasKeysOff) this.#db.pragma('foreign_keys = ON');
      this.#hasKeysOff = false;
      this.committed();
    } catch (error) {
      this.#giveUp(error);
      throw error;
    }
  }

  /** Migrates to the version that starts at this slot. If `sql` fails, the database is unchanged. */
  migrate(sql: string, version: number, slot: number): void {
    let digest = 0;
    this.#changeTables([sql], () => {
      digest = extendDigest(this.runner.digest, schemaDigest(this.#db));
      this.#db.prepare('UPDATE _synod SET version = ?').run(version);
      // Record the progress, so that the database is known to be ahead if the log before this slot is replayed.
      this.progress.write(slot + 1, digest);
      return 'COMMIT';
    });
    this.#version = version;
    this.runner.digest = digest;
    this.progress.pass(slot);
  }

  /** Records that the switch to this version failed at this slot, so that no later slot attempts it again. */
  abandonVersion(version: number, slot: number): void {
    try {
      this.#begin();
      this.#metadata.set('failedVersion', version);
    } catch (error) {
      this.#giveUp(error);
      throw error;
    }
    this.progress.pass(slot);
    this.commit();
  }

  /**
   * Dry-runs migrations: throws their errors, and leaves the database unchanged. Either all of them must turn foreign keys off, or none.
   */
  tryOut(sql: readonly string[]): void {
    this.#changeTables(sql, () => 'ROLLBACK');
  }

  #changeTables(sql: readonly string[], end: () => 'COMMIT' | 'ROLLBACK'): void {
    this.commit();
    this.#takeBack();
    this.#bytes = undefined;
    this.runner.resetLastInsert();
    this.runner.changingTables(sql.join(), () => runMigration(this.#db, sql, 'migrate', end));
  }

  /** Commits and lends the database to the WAL checkpoint thread. Writes block until that thread returns it. */
  lend(): void {
    this.commit();
    Atomics.store(this.lent, 0, 1);
  }

  get isLent(): boolean {
    return Atomics.load(this.lent, 0) === 1;
  }

  /** Blocks until the WAL checkpoint thread has returned the database. */
  #takeBack(): void {
    Atomics.wait(this.lent, 0, 1);
  }

  /** Enables or disables SQLite's automatic WAL checkpoints, which run at some commits. */
  set movesWal(does: boolean) {
    this.#db.pragma(`wal_autocheckpoint = ${does ? 1000 : 0}`);
  }

  /**
   * Prepares the database to be copied to another node: commits, and records which calls are still to be replayed. Nothing is written until
   * the next call.
   */
  settle(): void {
    this.commit();
    this.#takeBack();
    this.progress.writeReached();
  }

  /** Returns the bytes of an in-memory database. */
  serialized(): Uint8Array {
    this.settle();
    return this.#db.serialize();
  }

  close(): void {
    this.#takeBack();
    this.closing();
    this.#db.close();
    this.closed();
  }

  /** Rolls back the uncommitted calls, and refuses further ones. */
  discard(): void {
    this.#giveUp(new Error('the last writes were discarded, because the node stops'));
  }

  #giveUp(trouble: unknown): void {
    this.trouble ??= trouble;
    this.#hasBegun = false;
    if (this.#db.inTransaction) this.#db.exec('ROLLBACK');
  }
}
