import { digestText } from '@synod/core/consensus';
import type { Db } from './calls.js';
import { usesCounters } from './connection-state.js';
import type { Statement } from './driver-types.js';
import { isSchemaChange, Placeholders } from './sql-text.js';

type Rows = 'objects' | 'raw' | 'pluck';

/** A driver's prepared statement, cached by the database for all calls that use the same SQL. */
export class CachedStatement {
  readonly placeholders: Placeholders;
  readonly digest: number;
  readonly readonly: boolean;
  readonly reader: boolean;
  readonly changesSchema: boolean;
  readonly usesCounters: boolean;
  #rows: Rows = 'objects';
  #hasBigInts = false;

  constructor(
    private readonly statement: Statement,
    sql: string,
  ) {
    this.placeholders = new Placeholders(sql);
    this.digest = digestText(sql);
    this.reader = statement.reader;
    this.changesSchema = isSchemaChange(sql);
    this.usesCounters = usesCounters(sql);
    // A schema change that is currently a no-op because of IF EXISTS may write later.
    this.readonly = statement.readonly && !this.changesSchema;
  }

  /** Returns the driver's statement, configured for this row format and integer type. */
  as(rows: Rows, hasBigInts: boolean): Statement {
    const { statement } = this;
    if (this.reader && rows !== this.#rows) {
      if (rows === 'objects') statement.raw(false).pluck(false);
      else statement[rows]();
      this.#rows = rows;
    }
    if (hasBigInts !== this.#hasBigInts) statement.safeIntegers(hasBigInts);
    this.#hasBigInts = hasBigInts;
    return statement;
  }
}

/** The database access that a user's read or write function runs against. */
export interface DatabaseAccess {
  prepared(sql: string): CachedStatement;
  /** Called after each statement that may have written. `result` is the return value of `run`, or the rows. Absent in a read. */
  readonly wrote?: (prepared: CachedStatement, values: readonly unknown[], how: 'run' | 'rows', result: unknown) => void;
  /** Runs a statement that changes the schema. Absent in a read. */
  readonly changing?: (sql: string, run: () => unknown) => unknown;
  /** Called when an open iterator occupies the statement for this SQL, so that the next user gets a fresh statement. */
  readonly taken?: (sql: string) => void;
  /** Called with a statement's error, before the user function can catch it. */
  readonly threw?: (error: unknown) => void;
}

/** The call in progress. Calls are synchronous, so there is at most one across all databases. */
let running: { readonly access: DatabaseAccess; readonly iterators: IterableIterator<unknown>[] } | undefined;

const call = (sql: string): NonNullable<typeof running> => {
  if (running !== undefined) return running;
  throw new Error(`the database is used after its call has ended. A write or a read must do all its work before it returns: ${sql}`);
};

/** Runs a user function, then closes the iterators that it left open, which would keep the database busy for later calls. */
export const withAccess = <T>(access: DatabaseAccess, run: (db: Db) => T): T => {
  const around = running;
  const iterators: IterableIterator<unknown>[] = [];
  running = { access, iterators };
  try {
    return run(DB);
  } finally {
    running = around;
    for (const rows of iterators) rows.return?.();
  }
};

/**
 * The statement that `db.prepare` returns. It is not bound to a database, but runs against that of the current call. So a statement that
 * the user caches behaves the same on a node that has restarted or installed another node's state. It also hides differences in the
 * drivers' behavior and error messages.
 */
class CallStatement implements Statement {
  readonly readonly: boolean;
  readonly reader: boolean;
  #rows: Rows = 'objects';
  #hasBigInts = false;

  constructor(private readonly sql: string) {
    const { readonly, reader } = this.#prepared;
    this.readonly = readonly;
    this.reader = reader;
  }

  run(...given: unknown[]): ReturnType<Statement['run']> {
    return this.#execute('run', given) as ReturnType<Statement['run']>;
  }

  get(...given: unknown[]): unknown {
    return this.#execute('get', given);
  }

  all(...given: unknown[]): unknown[] {
    return this.#execute('all', given) as unknown[];
  }

  iterate(...given: unknown[]): IterableIterator<unknown> {
    const { access, iterators } = call(this.sql);
    // In a write, fetch all rows up front. One driver cannot write while an iterator is open, and with the other the rows would depend on
    // interleaved writes.
    if (access.wrote !== undefined) return this.all(...given).values();
    const rows = this.#execute('iterate', given) as IterableIterator<unknown>;
    iterators.push(rows);
    access.taken?.(this.sql);
    return rows;
  }

  pluck(isOn = true): this {
    return this.#giving('pluck', isOn);
  }

  raw(isOn = true): this {
    return this.#giving('raw', isOn);
  }

  safeIntegers(isOn = true): this {
    this.#hasBigInts = isOn;
    return this;
  }

  #giving(rows: Rows, isOn: boolean): this {
    if (isOn) this.#rows = rows;
    else if (this.#rows === rows) this.#rows = 'objects';
    return this;
  }

  get #prepared(): CachedStatement {
    const { access } = call(this.sql);
    try {
      const prepared = access.prepared(this.sql);
      if (access.wrote === undefined && !prepared.readonly) throw new Error(`a read must not write: ${this.sql}`);
      return prepared;
    } catch (error) {
      access.threw?.(error);
      throw error;
    }
  }

  #execute(how: 'run' | 'get' | 'all' | 'iterate', given: readonly unknown[]): unknown {
    const prepared = this.#prepared;
    if (how !== 'run' && !this.reader) throw new Error(`this statement returns no rows, so it has run(), and no ${how}(): ${this.sql}`);
    const values = prepared.placeholders.fill(given);
    const { access } = call(this.sql);
    try {
      const run = (): unknown => prepared.as(this.#rows, this.#hasBigInts)[how](...values);
      const result = prepared.changesSchema ? access.changing?.(this.sql, run) : run();
      if (this.readonly) return result;
      // After a schema change, drivers would report the count of an earlier statement, or of SQLite's internal rows.
      if (prepared.changesSchema) Object.assign(result as object, { changes: 0 });
      access.wrote?.(prepared, values, how === 'run' ? how : 'rows', result);
      return result;
    } catch (error) {
      access.threw?.(error);
      throw error;
    }
  }
}

const absent = (name: string, instead: string) => (): never => {
  throw new Error(`there is no db.${name}() here: ${instead}`);
};

/**
 * The `db` object passed to user functions. `better-sqlite3` methods that users are likely to try throw an error that names the
 * alternative.
 */
const DB = {
  prepare: (sql: string) => new CallStatement(sql),
  exec: absent('exec', 'write db.prepare(…).run() for each statement'),
  transaction: absent('transaction', 'each write is a transaction already'),
  pragma: absent('pragma', 'settings must be the same at every node'),
} as Db;
