import type { Connection, DriverStatement } from '../driver-types.js';
import { ParameterBinder } from '../parameter-binder.js';
import { withRecursionLimit } from '../recursion-limit.js';
import { isSchemaChange, verbOf } from '../sql-text.js';
import { preparedBytes } from '../statement-cache.js';
import { collectRows, resultTooLargeError } from './result-limit.js';
import { checkStatement, type StatementTraits } from './statement-checks.js';
import { decodeArguments, numberIfSafe, type RawResult } from './values.js';

/** Size in bytes from which the garbage collector is made aware of a prepared statement. */
const LARGE_STATEMENT_BYTES = 128 * 1024;

export interface StatementRequest {
  readonly sql: string;
  readonly values: Uint8Array;
  readonly bigints: boolean;
}

/** Decides whether a statement runs on the calling thread. If not, it needs a child process. */
export type MayRunHere = (isRecursive: boolean) => boolean;

/** A user's statement, prepared on one connection. It is valid until the schema changes. */
export class CompiledStatement {
  readonly isSchemaChange: boolean;
  readonly verb: string;
  /**
   * Neither driver can free a statement or reports its size, so evicted ones would pile up until the next garbage collection. This buffer
   * counts towards that collection, and takes no memory because it is never touched.
   */
  readonly ballast: Buffer | undefined;
  readonly #limitedSql: string;
  readonly #statement: DriverStatement;
  readonly #placeholders: ParameterBinder;
  readonly #columns: readonly string[];
  #traits: StatementTraits | undefined;

  constructor(
    private readonly db: Connection,
    private readonly sql: string,
  ) {
    this.isSchemaChange = isSchemaChange(sql);
    this.verb = verbOf(sql);
    this.#limitedSql = this.isSchemaChange ? sql : withRecursionLimit(sql);
    const statement = db.prepare(this.#limitedSql);
    statement.safeIntegers();
    if (statement.reader) statement.raw();
    this.#statement = statement;
    this.#placeholders = new ParameterBinder(sql);
    this.#columns = Object.freeze(statement.reader ? statement.columns().map(({ name }) => name) : []);
    this.ballast = preparedBytes(sql) < LARGE_STATEMENT_BYTES ? undefined : Buffer.allocUnsafeSlow(preparedBytes(sql));
  }

  get returnsRows(): boolean {
    return this.#statement.reader;
  }

  get isChecked(): boolean {
    return this.#traits !== undefined;
  }

  bind({ values }: StatementRequest): readonly unknown[] {
    return this.#placeholders.fill(decodeArguments(values));
  }

  /** Throws if a caller may not run this statement. */
  check(kind: 'read' | 'write', bound: readonly unknown[]): StatementTraits {
    this.#traits ??= checkStatement(this.db, this.sql, this.#limitedSql, bound, kind);
    return this.#traits;
  }

  /** Runs the statement. A replay counts the rows instead of keeping them, so that it cannot exceed the limit on results. */
  run(bound: readonly unknown[], bigints: boolean, kind: 'read' | 'write' | 'replay'): RawResult {
    const [statement, columns] = [this.#statement, this.#columns];
    if (!statement.reader) {
      const { changes, lastInsertRowid: rowid } = statement.run(...bound);
      const lastInsertRowid = bigints ? rowid : numberIfSafe(rowid);
      return { columns, values: [], rowsAffected: this.isSchemaChange || kind === 'read' ? 0 : changes, lastInsertRowid };
    }
    const iterator = statement.iterate(...bound) as Iterable<unknown[]>;
    if (kind === 'replay') {
      let rowsAffected = 0;
      for (const _ of iterator) rowsAffected++;
      return { columns, values: [], rowsAffected, lastInsertRowid: undefined };
    }
    const values = collectRows(iterator);
    if (values === undefined) throw resultTooLargeError();
    if (!bigints) for (const row of values) for (let i = 0; i < row.length; i++) row[i] = numberIfSafe(row[i]);
    return { columns, values, rowsAffected: kind === 'write' ? values.length : 0, lastInsertRowid: undefined };
  }
}
