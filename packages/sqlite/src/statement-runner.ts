import { extendDigest } from '@synod/core/consensus';
import { digestOf, statementDigest } from './digest.js';
import { DraftSavepoints } from './draft-savepoints.js';
import type { Connection, Statement } from './driver.js';
import { changeInCall, rereadTables } from './migration.js';
import { MAX_RECURSION_STEPS, RecursionLimit } from './recursion-limit.js';
import { isTrouble } from './result-codes.js';
import { RowChecksum } from './row-checksum.js';
import { answerTheSame, type Moment } from './same-everywhere.js';
import { shapeOf } from './shape.js';
import { prepareForCall } from './shared-transaction.js';
import { type Access, Prepared } from './statement.js';

const MAX_CACHED_STATEMENTS = 1000;

export interface GuardedStatement {
  readonly sql: string;
  readonly isSchemaChange: boolean;
  readonly values: readonly unknown[];
  readonly moment: Moment;
  readonly maxSteps: number;
}

/** The database, which stops after a failure of this machine, such as a full disk. */
interface Host {
  trouble(): unknown;
  giveUp(error: unknown): void;
}

/** Runs the statements of users on a connection, with the guards, and keeps the digest of what they write. */
export class StatementRunner {
  /** Of all that was written, in the order of the log. */
  digest = 0;
  /** Changes that are only tried. Every other use of the connection rolls them back first. */
  readonly drafts: DraftSavepoints;
  /** They go when tables change: at a node that starts later, one for a table that is gone cannot be prepared. */
  readonly #statements = new Map<string, Prepared>();
  readonly #recursion: RecursionLimit;
  readonly #rows: RowChecksum;
  readonly #zero: Statement;
  readonly #flush: readonly Statement[];
  #isFormat8 = false;
  #schemaEpoch = 0;
  #defersKeys = false;
  /** Of the statement that `run` is running. */
  #moment: Moment | undefined;

  constructor(
    private readonly db: Connection,
    moment: () => Moment,
    private readonly host: Host,
  ) {
    this.#recursion = new RecursionLimit(db);
    this.#rows = new RowChecksum(db);
    answerTheSame(db, () => this.#moment ?? moment());
    db.exec('CREATE TEMP TABLE _synod_zero (id INTEGER PRIMARY KEY)');
    this.#zero = db.prepare('REPLACE INTO temp._synod_zero VALUES (0)');
    this.#flush = [db.prepare('SAVEPOINT flush'), db.prepare('RELEASE flush')];
    this.drafts = new DraftSavepoints(db, this);
  }

  /** Changes whenever the schema may have. */
  get schemaEpoch(): number {
    return this.#schemaEpoch;
  }

  get connection(): Pick<Connection, 'prepare'> {
    return this.db;
  }

  /** Whether the rules of log format 8 apply: rows are checksummed instead of statements, and recursion is limited. */
  get isFormat8(): boolean {
    return this.#isFormat8;
  }

  useFormat8(): void {
    this.#rows.watchTables();
    this.#statements.clear();
    this.#isFormat8 = true;
  }

  /** Statements are kept, and prepared once. */
  readonly #prepared = (sql: string): Prepared => {
    if (this.host.trouble() !== undefined) throw this.host.trouble();
    this.#recursion.remaining = MAX_RECURSION_STEPS;
    this.#rows.take();
    let prepared = this.#statements.get(sql);
    if (prepared === undefined) {
      prepared = new Prepared(prepareForCall(this.db, sql, this.#isFormat8), sql);
      // Whoever writes values into SQL has a new one each time.
      if (this.#statements.size >= MAX_CACHED_STATEMENTS) this.#statements.clear();
      this.#statements.set(sql, prepared);
    }
    return prepared;
  };

  readonly toRead: Access = { prepared: this.#prepared, taken: (sql) => this.#statements.delete(sql) };
  readonly toWrite: Access = {
    prepared: this.#prepared,
    wrote: ({ digest: text }, values, how, result) => {
      if (!this.#isFormat8) this.digest = extendDigest(this.digest, statementDigest(text, values, how, result));
      else this.#checksumWrite(values, how === 'run' && (result as ReturnType<Statement['run']>).changes > 0);
    },
    changing: (sql, run) => this.#changeSchema(sql, run),
    threw: (error) => {
      if (!this.db.inTransaction || isTrouble(error)) this.host.giveUp(error);
    },
  };

  #checksumWrite(values: readonly unknown[], hasChanges: boolean): void {
    // Virtual tables have no triggers.
    const digest = this.#rows.take() || (hasChanges ? digestOf(values) : 0);
    if (digest !== 0) this.digest = extendDigest(this.digest, digest);
  }

  #changeSchema<T>(sql: string, run: () => T): T {
    const result = this.changingTables(sql, () => changeInCall(this.db, run));
    if (!this.#isFormat8) return result;
    // The connection keeps statistics that the file no longer has. A restarted node would plan differently, and find rows in another order.
    if (this.db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_stat1'").get() !== undefined) rereadTables(this.db);
    // Which tables ANALYZE creates depends on the driver.
    this.#rows.add(shapeOf(this.db, (name) => !name.startsWith('sqlite_stat')));
    return result;
  }

  /** Runs `change`, which executes this SQL, and keeps the triggers of the checksum in step with the schema. */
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
    this.#statements.clear();
  }

  schemaRolledBack(): void {
    this.#schemaChanged();
    rereadTables(this.db);
  }

  /** Runs one statement of a read, a draft or an entry, with the guards and the checksum. */
  run<Result extends { readonly rowsAffected: number }>(statement: GuardedStatement, run: () => Result): Result {
    this.#recursion.remaining = statement.maxSteps;
    this.#moment = statement.moment;
    this.#rows.take();
    try {
      const result = statement.isSchemaChange ? this.#changeSchema(statement.sql, run) : run();
      if (!this.drafts.isOpen) this.#checksumWrite(statement.values, result.rowsAffected > 0);
      return result;
    } catch (error) {
      if (isTrouble(error)) this.host.giveUp(error);
      throw error;
    } finally {
      this.#moment = undefined;
    }
  }

  /** FTS5 buffers writes until the next savepoint. When it stores them, it can change `last_insert_rowid()` and `changes()`. */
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
