import { digestText } from '@synod/core/internal';
import type { Statement } from '../driver-types.js';
import { type BinderWording, ParameterBinder } from '../parameter-binder.js';
import { isSchemaChange } from '../sql-text.js';
import type { CallChecksum } from './call-checksum.js';
import type { Db } from './call-types.js';

type Rows = 'objects' | 'raw' | 'pluck';

/** A message about arguments becomes the result of the write, which a replay must reproduce. */
const REPLICATED_WORDING: BinderWording = {
  sql: (text) => text,
  value: (value) => {
    if (typeof value === 'boolean') return 'a boolean: give Number(…) of it';
    if (typeof value === 'bigint') return 'a bigint of more than 64 bits: give it as a string';
    if (value instanceof Date) return 'a Date: give its toISOString() or getTime()';
    return `${typeof value === 'object' ? 'an object' : `a ${typeof value}`}: give a number, a string, a bigint, bytes or null, such as JSON.stringify(…) of it`;
  },
  count: (expected, given, hasObject) =>
    `this statement has ${expected} of "?", and was given ${given} values${hasObject ? ', beside an object, which holds values by their names' : ''}`,
  missing: (name) => `no value was given for the name ${name}`,
};

/** A driver's prepared statement, cached by the database for all calls that use the same SQL. */
export class CachedStatement {
  readonly placeholders: ParameterBinder;
  readonly digest: number;
  readonly readonly: boolean;
  readonly reader: boolean;
  readonly changesSchema: boolean;
  #rowFormat: Rows = 'objects';
  #hasBigInts = false;

  constructor(
    private readonly statement: Statement,
    sql: string,
    /** Present from log format 9 on. */
    readonly checksum?: CallChecksum,
  ) {
    this.placeholders = new ParameterBinder(sql, REPLICATED_WORDING);
    this.digest = digestText(sql);
    this.reader = statement.reader;
    this.changesSchema = isSchemaChange(sql);
    // Never treat a schema change as read-only: one that `IF EXISTS` makes a no-op now may write when it runs later.
    this.readonly = statement.readonly && !this.changesSchema;
  }

  withRowFormat(rows: Rows, hasBigInts: boolean): Statement {
    const { statement } = this;
    if (this.reader && rows !== this.#rowFormat) {
      if (rows === 'objects') statement.raw(false).pluck(false);
      else statement[rows]();
      this.#rowFormat = rows;
    }
    if (hasBigInts !== this.#hasBigInts) statement.safeIntegers(hasBigInts);
    this.#hasBigInts = hasBigInts;
    return statement;
  }
}

/** The database access that a named write runs against. */
export interface DatabaseAccess {
  prepared(sql: string): CachedStatement;
  /** Called after each statement that may have written. `result` is the return value of `run`, or the rows. */
  readonly onWrite: (prepared: CachedStatement, values: readonly unknown[], how: 'run' | 'rows', result: unknown) => void;
  /** Wraps the execution (`run`) of a statement that changes the schema. */
  readonly changing?: (sql: string, run: () => unknown) => unknown;
  /** Called with the error of a failed SQL statement, before the application's function can catch it. */
  readonly threw?: (error: unknown, failed?: { readonly prepared: CachedStatement; readonly values: readonly unknown[] }) => void;
}

/** The call in progress. Calls are synchronous, so there is at most one across all databases. */
let activeCall: DatabaseAccess | undefined;

const requireActiveCall = (sql: string): DatabaseAccess => {
  if (activeCall !== undefined) return activeCall;
  throw new Error(`the database is used after its call has ended. A write or a read must do all its work before it returns: ${sql}`);
};

export const withAccess = <T>(access: DatabaseAccess, run: (db: Db) => T): T => {
  const outerCall = activeCall;
  activeCall = access;
  try {
    return run(DB);
  } finally {
    activeCall = outerCall;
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
  #rowFormat: Rows = 'objects';
  #hasBigInts = false;

  constructor(private readonly sql: string) {
    const { readonly, reader } = this.#prepared;
    this.readonly = readonly;
    this.reader = reader;
  }

  run(...args: unknown[]): ReturnType<Statement['run']> {
    return this.#execute('run', args) as ReturnType<Statement['run']>;
  }

  get(...args: unknown[]): unknown {
    return this.#execute('get', args);
  }

  all(...args: unknown[]): unknown[] {
    return this.#execute('all', args) as unknown[];
  }

  iterate(...args: unknown[]): IterableIterator<unknown> {
    // Fetch all rows up front. One of the two SQLite drivers cannot write while an iterator is open, and with the other the rows would
    // depend on interleaved writes.
    return this.all(...args).values();
  }

  pluck(isOn = true): this {
    return this.#setRowFormat('pluck', isOn);
  }

  raw(isOn = true): this {
    return this.#setRowFormat('raw', isOn);
  }

  safeIntegers(isOn = true): this {
    this.#hasBigInts = isOn;
    return this;
  }

  #setRowFormat(rows: Rows, isOn: boolean): this {
    if (isOn) this.#rowFormat = rows;
    else if (this.#rowFormat === rows) this.#rowFormat = 'objects';
    return this;
  }

  get #prepared(): CachedStatement {
    const access = requireActiveCall(this.sql);
    try {
      return access.prepared(this.sql);
    } catch (error) {
      access.threw?.(error);
      throw error;
    }
  }

  #execute(how: 'run' | 'get' | 'all', args: readonly unknown[]): unknown {
    const prepared = this.#prepared;
    if (how !== 'run' && !this.reader) throw new Error(`this statement returns no rows, so it has run(), and no ${how}(): ${this.sql}`);
    const values = prepared.placeholders.fill(args);
    const access = requireActiveCall(this.sql);
    try {
      const run = (): unknown => prepared.withRowFormat(this.#rowFormat, this.#hasBigInts)[how](...values);
      const result = prepared.changesSchema ? access.changing?.(this.sql, run) : run();
      if (this.readonly) return result;
      // Report 0 changed rows for a schema change. Drivers would report an earlier statement's count, or that of SQLite's internal rows.
      if (prepared.changesSchema) Object.assign(result as object, { changes: 0 });
      access.onWrite(prepared, values, how === 'run' ? how : 'rows', result);
      return result;
    } catch (error) {
      access.threw?.(error, { prepared, values });
      throw error;
    }
  }
}

const unsupportedMethod = (name: string, instead: string) => (): never => {
  throw new Error(`there is no db.${name}() here: ${instead}`);
};

/**
 * The `db` object passed to user functions. `better-sqlite3` methods that users are likely to try throw an error that names the
 * alternative.
 */
const DB = {
  prepare: (sql: string) => new CallStatement(sql),
  exec: unsupportedMethod('exec', 'write db.prepare(…).run() for each statement'),
  transaction: unsupportedMethod('transaction', 'each write is a transaction already'),
  pragma: unsupportedMethod('pragma', 'settings must be the same at every node'),
} as Db;
