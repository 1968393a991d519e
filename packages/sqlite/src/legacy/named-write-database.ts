import { extendDigest } from '@synod/core/internal';
import { Database } from '../database.js';
import type { SqlEnvironment } from '../deterministic-functions.js';
import type { Statement } from '../driver-types.js';
import { INTERNAL_TABLES_SQL } from '../metadata-table.js';
import { readSchema } from '../schema-catalog.js';
import { schemaDigest } from '../schema-digest.js';
import { withAccess } from './cached-statement.js';
import { definitionsDigest, initialChecksum, normalizedSqlDigest, sqlTextDigest } from './call-checksum.js';
import { CallRunner } from './call-runner.js';
import type { Db } from './call-types.js';
import { runMigration } from './migration.js';

/** A database that also executes named writes, and the migrations between their versions. Many calls share one transaction. */
export class NamedWriteDatabase extends Database {
  readonly calls: CallRunner;
  readonly #statements: Readonly<Record<'mark' | 'undo' | 'release', Statement>>;
  /** The digest of the schema after the last applied command, which excludes drafts, and the schema epoch at which it was computed. */
  #definitions = { digest: 0, epoch: -1 };

  /** `schema` is the SQL that creates the tables of a new database. Rethrows SQLite's errors. */
  constructor(at: string | Uint8Array, schema: string, environment: () => SqlEnvironment) {
    super(at, environment, (db) =>
      runMigration(db, [INTERNAL_TABLES_SQL, schema], 'schema', () => {
        db.prepare('UPDATE _synod SET digest = ?, made = ?').run(schemaDigest(readSchema(db)), sqlTextDigest(schema));
      }),
    );
    const db = this.connection;
    this.calls = new CallRunner(this);
    this.#statements = {
      mark: db.prepare('SAVEPOINT call'),
      undo: db.prepare('ROLLBACK TO call'),
      release: db.prepare('RELEASE call'),
    };
    this.#updateDefinitions();
  }

  /** The newest schema version that the cluster switched to but whose migration failed, or 0 if there is none. */
  get failedVersion(): number {
    return this.metadata.get<number>('failedVersion') ?? 0;
  }

  /** Selects whether the next named call or migration runs under the checksum rules of log format 9. */
  useFormat9(isOn: boolean): void {
    this.calls.isFormat9 = isOn;
    if (!isOn || this.progress.next > 0) return;
    this.rollBackDraftAndCheck();
    this.runner.digest = initialChecksum(this.connection);
  }

  /**
   * The checksum for the replay check. It includes the schema in every log format, because a new node replays the log onto the `schema`
   * of its own program, where an edited constraint can delete rows that no trigger sees.
   */
  get checksum(): number {
    return extendDigest(extendDigest(0, this.runner.digest), this.#definitions.digest);
  }

  #updateDefinitions(): void {
    const { schemaEpoch: epoch, drafts } = this.runner;
    if (epoch !== this.#definitions.epoch && !drafts.isOpen) this.#definitions = { digest: definitionsDigest(this.connection), epoch };
  }

  override applyEntry(slot: number, run: () => Uint8Array): Uint8Array {
    const result = super.applyEntry(slot, run);
    this.#updateDefinitions();
    return result;
  }

  /**
   * Executes one write function call from the log. If `run` throws, its changes are rolled back and `onError` provides the result. A
   * failure of the database itself, such as a full disk, is thrown even if `run` caught it.
   */
  call(slot: number, run: (db: Db) => Uint8Array, onError: (error: unknown) => Uint8Array): Uint8Array {
    this.rollBackDraftAndCheck();
    try {
      return this.#execute(slot, run, onError);
    } catch (error) {
      this.fail(error);
      throw this.failure;
    }
  }

  #execute(slot: number, run: (db: Db) => Uint8Array, onError: (error: unknown) => Uint8Array): Uint8Array {
    const { runner } = this;
    this.begin();
    this.uncommittedEntries = undefined;
    const { digest, schemaEpoch } = runner;
    let result: Uint8Array;
    this.#statements.mark.run();
    runner.resetLastInsert();
    try {
      result = withAccess(this.calls, run);
    } catch (error) {
      this.rollBackDraftAndCheck();
      result = onError(error);
      const hasChangedSchema = runner.schemaEpoch > schemaEpoch;
      if (hasChangedSchema) runner.prepareSchemaRollback();
      this.#statements.undo.run();
      if (hasChangedSchema) runner.schemaRolledBack();
      runner.digest = digest;
    }
    this.rollBackDraftAndCheck();
    this.#statements.release.run();
    this.#updateDefinitions();
    this.progress.recordResult(slot, result);
    return result;
  }

  /** Runs the schema migration `sql` to `version`, which takes effect at this log slot. If `sql` fails, the database is unchanged. */
  migrate(sql: string, version: number, slot: number): void {
    const db = this.connection;
    let digest = 0;
    this.#runMigration(sql, () => {
      digest = extendDigest(this.runner.digest, this.calls.isFormat9 ? normalizedSqlDigest(sql) : schemaDigest(readSchema(db)));
      db.prepare('UPDATE _synod SET version = ?').run(version);
      // Store the applied log position with the migration, so that a log replay after a restart does not execute earlier slots again.
      this.progress.write(slot + 1, digest);
    });
    this.version = version;
    this.runner.digest = digest;
    this.committedEpoch = this.runner.schemaEpoch;
    this.#updateDefinitions();
    this.progress.markApplied(slot);
  }

  /** Records that the migration to this schema version failed at this log slot, so that no later slot attempts it again. */
  abandonVersion(version: number, slot: number): void {
    try {
      this.begin();
      this.uncommittedEntries = undefined;
      this.metadata.set('failedVersion', version);
    } catch (error) {
      this.fail(error);
      throw error;
    }
    this.progress.markApplied(slot);
    this.commit();
  }

  #runMigration(sql: string, end: () => void): void {
    const { runner } = this;
    this.endTransaction();
    runner.resetLastInsert();
    try {
      runner.rowChecksum.unwatchTables(sql);
      runMigration(this.connection, [sql], 'migrate', end);
    } finally {
      runner.schemaChanged();
      if (runner.isFormat8) runner.rowChecksum.watchTables();
    }
  }
}
