import { refuse, sqliteError } from '../result-codes.js';
import { portableText } from '../sql-text.js';
import { StatementCache } from '../statement-cache.js';
import type { SqlExecuteOptions, SqlTransactionOptions } from './api.js';
import { classifyStatement } from './classify-statement.js';
import type { StatementRequest } from './compiled-statement.js';
import { RESULT_LIMIT } from './result-limit.js';
import { encodeArguments, type SqlArguments } from './values.js';

/** `portableText` changes no statement without one of these characters. */
const MAY_NOT_BE_PORTABLE = /[\r\u2028\u2029@$]/;

const portableTexts = new StatementCache<string>();

export const transactionTooLargeError = (bytes: number, maxBytes: number): Error =>
  sqliteError(
    'TOOBIG',
    `the statements and values of this transaction need at least ${bytes} bytes, and the limit is ${maxBytes}. Split it, or raise settings.commandBytes`,
  );

/** Returns a lower bound on the encoded size of the arguments, without copying them. Stops counting above `maxBytes`. */
const minSizeOf = (args: SqlArguments | undefined, maxBytes: number): number => {
  if (typeof args !== 'object' || args === null || ArrayBuffer.isView(args)) return 0;
  const values: readonly unknown[] = Array.isArray(args) ? args : Object.values(args);
  let bytes = values.length;
  for (let i = 0; i < values.length && bytes <= maxBytes; i++) {
    const value = values[i];
    bytes += typeof value === 'string' ? value.length : ((value as Partial<ArrayBuffer> | null | undefined)?.byteLength ?? 0);
  }
  return bytes;
};

/** Turns the statements of one call into requests. It refuses oversized ones before it copies their arguments. */
export class RequestBuilder {
  #writeBytes = 0;
  #readBytes = 0;

  /** `maxBytes` is the max size of a transaction's writes. `outer` has the options of the batch or transaction. */
  constructor(
    private readonly maxBytes: number,
    private readonly outer: SqlTransactionOptions = {},
  ) {}

  /** Throws `TransactionError` (`SQLITE_TOOBIG`, `SQLITE_MISUSE`), and the errors of `classifyStatement` and `encodeArguments`. */
  build(
    given: string,
    args: SqlArguments | undefined,
    { bigints = this.outer.bigints, readOnly }: SqlExecuteOptions = {},
  ): StatementRequest {
    const sql = typeof given === 'string' && MAY_NOT_BE_PORTABLE.test(given) ? portableTexts.get(given, portableText) : given;
    const { kind } = classifyStatement(sql);
    if (kind !== 'read' && (readOnly || this.outer.readOnly)) refuse('a read-only transaction cannot run', sql);
    if (kind === 'write') this.#countWrite(sql, args);
    else this.#countRead(args);
    return { sql, values: encodeArguments(args), bigints: bigints === true };
  }

  #countWrite(sql: string, args: SqlArguments | undefined): void {
    this.#writeBytes += minSizeOf(args, this.maxBytes);
    // The log stores a repeated text once, so only this one is certain to count.
    const bytes = this.#writeBytes + sql.length;
    if (bytes > this.maxBytes) throw transactionTooLargeError(bytes, this.maxBytes);
  }

  #countRead(args: SqlArguments | undefined): void {
    const { maxBytes } = RESULT_LIMIT;
    this.#readBytes += minSizeOf(args, maxBytes);
    if (this.#readBytes > maxBytes)
      throw sqliteError('TOOBIG', `the arguments have more than ${maxBytes} bytes, a quarter of the memory of this process. Pass less`);
  }
}
