/** A prepared statement. It has the interface of `better-sqlite3`, whichever driver is in use. */
export interface Statement<Parameters extends unknown[] = unknown[], Row = unknown> {
  readonly readonly: boolean;
  /** True if the statement returns rows. */
  readonly reader: boolean;
  run(...parameters: Parameters): { readonly changes: number; readonly lastInsertRowid: number | bigint };
  get(...parameters: Parameters): Row | undefined;
  all(...parameters: Parameters): Row[];
  iterate(...parameters: Parameters): IterableIterator<Row>;
  /** Makes later calls return only the first column's value for each row. */
  pluck(isOn?: boolean): Statement<Parameters, Row>;
  /** Makes later calls return rows as arrays. */
  raw(isOn?: boolean): Statement<Parameters, Row>;
  /** Makes later calls return integers as bigints. As numbers, integers above 2^53 are rounded. */
  safeIntegers(isOn?: boolean): Statement<Parameters, Row>;
}

export interface DriverStatement extends Statement {
  /** Returns the result columns. Valid only for a statement that returns rows. */
  columns(): readonly { readonly name: string }[];
}

/** A SQLite connection: the subset of the `better-sqlite3` API that this package uses. */
export interface Connection {
  readonly inTransaction: boolean;
  prepare(sql: string): DriverStatement;
  /**
   * Prepares a user's statement, and throws if it does anything that calls are not allowed to do. Present only if the driver can detect
   * that.
   */
  prepareForCall?(sql: string): Statement;
  exec(sql: string): unknown;
  pragma(text: string, options?: { readonly simple?: boolean }): unknown;
  function(
    name: string,
    options: { readonly varargs?: boolean; readonly deterministic?: boolean; readonly safeIntegers?: boolean },
    run: (...args: never[]) => unknown,
  ): unknown;
  /** Allows statements that could corrupt the file, such as writes to `sqlite_schema`. */
  unsafeMode(isOn: boolean): unknown;
  serialize(): Uint8Array;
  close(): unknown;
}

/** A SQLite driver: a constructor that opens a connection to a path or to a serialized database. */
export type Driver = new (at: string | Uint8Array, options?: { readonly readonly?: boolean }) => Connection;
