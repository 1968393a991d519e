import { type LogPosition, StorageError } from '@synod/core';
import type { WriteVerification } from '@synod/core/internal';
import { COMPLETE_CHECKSUM_FORMAT, checkKnown, contextOf } from '@synod/core/internal';
import type { DatabaseStore } from '../database-store.js';
import { localEnvironment, type SqlEnvironment } from '../deterministic-functions.js';
import { type EncodedReply, encodeReply, type Reply } from '../encoded-reply.js';
import { MemoryDatabaseStore } from '../memory-database-store.js';
import { isLocalFailure, sqliteError } from '../result-codes.js';
import { SqliteMachine } from '../sqlite-machine.js';
import { BARRIER, type SqlLogEntry } from '../statements/entry.js';
import type { NodeServices } from '../statements/local-replica.js';
import { callCodec, provesFormat8 } from './call-codec.js';
import type { CallSampleStore } from './call-sample-store.js';
import type { DatabaseDefinition, Db, NamedCall } from './call-types.js';
import { disablesForeignKeys, INITIAL_SCHEMA_ENVIRONMENT } from './migration.js';
import { NamedWriteDatabase } from './named-write-database.js';
import { SlowCallMonitor } from './slow-call-monitor.js';

/** Built-in error types, whose messages differ between Node versions. */
const BUILT_IN_ERROR_TYPES = [TypeError, RangeError, ReferenceError, SyntaxError, URIError, EvalError];

const SCHEMA_MISMATCH_WARNING =
  'the "schema" of this program differs from the one that created the database, so the tables are left unchanged. To change them, restore the original "schema", and add a version with "migrate"';

const RETRY_MIGRATION_ADVICE =
  'Leave that "migrate" unchanged and repair the rows. Then deploy a further version, whose "migrate" may be empty: it runs both';

/** Max size in bytes of a database that is copied into memory for a trial migration. */
const MAX_TRIAL_COPY_BYTES = 64 * 1024 * 1024;

const isIterator = (value: unknown): boolean => typeof (value as Partial<Iterator<unknown>> | null | undefined)?.next === 'function';

type Command = NamedCall | SqlLogEntry;

const isNamed = (command: Command): command is NamedCall => Array.isArray(command);

/** A machine whose commands may also be calls of the application's named write functions, which run on every node. */
export class NamedWriteMachine extends SqliteMachine<NamedWriteDatabase, Command, NamedCall | typeof BARRIER> {
  /** SQL statements alone need no verification, because their replay runs no application code. */
  readonly verification: WriteVerification;
  override readonly confirmsResults = false;
  #sqlEnvironment: SqlEnvironment = INITIAL_SCHEMA_ENVIRONMENT;
  #isCommitQueued = false;
  readonly #slowCallMonitor: SlowCallMonitor;
  /** The database on which a dry run of the migration to the newest schema version has succeeded, so that it need not be repeated. */
  #dryRunPassedOn: NamedWriteDatabase | undefined;
  /** The slot after the last call of a named write function, or after the first command, which builds on this program's `schema`. */
  #verificationEnd = 0;
  /** The last slot that ran a migration or named calls, rather than being answered from stored results. */
  #executedSlot = -1;
  #isFormat9 = false;

  /** `rules` lists the definitions of all the database's schema versions, oldest first. `warn` logs a warning for the operator. */
  constructor(
    private readonly rules: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
    store: DatabaseStore,
    warn: (message: string) => void,
    services?: NodeServices,
    private readonly samples?: CallSampleStore,
  ) {
    super((at) => new NamedWriteDatabase(at, rules[0].migrate, () => this.#sqlEnvironment), store, warn, services, callCodec());
    this.verification = {
      end: () => this.#verificationEnd,
      checksum: (next) => (next < this.database.progress.nextAtOpen ? undefined : this.database.checksum),
      slotDigest: (slot) => (slot === this.#executedSlot ? this.database.checksum : undefined),
      setFormat: (format) => {
        this.#isFormat9 = format >= COMPLETE_CHECKSUM_FORMAT;
      },
    };
    this.#slowCallMonitor = new SlowCallMonitor(warn);
  }

  get #activeDefinition(): DatabaseDefinition {
    const { version } = this.database;
    return this.rules.find((rules) => rules.version === version) ?? this.rules[0];
  }

  override get known(): readonly number[] {
    return this.rules.map(({ version }) => version);
  }

  /**
   * Migrates the database to version `newest`. The migration can fail despite its earlier dry run, because of rows written since. It then
   * fails on every replica, and the previous version stays active.
   */
  override switchTo(newest: number, at: LogPosition): void {
    if (newest <= this.database.failedVersion) return;
    this.#startApplicationCode(at.index);
    try {
      this.#migrate(newest, at);
    } catch (error) {
      if (error instanceof StorageError) throw error;
      this.database.abandonVersion(newest, at.index);
      this.warn(`${(error as Error).message}. Version ${this.inForce} stays active. ${RETRY_MIGRATION_ADVICE}`);
    }
  }

  #startApplicationCode(slot: number): void {
    this.#executedSlot = slot;
    this.database.useFormat9(this.#isFormat9);
  }

  #migrate(newest: number, at: LogPosition): void {
    for (const { migrate, version } of this.#pendingMigrations(newest)) {
      this.#sqlEnvironment = contextOf(at, version);
      try {
        this.database.migrate(migrate, version, at.index);
      } catch (cause) {
        const what = `cannot migrate its database from version ${this.inForce} to ${version}: ${(cause as Error).message}`;
        if (!isLocalFailure(cause)) throw new Error(`this node ${what}`, { cause });
        throw new StorageError('STATE_NOT_KEPT', `this node ${what}. Fix the cause and restart the node: nothing is lost`, { cause });
      }
    }
  }

  /**
   * Dry-runs the migration to the newest schema version, and throws if it fails. A dry run blocks the node for as long as the real
   * migration does, so a successful one is not repeated.
   */
  override tryNewest(): void {
    const { version } = this.rules.at(-1) as DatabaseDefinition;
    const db = this.database;
    if (version <= db.failedVersion) throw new Error(`the switch to version ${version} has failed. ${RETRY_MIGRATION_ADVICE}`);
    if (this.#dryRunPassedOn === db) return;
    this.#dryRun(version);
    // Do not cache a successful dry run on an empty database, because replaying the log may yet add rows on which the migration fails.
    if (db.progress.next > 0) this.#dryRunPassedOn = db;
  }

  /**
   * Dry-runs the migrations up to `version`. Foreign keys cannot be turned off in the middle of a transaction, so if only some steps turn
   * them off, the trial needs several transactions and runs on a copy.
   */
  #dryRun(version: number): void {
    const steps = this.#pendingMigrations(version).map(({ migrate }) => migrate);
    this.#sqlEnvironment = localEnvironment();
    if (new Set(steps.map(disablesForeignKeys)).size <= 1) return this.database.dryRunMigrations(steps);
    if (this.database.bytes > MAX_TRIAL_COPY_BYTES)
      throw new Error(
        `some of the versions up to ${version} turn foreign keys off, and the database is too large to try them at once. Deploy these versions one at a time`,
      );
    const copy = new NamedWriteMachine(this.rules, new MemoryDatabaseStore(), () => {});
    try {
      copy.restore(this.snapshot());
      copy.#migrate(version, { index: this.database.progress.next, time: Date.now() });
    } finally {
      copy.close();
    }
  }

  override needs(command: Command): number {
    if (!isNamed(command)) return 1;
    const [name] = command;
    return this.rules.find(({ write }) => Object.hasOwn(write, name))?.version ?? 1;
  }

  #pendingMigrations(to: number): readonly DatabaseDefinition[] {
    return this.rules.filter(({ version }) => version > this.inForce && version <= to);
  }

  override validate(command: Command): void {
    if (!isNamed(command)) return super.validate(command);
    const [name] = command;
    const { write } = this.rules.at(-1) as DatabaseDefinition;
    if (!Object.hasOwn(write, name))
      throw new TypeError(`there is no write ${JSON.stringify(name)}; there are ${Object.keys(write).join(', ')}`);
  }

  override apply(command: Command, at: LogPosition): EncodedReply {
    if (isNamed(command) || this.database.progress.next === 0) this.#verificationEnd = at.index + 1;
    return super.apply(command, at);
  }

  protected override execute(db: NamedWriteDatabase, call: Command, at: LogPosition): Uint8Array {
    if (!isNamed(call)) return super.execute(db, call, at);
    if (this.#isFormat9 || provesFormat8(call)) db.useFormat8();
    const context = contextOf(at, db.progress.executedCallsIn(at.index));
    this.#sqlEnvironment = context;
    // Commit in a microtask, before the caller continues. If the write function's code is changed after a crash, the restarted node must
    // find this call's result in the file instead of executing the call differently.
    if (this.onDisk !== undefined && !this.#isCommitQueued) {
      this.#isCommitQueued = true;
      queueMicrotask(() => {
        this.#isCommitQueued = false;
        this.commitInBackground();
      });
    }
    // Count the call as a write, so that SQL transactions that any node ran on the earlier state fail the optimistic concurrency check.
    if (db.turn.entries > 0) db.turn = { ...db.turn, writes: db.turn.writes + 1, lastWrite: '' };
    this.#startApplicationCode(at.index);
    return db.call(
      at.index,
      (tables) => {
        if (db.foreignKeysOff) throw sqliteError('BUSY', 'a migration was being applied; call again');
        const run = (): Uint8Array => encodeReply({ value: this.#run(tables, call, context) });
        return this.samples?.record(db.version, call, run) ?? run();
      },
      (error) => encodeReply(this.#refusal(call, error)),
    );
  }

  #run(db: Db, [name, argument]: NamedCall, context: ReturnType<typeof contextOf>): unknown {
    const { write, version } = this.#activeDefinition;
    const run = Object.hasOwn(write, name) ? write[name] : undefined;
    if (run === undefined) throw new Error(`version ${version} has no write ${JSON.stringify(name)}`);
    return this.#runUserFunction(`write.${name}`, () => run(db, argument as never, context));
  }

  /** Runs a user function and returns its result. Throws if the result is a promise or an iterator. */
  #runUserFunction(name: string, run: () => unknown): unknown {
    const value = this.#slowCallMonitor.measure(name, run);
    if (isIterator(value)) throw new Error(`${name} returned an iterator, which ends with the call: return what all() does`);
    if (!(value instanceof Promise)) return value;
    value.catch(() => {});
    throw new Error(`${name} returned a Promise, and a transaction cannot wait: do what must be awaited before the call`);
  }

  #refusal([name]: NamedCall, error: unknown): Reply {
    try {
      return this.#describeThrown(name, error);
    } catch {
      return { refused: `write.${name} threw a value that cannot be converted to a string`, code: 'THREW' };
    }
  }

  #describeThrown(name: string, error: unknown): Reply {
    const { code, message } = (error ?? {}) as { readonly code?: unknown; readonly message?: unknown };
    if (typeof code === 'string' && code.startsWith('SQLITE_')) return { refused: String(message), code };
    if (!BUILT_IN_ERROR_TYPES.some((kind) => error instanceof kind))
      return { refused: String(message ?? error), code: typeof code === 'string' ? code : 'THREW' };
    this.warn(`write.${name} threw ${(error as Error).stack ?? String(error)}`);
    return { refused: `write.${name} threw a ${(error as Error).name}; the log of each node has more`, code: 'THREW' };
  }

  override query(query: NamedCall | typeof BARRIER): unknown {
    if (query === BARRIER) return super.query(query);
    const [name, argument] = query;
    const { read, version } = this.#activeDefinition;
    const run = Object.hasOwn(read, name) ? read[name] : undefined;
    if (run === undefined) throw new Error(`version ${version} has no read ${JSON.stringify(name)}`);
    this.#sqlEnvironment = localEnvironment();
    return this.database.read((db) => this.#runUserFunction(`read.${name}`, () => run(db, argument as never)));
  }

  protected override checkRestored(db: NamedWriteDatabase, isFirst: boolean): void {
    checkKnown(this, 'the database', db.version);
    this.#sqlEnvironment = localEnvironment();
    if (isFirst) this.samples?.check(db);
    if (db.hasSchemaMismatch) this.warn(SCHEMA_MISMATCH_WARNING);
    this.#executedSlot = -1;
  }
}
