import { extendDigest } from '@synod/core/internal';
import { isSchemaStateless } from './connection-state-usage.js';
import { makeFunctionsDeterministic, type SqlEnvironment } from './deterministic-functions.js';
import { digestOf } from './digest.js';
import { DraftSavepoints } from './draft-savepoints.js';
import type { Connection, Statement } from './driver-types.js';
import { withGuardTriggers } from './guard-triggers.js';
import { MAX_RECURSION_STEPS, RecursionLimit } from './recursion-limit.js';
import { isLocalCorruption } from './result-codes.js';
import { RowChecksum } from './row-checksum.js';
import { changedObjects, readSchema, reloadSchema, type Schema } from './schema-catalog.js';
import { schemaDigest } from './schema-digest.js';
import { verbOf } from './sql-text.js';

/** Inspects the effect of a schema change, and throws to undo it. */
export type SchemaCheck = (before: Schema, after: Schema) => void;

/**
 * Runs user statements on a connection, with the checks that keep them deterministic and bounded, and maintains a digest of their writes.
 */
export class StatementRunner {
  /** Digest of all writes so far, in log order. */
  digest = 0;
  /** The transaction and savepoints of tentative changes. Any other write rolls the changes back first. */
  readonly drafts: DraftSavepoints;
  readonly recursion: RecursionLimit;
  readonly rowChecksum: RowChecksum;
  readonly #resetLastInsertStatement: Statement;
  readonly #flushStatements: readonly Statement[];
  #isFormat8 = false;
  #schemaEpoch = 0;
  /** The schema as last read, and whether it is still current. */
  #catalog: { readonly schema: Schema; isCurrent: boolean; isStateless?: boolean } = { schema: [], isCurrent: false };
  #defersKeys = false;
  /** The time and randomness that SQL functions use while `run` executes a statement. */
  #sqlEnvironment: SqlEnvironment | undefined;

  /** `environment` applies outside `run`. `onCorruption` stops the database. */
  constructor(
    readonly connection: Connection,
    environment: () => SqlEnvironment,
    private readonly onCorruption: (error: unknown) => void,
  ) {
    this.recursion = new RecursionLimit(connection);
    this.rowChecksum = new RowChecksum(connection);
    makeFunctionsDeterministic(connection, () => this.#sqlEnvironment ?? environment());
    connection.exec('CREATE TEMP TABLE _synod_zero (id INTEGER PRIMARY KEY)');
    this.#resetLastInsertStatement = connection.prepare('REPLACE INTO temp._synod_zero VALUES (0)');
    this.#flushStatements = [connection.prepare('SAVEPOINT flush'), connection.prepare('RELEASE flush')];
    this.drafts = new DraftSavepoints(connection, this);
  }

  /** A counter that increases whenever the schema may have changed. Prepared statements are valid for one epoch. */
  get schemaEpoch(): number {
    return this.#schemaEpoch;
  }

  get schema(): Schema {
    if (!this.#catalog.isCurrent) this.#catalog = { schema: readSchema(this.connection, this.#catalog.schema), isCurrent: true };
    return this.#catalog.schema;
  }

  /** True if no part of the schema depends on connection state left by earlier transactions, such as `last_insert_rowid()`. */
  get isSchemaStateless(): boolean {
    const { schema } = this;
    this.#catalog.isStateless ??= isSchemaStateless(schema);
    return this.#catalog.isStateless;
  }

  /** True if the rules of log format 8 apply, which checksum the written rows. SQL statements always run under them. */
  get isFormat8(): boolean {
    return this.#isFormat8;
  }

  useFormat8(): void {
    this.rowChecksum.watchTables();
    this.schemaChanged();
    this.#isFormat8 = true;
  }

  /** Runs one SQL statement with its time and randomness. A replay must not limit recursion. */
  run<T>(environment: SqlEnvironment, limitsRecursion: boolean, run: () => T): T {
    this.recursion.remaining = limitsRecursion ? MAX_RECURSION_STEPS : Number.POSITIVE_INFINITY;
    this.#sqlEnvironment = environment;
    this.rowChecksum.startStatement('untyped');
    try {
      return run();
    } catch (error) {
      if (isLocalCorruption(error)) this.onCorruption(error);
      throw error;
    } finally {
      this.#sqlEnvironment = undefined;
    }
  }

  /** Adds the last statement's rows to the digest. */
  checksumWrite(values: readonly unknown[], hasChanges: boolean): void {
    // Virtual tables have no checksum triggers, so fall back to a digest of the bound values.
    this.addToDigest(this.rowChecksum.value || (hasChanges ? digestOf(values) : 0));
  }

  addToDigest(digest: number): void {
    if (digest === 0) return;
    if (this.drafts.isOpen) this.drafts.checksums.push(digest);
    else this.digest = extendDigest(this.digest, digest);
  }

  /** Calls `run`, which executes the schema-changing statement `sql`, and updates the triggers. If anything throws, nothing changes. */
  changeSchema<T>(sql: string, run: () => T, check?: SchemaCheck): T {
    const db = this.connection;
    const before = this.schema;
    this.schemaChanged();
    db.exec('SAVEPOINT change');
    try {
      this.rowChecksum.unwatchTables(sql);
      const { result, schema, newTables } = withGuardTriggers(db, () => {
        const result = run();
        const { schema } = this;
        check?.(before, schema);
        // A CREATE leaves the existing tables and their triggers as they are, unless it mentions ALTER.
        const onlyAdds = verbOf(sql) === 'create' && !/\balter\b/i.test(sql);
        const newTables = onlyAdds
          ? changedObjects(schema, before).flatMap(({ type, name }) => (type === 'table' ? [name] : []))
          : undefined;
        return { result, schema, newTables };
      });
      if (!this.#isFormat8) return result;
      this.rowChecksum.watchTables(newTables);
      // Reload the schema, because the connection may cache `ANALYZE` statistics that the file no longer has. A restarted node would then
      // choose other query plans, and return rows in another order.
      if (schema.some(({ name }) => name === 'sqlite_stat1')) reloadSchema(db);
      // Exclude the statistics tables, because which ones ANALYZE creates depends on the driver.
      this.rowChecksum.add(schemaDigest(schema, (text) => !text.startsWith('sqlite_stat')));
      return result;
    } catch (error) {
      if (db.inTransaction) db.exec('ROLLBACK TO change');
      this.schemaChanged();
      throw error;
    } finally {
      if (db.inTransaction) db.exec('RELEASE change');
    }
  }

  schemaChanged(): void {
    this.#schemaEpoch++;
    this.#catalog.isCurrent = false;
  }

  /**
   * Flushes virtual tables; call it before schema changes are rolled back to a savepoint. An FTS5 table that was created after the
   * savepoint would otherwise keep its buffer, and later flush it into tables that no longer exist.
   */
  prepareSchemaRollback(): void {
    try {
      this.flushVirtualTables();
    } catch {
      // Ignore a failed flush, because the rollback that follows would discard its writes anyway.
    }
  }

  schemaRolledBack(): void {
    this.schemaChanged();
    reloadSchema(this.connection);
  }

  /** Flushes the writes that FTS5 buffers until the next savepoint. Flushing can change `last_insert_rowid()` and `changes()`. */
  flushVirtualTables(): void {
    for (const statement of this.#flushStatements) statement.run();
  }

  /** Makes `last_insert_rowid()` and `changes()` independent of earlier transactions, which a restarted node has not executed. */
  resetLastInsert(): void {
    this.#resetLastInsertStatement.run();
  }

  deferForeignKeys(isOn: boolean): void {
    if (isOn !== this.#defersKeys) this.connection.exec(`PRAGMA defer_foreign_keys = ${Number(isOn)}`);
    this.#defersKeys = isOn;
  }
}
