import { digestText } from '@synod/core/consensus';
import type { Db } from './calls.js';
import type { Statement } from './driver.js';
import { isSchemaChange, Placeholders } from './parameters.js';

type Rows = 'objects' | 'raw' | 'pluck';

/** A statement of a driver, which a database keeps for all calls with this SQL. */
export class Prepared {
  readonly placeholders: Placeholders;
  readonly digest: number;
  readonly readonly: boolean;
  readonly reader: boolean;
  readonly changesSchema: boolean;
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
    // What has nothing to do now, by IF EXISTS, may have later.
    this.readonly = statement.readonly && !this.changesSchema;
  }

  /** The statement, which answers in this form. */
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

/** What a function of the user works on. */
export interface Access {
  prepared(sql: string): Prepared;
  /** Absent in a read. Called after each statement that may have written. `result`: what `run` returned, or rows. */
  readonly wrote?: (prepared: Prepared, values: readonly unknown[], how: 'run' | 'rows', result: unknown) => void;
  /** Absent in a read. It runs a statement that changes tables. */
  readonly changing?: (sql: string, run: () => unknown) => unknown;
  /** The statement for this SQL is busy with rows that are still to come: whoever asks for it next needs another. */
  readonly taken?: (sql: string) => void;
  /** Is told what a statement throws, before the function of the user may catch it. */
  readonly threw?: (error: unknown) => void;
}

/** The call under way. Calls wait for nothing, so there is one at most, however many databases there are. */
let running: { readonly access: Access; readonly iterators: IterableIterator<unknown>[] } | undefined;

const call = (sql: string): NonNullable<typeof running> => {
  if (running !== undefined) return running;
  throw new Error(`the database is used after its call has ended. A write or a read must do all its work before it returns: ${sql}`);
};

/** Runs a function of the user, and ends what it has begun to read: that would keep the database busy for all after it. */
export const withAccess = <T>(access: Access, run: (db: Db) => T): T => {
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
 * What `db.prepare` returns. It belongs to no database, but works on that of the call under way: one that the user keeps does the same at a node that has
 * started again, or has taken over the state of another. What drivers would word or do differently is decided here.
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
    // One driver writes nothing while rows are still to come, and with the other they would depend on what is written meanwhile.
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

  get #prepared(): Prepared {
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
      // Drivers would tell of an earlier statement, or of rows that SQLite writes for itself.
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

/** With what those who know `better-sqlite3` will try. */
const DB = {
  prepare: (sql: string) => new CallStatement(sql),
  exec: absent('exec', 'write db.prepare(…).run() for each statement'),
  transaction: absent('transaction', 'each write is a transaction already'),
  pragma: absent('pragma', 'settings must be the same at every node'),
} as Db;
