import { extendDigest } from '@synod/core/consensus';
import type { Db } from './calls.js';
import { type Connection, connect, type Statement } from './driver.js';
import { guard } from './guards.js';
import { Metadata } from './metadata.js';
import { changeTables } from './migration.js';
import { Progress } from './progress.js';
import type { Moment } from './same-everywhere.js';
import { shapeOf, textOf } from './shape.js';
import { withAccess } from './statement.js';
import { StatementRunner } from './statement-runner.js';
import { INITIAL_TURN, type TurnState } from './statements/turn.js';

const OWN_TABLES = `
  CREATE TABLE _synod (id INTEGER PRIMARY KEY CHECK (id = 0), next INTEGER NOT NULL, version INTEGER NOT NULL, knows INTEGER NOT NULL, digest INTEGER NOT NULL, made INTEGER NOT NULL, come INTEGER NOT NULL);
  CREATE TABLE _synod_results (first INTEGER PRIMARY KEY, results BLOB NOT NULL);
  INSERT INTO _synod VALUES (0, 0, 1, 0, 0, 0, 0);`;

const ownStatements = (db: Connection) => {
  const own = (sql: string): Statement => db.prepare(sql);
  return {
    begin: own('BEGIN IMMEDIATE'),
    commit: own('COMMIT'),
    mark: own('SAVEPOINT call'),
    undo: own('ROLLBACK TO call'),
    release: own('RELEASE call'),
    pages: own('PRAGMA page_count').pluck(),
  };
};

/** A database that executes the calls of the log. Many of them share one transaction, each with a savepoint. */
export class Database {
  readonly #db: Connection;
  readonly #own: ReturnType<typeof ownStatements>;
  readonly #pageBytes: number;
  #version: number;
  /** Whether calls were answered that are not committed yet. */
  #hasBegun = false;
  #storedTurn: TurnState;
  #hasKeysOff = false;
  readonly #metadata: Metadata;

  /** `schema`: makes the tables of a new one. Throws what SQLite throws. */
  constructor(at: string | Uint8Array, schema: string, moment: () => Moment) {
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
        changeTables(db, [OWN_TABLES, schema], 'schema', () => {
          db.prepare('UPDATE _synod SET digest = ?, made = ?').run(shapeOf(db), textOf(schema));
          return 'COMMIT';
        });
      else guard(db);
      const { version, digest, made } = db.prepare('SELECT * FROM _synod').get() as Readonly<Record<'version' | 'digest' | 'made', number>>;
      this.isOfAnotherSchema = made !== textOf(schema);
      this.#metadata = new Metadata(db);
      if (this.#metadata.get('format') !== undefined) this.runner.useFormat8();
      this.turn = this.#storedTurn = this.#metadata.get<TurnState>('turn') ?? INITIAL_TURN;
      this.progress = new Progress(db);
      this.runner.digest = digest;
      this.#version = version;
      this.#own = ownStatements(db);
      this.#pageBytes = db.pragma('page_size', { simple: true }) as number;
    } catch (error) {
      db.close();
      throw error;
    }
  }

  /** The SQL that was to make the tables is not that by which they were made. */
  readonly isOfAnotherSchema: boolean;

  readonly progress: Progress;

  readonly runner: StatementRunner;

  /** Undefined if it is in memory. */
  readonly path: string | undefined;

  /** Stored with the next commit. */
  turn: TurnState;

  /** 1 while a thread has the database to itself. That sets it to 0 again, and notifies. */
  readonly lent = new Int32Array(new SharedArrayBuffer(4));

  /** Why what was executed could not be written. Only the log has it now, so nothing more must be executed here. */
  trouble: unknown;

  /** Called after each commit. */
  committed: () => void = () => {};

  /** Called before it is closed. */
  closing: () => void = () => {};

  /** Called once it is closed. */
  closed: () => void = () => {};

  get version(): number {
    return this.#version;
  }

  /** The newest version that the log has switched to while its migration failed; 0 if there is none. */
  get failedVersion(): number {
    return this.#metadata.get<number>('failedVersion') ?? 0;
  }

  /** Grows with every write and migration, once there is an entry of statements. */
  get base(): number {
    return this.turn.writes + this.#version;
  }

  /** True from `turnKeysOff` until the next commit. */
  get hasKeysOff(): boolean {
    return this.#hasKeysOff;
  }

  get bytes(): number {
    return (this.#own.pages.get() as number) * this.#pageBytes;
  }

  openDraft(owner: object, areKeysOff: boolean): void {
    this.#check();
    if (areKeysOff || this.#hasKeysOff) this.commit();
    this.#takeBack();
    this.runner.drafts.open(owner, areKeysOff);
  }

  /** SQLite changes that setting only between transactions. So this commits: call it before the first command of a slot. */
  turnKeysOff(): void {
    this.commit();
    this.#db.pragma('foreign_keys = OFF');
    this.#hasKeysOff = true;
  }

  /** Commits, so call it before the first command of a slot. After a crash it may run again, which changes nothing. */
  vacuum(): void {
    this.commit();
    this.#takeBack();
    this.#db.exec('VACUUM');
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

  /** Runs a read of the user. */
  read<T>(run: (db: Db) => T): T {
    this.#check();
    try {
      return withAccess(this.runner.toRead, run);
    } finally {
      this.#check();
    }
  }

  /**
   * Throws the trouble, if there is any. With a full disk SQLite may take back the open transaction, even for a read that only needed room in the cache. Callers
   * were told that it stands, and what comes next would be committed without it.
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

  /** The same where the same was written; empty while calls come again, and the database is ahead of them. */
  get digest(): string {
    return this.progress.isAhead ? '' : this.runner.digest.toString(16);
  }

  /** Executes one call of a slot. If `run` throws, nothing of it stays, and `thrown` gives the result. Throws `trouble`, even if `run` has caught that. */
  call(slot: number, run: (db: Db) => Uint8Array, thrown: (error: unknown) => Uint8Array): Uint8Array {
    this.#check();
    try {
      return this.#execute(slot, run, thrown);
    } catch (error) {
      this.#giveUp(error);
      throw this.trouble;
    }
  }

  #begin(): void {
    if (this.#hasBegun) return;
    this.#takeBack();
    this.#own.begin.run();
    this.#hasBegun = true;
  }

  #execute(slot: number, run: (db: Db) => Uint8Array, thrown: (error: unknown) => Uint8Array): Uint8Array {
    this.#begin();
    const [digest, schemaEpoch] = [this.runner.digest, this.runner.schemaEpoch];
    let result: Uint8Array;
    this.#own.mark.run();
    this.runner.resetLastInsert();
    try {
      result = withAccess(this.runner.toWrite, run);
    } catch (error) {
      this.#check();
      result = thrown(error);
      this.#own.undo.run();
      this.runner.digest = digest;
      if (this.runner.schemaEpoch > schemaEpoch) this.runner.schemaRolledBack();
    }
    this.#check();
    this.#own.release.run();
    this.progress.tell(slot, result);
    return result;
  }

  commit(): void {
    this.#check();
    if (!this.#hasBegun) return;
    try {
      this.progress.write(this.progress.next, this.runner.digest);
      if (this.turn !== this.#storedTurn) this.#metadata.set('turn', this.turn);
      this.#storedTurn = this.turn;
      this.#own.commit.run();
      this.#hasBegun = false;
      if (this.#hasKeysOff) this.#db.pragma('foreign_keys = ON');
      this.#hasKeysOff = false;
      this.committed();
    } catch (error) {
      this.#giveUp(error);
      throw error;
    }
  }

  /** Goes to the version that begins at this slot. If `sql` throws, all stays as it was. */
  migrate(sql: string, version: number, slot: number): void {
    let digest = 0;
    this.#changeTables([sql], () => {
      digest = extendDigest(this.runner.digest, shapeOf(this.#db));
      this.#db.prepare('UPDATE _synod SET version = ?').run(version);
      // So it is known to be ahead, if the log before that slot comes again.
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

  /** Throws what these migrations throw, and leaves all as it was. Either all of them turn foreign keys off, or none. */
  tryOut(sql: readonly string[]): void {
    this.#changeTables(sql, () => 'ROLLBACK');
  }

  #changeTables(sql: readonly string[], end: () => 'COMMIT' | 'ROLLBACK'): void {
    this.commit();
    this.#takeBack();
    this.runner.resetLastInsert();
    this.runner.changingTables(sql.join(), () => changeTables(this.#db, sql, 'migrate', end));
  }

  /** Commits, and writes no more until a thread has given it back. */
  lend(): void {
    this.commit();
    Atomics.store(this.lent, 0, 1);
  }

  get isLent(): boolean {
    return Atomics.load(this.lent, 0) === 1;
  }

  /** Blocks. */
  #takeBack(): void {
    Atomics.wait(this.lent, 0, 1);
  }

  /** Whether SQLite itself moves pages from the WAL to the file, at some commits. */
  set movesWal(does: boolean) {
    this.#db.pragma(`wal_autocheckpoint = ${does ? 1000 : 0}`);
  }

  /** For a node that gets it as it is: commits, and says which calls are still to come again. Nobody writes until the next call. */
  settle(): void {
    this.commit();
    this.#takeBack();
    this.progress.writeReached();
  }

  /** Of one in memory. */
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

  /** Rolls back the calls that are not committed yet, and refuses further ones. */
  discard(): void {
    this.#giveUp(new Error('the last writes were discarded, because the node stops'));
  }

  #giveUp(trouble: unknown): void {
    this.trouble ??= trouble;
    this.#hasBegun = false;
    if (this.#db.inTransaction) this.#db.exec('ROLLBACK');
  }
}
