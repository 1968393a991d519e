import type { DatabaseSync, StatementResultingChanges, StatementSync } from 'node:sqlite';
import { requireFrom } from '@synod/core/transport';
import type { Connection, Driver, DriverStatement, Statement } from './driver-types.js';
import { codeOf } from './result-codes.js';
import { isEmpty } from './sql-text.js';

type Value = null | number | bigint | string | Uint8Array;

type Module = typeof import('node:sqlite');

/** The subset of `StatementSync` that is used here. Its own types do not know that a row is an array after `setReturnArrays`. */
interface NativeStatement extends Pick<StatementSync, 'sourceSQL' | 'columns' | 'setReturnArrays' | 'setReadBigInts'> {
  run(...values: unknown[]): StatementResultingChanges;
  get(...values: unknown[]): Value[] | undefined;
  all(...values: unknown[]): Value[][];
  iterate(...values: unknown[]): IterableIterator<Value[]>;
}

/** The actions that SQLite reports to its authorizer callback for a read-only statement. */
const READ_ACTIONS = ['SELECT', 'READ', 'FUNCTION', 'RECURSIVE'];
/**
 * Authorizer actions that may harmlessly touch this package's own triggers and tables. For example, `DROP TABLE` drops the table's rowid
 * guard triggers.
 */
const ALLOWED_ACTIONS = ['DROP_TEMP_TRIGGER', 'ANALYZE'];
/** Authorizer actions that would differ between nodes or end the call's transaction. */
const REFUSED_ACTIONS = /^(PRAGMA|TRANSACTION|SAVEPOINT|ATTACH|DETACH|(CREATE|DROP)_TEMP_.*)$/;
const RESERVED_NAME = /^(_synod|pragma_)/i;

interface AuthorizerFindings {
  readonly isUsers: boolean;
  isRefused: boolean;
  reads: boolean;
}

/**
 * Returns a driver that makes `node:sqlite` behave like `better-sqlite3`, since a cluster may temporarily run both. Returns undefined if
 * this runtime lacks that module.
 */
export const nodeSqlite = (): Driver | undefined => {
  let module: Module;
  try {
    module = requireFrom(import.meta.url)('node:sqlite') as Module;
  } catch {
    // This Node was built without `node:sqlite`.
    return undefined;
  }
  const { constants } = module;
  const actions = new Map(
    Object.entries(constants)
      .filter(([name]) => !/^SQLITE_(OK|DENY|IGNORE|CHANGESET_.*)$/.test(name))
      .map(([name, action]) => [action, name.slice('SQLITE_'.length)]),
  );

  return class implements Connection {
    readonly #db: DatabaseSync;
    /** What SQLite's authorizer callback has found out about the statement being prepared. Undefined between preparations. */
    #authorizerFindings: AuthorizerFindings | undefined;

    constructor(at: string | Uint8Array, { readonly = false }: { readonly readonly?: boolean } = {}) {
      const db = withErrorCodes(() => new module.DatabaseSync(typeof at === 'string' ? at : ':memory:', { readOnly: readonly }));
      this.#db = db;
      if (typeof at !== 'string') withErrorCodes(() => db.deserialize(at));
      // Match the busy timeout of better-sqlite3.
      db.exec('PRAGMA busy_timeout = 5000');
      db.setAuthorizer((action, first) => {
        const findings = this.#authorizerFindings;
        const name = actions.get(action) ?? '';
        if (findings === undefined) return constants.SQLITE_OK;
        findings.reads &&= READ_ACTIONS.includes(name);
        const isForbidden = !ALLOWED_ACTIONS.includes(name) && (REFUSED_ACTIONS.test(name) || RESERVED_NAME.test(first ?? ''));
        if (!findings.isUsers || !isForbidden) return constants.SQLITE_OK;
        findings.isRefused = true;
        return constants.SQLITE_DENY;
      });
    }

    get inTransaction(): boolean {
      return this.#db.isTransaction;
    }

    prepare(sql: string): DriverStatement {
      return this.#prepare(sql, false);
    }

    prepareForCall(sql: string): Statement {
      // Prepare the statement once unchecked: on first use, a virtual table prepares internal statements, which the authorizer would
      // attribute to this one.
      if (!isEmpty(sql)) withErrorCodes(() => this.#db.prepare(sql));
      return this.#prepare(sql, true);
    }

    #prepare(sql: string, isUserStatement: boolean): DriverStatement {
      if (isEmpty(sql)) throw new RangeError('The supplied SQL string contains no statements');
      const findings = { isUsers: isUserStatement, isRefused: false, reads: true };
      this.#authorizerFindings = findings;
      try {
        return new NodeStatement(withErrorCodes(() => this.#db.prepare(sql)) as unknown as NativeStatement, sql, findings);
      } catch (error) {
        throw findings.isRefused ? new Error(`a call may not do that: ${sql}`, { cause: error }) : error;
      } finally {
        this.#authorizerFindings = undefined;
      }
    }

    exec(sql: string): void {
      withErrorCodes(() => this.#db.exec(sql));
    }

    pragma(text: string, { simple = false } = {}): unknown {
      const statement = this.prepare(`PRAGMA ${text}`);
      if (!statement.reader) return statement.run() && (simple ? undefined : []);
      return simple ? statement.pluck().get() : statement.all();
    }

    function(name: string, { safeIntegers, ...options }: Parameters<Connection['function']>[1], run: (...args: never[]) => unknown): void {
      const convert = safeIntegers === true ? toDriverValueWithBigInts : toDriverValue;
      const wrapper = (...args: Value[]): unknown => run(...(args.map(convert) as never[]));
      // `node:sqlite` takes a SQL function's argument count from the callback's `length`, so copy that to the wrapper.
      Object.defineProperty(wrapper, 'length', { value: run.length });
      this.#db.function(name, { ...options, useBigIntArguments: true }, wrapper as (...args: unknown[]) => Value);
    }

    unsafeMode(isOn: boolean): void {
      this.#db.enableDefensive(!isOn);
    }

    serialize(): Uint8Array {
      return withErrorCodes(() => this.#db.serialize());
    }

    close(): void {
      this.#db.close();
    }
  };
};

class NodeStatement implements DriverStatement {
  readonly reader: boolean;
  readonly readonly: boolean;
  readonly #statement: NativeStatement;
  #shape: 'object' | 'array' | 'first' = 'object';
  #hasBigInts = false;

  constructor(statement: NativeStatement, sql: string, { reads }: AuthorizerFindings) {
    this.readonly = reads;
    if (!isEmpty(sql.slice(statement.sourceSQL.length))) throw new RangeError('The supplied SQL string contains more than one statement');
    statement.setReturnArrays(true);
    statement.setReadBigInts(true);
    this.#statement = statement;
    this.reader = statement.columns().length > 0;
  }

  run(...args: unknown[]): ReturnType<Statement['run']> {
    const { changes, lastInsertRowid } = withErrorCodes(() => this.#statement.run(...args));
    return { changes: this.readonly ? 0 : Number(changes), lastInsertRowid: (this.#hasBigInts ? BigInt : Number)(lastInsertRowid) };
  }

  get(...args: unknown[]): unknown {
    const row = withErrorCodes(() => this.#statement.get(...args));
    return row && this.#row(row, this.#columns);
  }

  all(...args: unknown[]): unknown[] {
    const rows = withErrorCodes(() => this.#statement.all(...args));
    const columns = this.#columns;
    return rows.map((row) => this.#row(row, columns));
  }

  *iterate(...args: unknown[]): IterableIterator<unknown> {
    const rows = withErrorCodes(() => this.#statement.iterate(...args));
    let columns: readonly string[] | undefined;
    try {
      for (let next = withErrorCodes(() => rows.next()); next.done !== true; next = withErrorCodes(() => rows.next())) {
        columns ??= this.#columns;
        yield this.#row(next.value, columns);
      }
    } finally {
      rows.return?.();
    }
  }

  columns(): readonly { readonly name: string }[] {
    return this.#statement.columns();
  }

  pluck(isOn = true): this {
    return this.#setShape('first', isOn);
  }

  raw(isOn = true): this {
    return this.#setShape('array', isOn);
  }

  safeIntegers(isOn = true): this {
    this.#hasBigInts = isOn;
    return this;
  }

  #setShape(shape: 'array' | 'first', isOn: boolean): this {
    if (isOn) this.#shape = shape;
    else if (this.#shape === shape) this.#shape = 'object';
    return this;
  }

  /**
   * The column names. Read them only after fetching a row, because SQLite re-prepares a statement at its first step if the schema changed.
   */
  get #columns(): readonly string[] {
    return this.#shape === 'object' ? this.#statement.columns().map(({ name }) => name) : [];
  }

  #row(values: readonly Value[], columns: readonly string[]): unknown {
    const convert = this.#hasBigInts ? toDriverValueWithBigInts : toDriverValue;
    if (this.#shape === 'first') return convert(values[0] as Value);
    if (this.#shape === 'array') return values.map(convert);
    const row: Record<string, unknown> = {};
    for (const [i, name] of columns.entries()) row[name] = convert(values[i] as Value);
    return row;
  }
}

/** Converts a value to the type that `better-sqlite3` would return. */
const toDriverValue = (value: Value): unknown => {
  if (typeof value === 'bigint') return Number(value);
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.byteLength) : value;
};

const toDriverValueWithBigInts = (value: Value): unknown => (typeof value === 'bigint' ? value : toDriverValue(value));

/** Calls `run`, and rethrows SQLite errors with the codes that `better-sqlite3` uses. */
const withErrorCodes = <T>(run: () => T): T => {
  try {
    return run();
  } catch (error) {
    const { errcode, message } = error as { readonly errcode?: number; readonly message: string };
    if (errcode === undefined) throw error;
    throw Object.assign(new Error(message, { cause: error }), { code: codeOf(errcode) });
  }
};
