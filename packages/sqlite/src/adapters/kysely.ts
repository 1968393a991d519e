import { sqliteError } from '../result-codes.js';
import { quoteIdentifier } from '../sql-text.js';
import type { ManualSqlTransaction, SqlClient, SqlTransactionOptions } from '../statements/api.js';
import { TransactionScope } from '../statements/transaction-scope.js';
import type { SqlValue } from '../statements/values.js';

interface CompiledQuery {
  readonly sql: string;
  readonly parameters: readonly unknown[];
}

interface QueryResult<Row> {
  readonly rows: Row[];
  readonly numAffectedRows: bigint;
  readonly insertId?: bigint;
}

interface Introspector {
  getTables(options?: never): Promise<{ readonly name: string }[]>;
}

/** The classes that the dialect takes from `import * as kysely from 'kysely'`. */
export interface KyselyModule<Adapter, Compiler, Tables> {
  readonly SqliteAdapter: new () => Adapter;
  readonly SqliteQueryCompiler: new () => Compiler;
  readonly SqliteIntrospector: new (db: never) => Tables;
}

/** A Kysely connection. It is cheap to create, because it holds no resource other than the current transaction. */
class Connection {
  tx: ManualSqlTransaction | undefined;
  #scope: TransactionScope | undefined;

  constructor(private readonly db: SqlClient) {}

  async executeQuery<Row>({ sql, parameters }: CompiledQuery): Promise<QueryResult<Row>> {
    const { rows, rowsAffected, lastInsertRowid } = await (this.tx ?? this.db).execute<Row>(sql, parameters as readonly SqlValue[]);
    return { rows, numAffectedRows: BigInt(rowsAffected), ...(lastInsertRowid !== undefined && { insertId: BigInt(lastInsertRowid) }) };
  }

  /** Implements Kysely's streaming query without streaming: all rows are read at once, and yielded as a single result. */
  async *streamQuery<Row>(query: CompiledQuery): AsyncIterableIterator<QueryResult<Row>> {
    yield await this.executeQuery<Row>(query);
  }

  begin(options: SqlTransactionOptions): Promise<void> {
    this.#scope = options.readOnly === true ? undefined : new TransactionScope(this.db);
    const started = this.db.begin(options).then((tx) => {
      this.tx = tx;
    });
    // Kysely calls this through `beginTransaction` and a wrapper of the driver, which awaits it in newer versions.
    return this.#scope?.enterWhenAwaited(started, true) ?? started;
  }

  async end(how: 'commit' | 'rollback'): Promise<void> {
    const { tx } = this;
    // Forget the transaction before ending it, so that the rollback that Kysely calls after a failed commit does nothing.
    this.tx = undefined;
    this.#scope?.close();
    await tx?.[how]();
  }

  async runSavepointStatement(sql: string): Promise<void> {
    if (this.tx === undefined) throw sqliteError('MISUSE', `this statement needs a transaction: ${sql}`);
    await this.tx.execute(sql);
  }
}

const driverOf = (db: SqlClient, options: SqlTransactionOptions) => ({
  init: async (): Promise<void> => {},
  destroy: async (): Promise<void> => {},
  acquireConnection: async (): Promise<Pick<Connection, 'executeQuery' | 'streamQuery'>> => new Connection(db),
  releaseConnection: (connection: object): Promise<void> => (connection as Connection).end('rollback'),
  beginTransaction: (connection: object, { accessMode }: { readonly accessMode?: string }): Promise<void> =>
    (connection as Connection).begin({ ...options, readOnly: accessMode === 'read only' }),
  commitTransaction: (connection: object): Promise<void> => (connection as Connection).end('commit'),
  rollbackTransaction: (connection: object): Promise<void> => (connection as Connection).end('rollback'),
  savepoint: (connection: object, name: string): Promise<void> =>
    (connection as Connection).runSavepointStatement(`SAVEPOINT ${quoteIdentifier(name)}`),
  rollbackToSavepoint: (connection: object, name: string): Promise<void> =>
    (connection as Connection).runSavepointStatement(`ROLLBACK TO ${quoteIdentifier(name)}`),
  releaseSavepoint: (connection: object, name: string): Promise<void> =>
    (connection as Connection).runSavepointStatement(`RELEASE ${quoteIdentifier(name)}`),
});

/**
 * Adapts the database to a Kysely dialect: `new Kysely({ dialect: kyselyDialect(kysely, node.of(shop)) })`. `options` apply to each of its
 * transactions. Pass `{ foreignKeys: false }` for the dialect of a `Migrator`.
 */
export const kyselyDialect = <Adapter extends object, Compiler, Tables extends Introspector>(
  { SqliteAdapter, SqliteQueryCompiler, SqliteIntrospector }: KyselyModule<Adapter, Compiler, Tables>,
  db: SqlClient,
  options: Omit<SqlTransactionOptions, 'readOnly'> = {},
) => ({
  // With transactional DDL, the migrator checks and migrates in one transaction, so nodes that start together migrate once.
  createAdapter: (): Adapter =>
    Object.defineProperties(new SqliteAdapter(), {
      supportsMultipleConnections: { value: true },
      supportsTransactionalDdl: { value: true },
    }),
  createQueryCompiler: (): Compiler => new SqliteQueryCompiler(),
  createDriver: () => driverOf(db, options),
  createIntrospector: (kysely: unknown): Tables => {
    const introspector = new SqliteIntrospector(kysely as never);
    const getTables = introspector.getTables.bind(introspector);
    introspector.getTables = async (tableOptions) => (await getTables(tableOptions)).filter(({ name }) => !name.startsWith('_synod'));
    return introspector;
  },
});
