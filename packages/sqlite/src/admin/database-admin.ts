import { msgpack } from '@synod/core';
import type { ImportProgress } from '../statements/api.js';
import { classifyStatement } from '../statements/classify-statement.js';
import { importFile } from '../statements/import-file.js';
import { type ImportRequest, importTargetOf } from '../statements/import-target.js';
import type { StatementClient } from '../statements/statement-client.js';
import type { RawResult } from '../statements/values.js';

/**
 * Dependency injection token under which each database registers a `(node: Node) => DatabaseAdmin` factory. `@synod/operator` declares the
 * same symbol, so it need not load this package.
 */
export const DATABASE_ADMIN = Symbol.for('@synod/sqlite/database-admin');

/** Approximate max size in bytes of the rows in one response. */
const MAX_RESULT_BYTES = 16 * 1024 * 1024;
const VALUE_OVERHEAD_BYTES = 16;

/** An SQL value as JSON. An integer beyond 2^53 is in decimal, and a blob in hex. */
export type JsonSqlValue = null | number | string | { readonly integer: string } | { readonly blob: string };

/** The result of a SQL statement that an operator ran through a node's admin endpoint (the operator port). */
export interface AdminResult {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly JsonSqlValue[])[];
  readonly rowsAffected: number;
  /** True if further rows were left out, because the response is limited to 16 MiB. */
  readonly isTruncated: boolean;
}

const importCodec = msgpack<ImportRequest>();

const asJson = (value: unknown): JsonSqlValue => {
  if (value instanceof Uint8Array) return { blob: Buffer.from(value.buffer, value.byteOffset, value.length).toString('hex') };
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : { integer: String(value) };
  return value as JsonSqlValue;
};

const bytesOf = (row: readonly unknown[]): number =>
  row.reduce((sum: number, value) => sum + VALUE_OVERHEAD_BYTES + ((value as { readonly length?: number } | null)?.length ?? 0), 0);

const adminResults = (results: readonly RawResult[]): readonly AdminResult[] => {
  let bytes = 0;
  return results.map(({ columns, values, rowsAffected }) => {
    const rows = values.filter((row) => (bytes += bytesOf(row)) <= MAX_RESULT_BYTES).map((row) => row.map(asJson));
    return { columns, rows, rowsAffected, isTruncated: rows.length < values.length };
  });
};

/** Serves operators' SQL requests for one database. The node's admin endpoint (the operator port) authenticates the requests. */
export class DatabaseAdmin {
  /** `name` is the database's name, and `maxBytes` is the max size in bytes of one transaction. */
  constructor(
    readonly name: string,
    readonly maxBytes: number,
    private readonly client: StatementClient,
  ) {}

  /** Runs the statements as one transaction. A single read runs in a reader process, unless the database is in memory. */
  async execute(statements: readonly string[], foreignKeys: boolean): Promise<readonly AdminResult[]> {
    const [sql = ''] = statements;
    const kind = statements.length === 1 ? classifyStatement(sql).kind : undefined;
    if (kind === 'read')
      return adminResults([
        await this.client.readTruncated(sql, { maxBytes: MAX_RESULT_BYTES, rowBytes: 0, valueBytes: VALUE_OVERHEAD_BYTES }),
      ]);
    if (kind === 'vacuum') return adminResults([await this.client.execute(sql)]);
    const requests = statements.map((each) => ({ sql: each, bigints: true }));
    return adminResults(await this.client.batch(requests, { foreignKeys }));
  }

  /** Runs one step of a file import that another process sent with `importRemotely`. */
  import(request: Uint8Array): Promise<void> {
    return importTargetOf(this.client, this.maxBytes).send(importCodec.decode(request));
  }
}

/** Imports a local file into a database of another process, as `synod sqlite import` does. `send` delivers to `DatabaseAdmin.import`. */
export const importRemotely = (
  path: string,
  { maxBytes, send }: { readonly maxBytes: number; readonly send: (request: Uint8Array) => Promise<void> },
  onProgress?: (progress: ImportProgress) => void,
): Promise<void> => importFile(path, { maxBytes, send: (request) => send(importCodec.encode(request)) }, onProgress);
