import { isArrayBuffer, isDate } from 'node:util/types';
import { msgpack, SynodError } from '@synod/core';
import { sqliteError } from '../result-codes.js';
import { TransactionError } from '../transaction-error.js';

/** A value that can be bound to a parameter. A boolean is stored as 1 or 0, and `undefined` as NULL. */
export type SqlValue = null | undefined | boolean | number | bigint | string | ArrayBuffer | ArrayBufferView;

/** Arguments of a statement: an array for `?` parameters, or an object for `:name`, `@name` and `$name` parameters. */
export type SqlArguments = readonly SqlValue[] | Readonly<Record<string, SqlValue>>;

/** The result of one statement. */
export interface SqlResult<Row = Record<string, unknown>> {
  readonly columns: readonly string[];
  /** Each row as an object keyed by column name. */
  readonly rows: Row[];
  /** Each row as an array, in the order of `columns`. */
  readonly values: unknown[][];
  readonly rowsAffected: number;
  /** Rowid of the last insert in this transaction. Undefined for a statement that returns rows. */
  readonly lastInsertRowid: number | bigint | undefined;
}

export type RawResult = Omit<SqlResult, 'rows'>;

/** Converts a bigint to a number if that is a safe integer. Child processes run the source text of this function. */
export const numberIfSafe = <Value>(value: Value): Value | number =>
  typeof value === 'bigint' && Number.isSafeInteger(Number(value)) ? Number(value) : value;

export const emptyResult = (): RawResult => ({ columns: [], values: [], rowsAffected: 0, lastInsertRowid: undefined });

export const withRows = <Row>({ columns, values, rowsAffected, lastInsertRowid }: RawResult): SqlResult<Row> => {
  const rows = values.map((row) => {
    const object: Record<string, unknown> = {};
    for (let i = 0; i < columns.length; i++) object[columns[i] as string] = row[i];
    return object as Row;
  });
  return { columns, rows, values, rowsAffected, lastInsertRowid };
};

const normalize = (value: unknown): unknown => {
  // Replace unpaired surrogates, because decoders handle them differently.
  if (typeof value === 'string') return value.replace(/\p{Surrogate}/gu, '\ufffd');
  if (typeof value === 'number' || value === null) return value;
  if (value === undefined) return null;
  if (typeof value === 'boolean') return Number(value);
  if (typeof value === 'bigint' && BigInt.asIntN(64, value) === value) return value;
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  if (isArrayBuffer(value)) return Buffer.from(value);
  const kind = isDate(value) ? 'a Date' : typeof value === 'bigint' ? 'a bigint of more than 64 bits' : `a value of type ${typeof value}`;
  throw sqliteError('MISUSE', `${kind} cannot be bound; convert it to a number, a string or bytes`);
};

const codec = msgpack<unknown[]>();

/** Encodes the arguments into a copy, so the caller may reuse its buffers. Throws `TransactionError` (`SQLITE_MISUSE`). */
export const encodeArguments = (args: SqlArguments = []): Uint8Array => {
  if (Array.isArray(args)) return codec.encode(args.map(normalize));
  if (typeof args !== 'object' || args === null) throw sqliteError('MISUSE', 'pass the arguments as an array, or as an object by name');
  return codec.encode([Object.fromEntries(Object.entries(args).map(([name, value]) => [name, normalize(value)]))]);
};

export const decodeArguments = (bytes: Uint8Array): readonly unknown[] => codec.decode(bytes);

/** Wraps an error from either driver, or from a guard, in a `TransactionError`. A `SynodError` is returned as is. */
export const asTransactionError = (error: unknown): SynodError => {
  if (error instanceof SynodError) return error;
  const { code, message } = error as { readonly code?: unknown; readonly message: string };
  return new TransactionError(typeof code === 'string' && code.startsWith('SQLITE_') ? code : 'SQLITE_MISUSE', message, { cause: error });
};
