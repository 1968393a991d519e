import {
  type At,
  type MachineVersions,
  RefusedError,
  type Restoring,
  type StateMachine,
  type StateOnDisk,
  StoppedError,
  StorageError,
  type WriteTurnStatus,
  type WriteVerification,
} from '@synod/core';
import { COMPLETE_CHECKSUM_FORMAT, checkKnown, contextOf } from '@synod/core/consensus';
import { asyncScheduler, type Subscription } from 'rxjs';
import {
  type DatabaseDefinition,
  type Db,
  EncodedReply,
  encodeReply,
  type NamedCall,
  NO_FUNCTIONS,
  type Reply,
  replyCodec,
} from './call-types.js';
import { commandCodec, provesFormat8 } from './command-codec.js';
import type { Database } from './database.js';
import { DatabaseRepair } from './database-damage-tracker.js';
import type { DatabaseStore } from './database-store.js';
import { INITIAL_SCHEMA_ENVIRONMENT, localEnvironment, type SqlEnvironment } from './deterministic-functions.js';
import { sqliteVersion } from './load-driver.js';
import { MemoryDatabaseStore } from './memory-store.js';
import { disablesForeignKeys } from './migration.js';
import type { CallSamples } from './pending-migration-check.js';
import { isLocalFailure, sqliteError } from './result-codes.js';
import { SlowCallMonitor } from './slow-call-monitor.js';
import { applyEntry } from './statements/apply-entry.js';
import { BARRIER, type Entry } from './statements/entry.js';
import { LocalReplica, type NodeServices } from './statements/local-replica.js';
import { TurnMonitor } from './write-lock-monitor.js';

/** Built-in error types, whose messages differ between Node versions. */
const BUILT_IN_ERROR_TYPES = [TypeError, RangeError, ReferenceError, SyntaxError, URIError, EvalError];

const SCHEMA_MISMATCH_WARNING =
  'the "schema" of this program differs from the one that created the database, so the tables are left unchanged. To change them, restore the original "schema", and add a version with "migrate"';

const RETRY_MIGRATION_ADVICE =
  'Leave that "migrate" unchanged and repair the rows. Then deploy a further version, whose "migrate" may be empty: it runs both';

/**
 * Time in ms for which consecutive log entries of SQL statements share one SQLite transaction, because a commit costs as much as several
 * entries. Readers of the file see the writes up to this much later.
 */
const COMMIT_INTERVAL_MS = 10;

/** Max size in bytes of a database that is copied into memory for a trial migration. */
const MAX_TRIAL_COPY_BYTES = 64 * 1024 * 1024;

const isIterator = (value: unknown): boolean => typeof (value as Partial<Iterator<unknown>> | null | undefined)?.next === 'function';

type Command = NamedCall | Entry;

const isNamed = (command: Command): command is NamedCall => Array.isArray(command);

/**
 * A SQLite database as a replicated state machine. A command is either a batch of SQL statements (an `Entry`), or a call of one of the
 * application's named write functions, which runs on every node.
 */
export class SqliteMachine implements StateMachine<Command, EncodedReply | Reply, NamedCall | typeof BARRIER, unknown>, MachineVersions {
  readonly codecs = { command: commandCodec<Command>(), result: replyCodec };
  readonly resultsAreOwn = true;
  readonly versions = this;
  readonly onDisk: StateOnDisk | undefined;
  readonly waits = false;
  readonly repair: DatabaseRepair;
  /** Present if the database has named write functions. SQL statements need no verification, because their replay runs no application code. */
  readonly verification: WriteVerification | undefined;
  /** The database, opened lazily. A node that only submits calls never opens one. */
  #db: Database | undefined;
  /** True once closed. The machine must not reopen, because a new database would replace the one on disk. */
  #isClosed = false;
  #sqlEnvironment: SqlEnvironment = INITIAL_SCHEMA_ENVIRONMENT;
  #commitTimer: Subscription | undefined;
  #isCommitQueued = false;
  readonly #slowCallMonitor: SlowCallMonitor;
  /** The database on which a dry run of the migration to the newest schema version has succeeded, so that it need not be repeated. */
  #dryRunPassedOn: Database | undefined;
  readonly #localReplica: LocalReplica | undefined;
  readonly #turnMonitor: TurnMonitor | undefined;
  /** The log slot of the most recently applied command, or -1 before the first. */
  #slot = -1;
  /** The slot after the last call of a named write function, or after the first command, which builds on this program's `schema`. */
  #verificationEnd = 0;
  /** The last slot that ran a migration or named calls, rather than being answered from stored results. */
  #executedSlot = -1;
  #isFormat9 = false;

  /** `rules` lists the definitions of all the database's schema versions, oldest first. `warn` logs a warning for the operator. */
  constructor(
    private readonly rules: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
    private readonly databaseStore: DatabaseStore,
    private readonly warn: (message: string) => void,
    services?: NodeServices,
    private readonly samples?: CallSamples,
  ) {
    this.#localReplica = services && new LocalReplica(services, () => this.#trustedDatabase);
    this.#turnMonitor = services && new TurnMonitor(() => services.scheduler.now());
    this.repair = new DatabaseRepair(
      databaseStore,
      () => this.#db,
      () => this.#database,
      () => this.#localReplica?.onChange(),
    );
    if (rules !== NO_FUNCTIONS)
      this.verification = {
        end: () => this.#verificationEnd,
        checksum: (next) => (next < this.#database.progress.found ? undefined : this.#database.checksum),
        slotDigest: (slot) => (slot === this.#executedSlot ? this.#database.checksum : undefined),
        setFormat: (format) => {
          this.#isFormat9 = format >= COMPLETE_CHECKSUM_FORMAT;
        },
      };
    this.#slowCallMonitor = new SlowCallMonitor(warn);
    const { onDisk } = databaseStore;
    if (onDisk === undefined) return;
    this.onDisk = {
      checkpoint: () => {
        this.#commitNow();
        return [onDisk.checkpoint(this.#database)];
      },
      sync: () => onDisk.sync(),
      saved: () => onDisk.saved(this.#database),
      isBusy: () => this.#db?.isLentToCheckpointer === true,
      discard: () => this.#db?.discard(),
      bytes: () => this.#database.bytes,
      close: () => {
        onDisk.close();
        this.#close();
      },
    };
  }

  get #database(): Database {
    if (this.#isClosed) throw new StoppedError('STOPPED', 'the node has stopped, and its database is closed');
    this.#db ??= this.databaseStore.create(this.rules[0].migrate, () => this.#sqlEnvironment);
    return this.#db;
  }

  /**
   * The database on which this node's own transactions run. Throws `RefusedError` (`UNAVAILABLE`) while it is known to be wrong, so that no
   * write is computed from wrong rows.
   */
  get #trustedDatabase(): Database {
    if (!this.repair.isSetAside) return this.#database;
    throw new RefusedError('UNAVAILABLE', 'this node is replacing its database with a copy from another node. Nothing was written; retry');
  }

  get #activeDefinition(): DatabaseDefinition {
    const { version } = this.#database;
    return this.rules.find((rules) => rules.version === version) ?? this.rules[0];
  }

  get known(): readonly number[] {
    return this.rules === NO_FUNCTIONS ? [this.#db?.version ?? 1] : this.rules.map(({ version }) => version);
  }

  get inForce(): number {
    return (this.#isClosed ? this.#db?.version : this.#database.version) ?? 1;
  }

  /**
   * Migrates the database to version `newest`. The migration can fail despite its earlier dry run, because of rows written since. It then
   * fails on every replica, and the previous version stays active.
   */
  switchTo(newest: number, at: At): void {
    if (newest <= this.#database.failedVersion) return;
    this.#startApplicationCode(at.index);
    try {
      this.#migrate(newest, at);
    } catch (error) {
      if (error instanceof StorageError) throw error;
      this.#database.abandonVersion(newest, at.index);
      this.warn(`${(error as Error).message}. Version ${this.inForce} stays active. ${RETRY_MIGRATION_ADVICE}`);
    }
  }

  #startApplicationCode(slot: number): void {
    this.#executedSlot = slot;
    this.#database.useFormat9(this.#isFormat9);
  }

  #migrate(newest: number, at: At): void {
    for (const { migrate, version } of this.#pendingMigrations(newest)) {
      this.#sqlEnvironment = contextOf(at, version);
      try {
        this.#database.migrate(migrate, version, at.index);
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
  tryNewest(): void {
    const { version } = this.rules.at(-1) as DatabaseDefinition;
    const db = this.#database;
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
    if (new Set(steps.map(disablesForeignKeys)).size <= 1) return this.#database.dryRunMigrations(steps);
    if (this.#database.bytes > MAX_TRIAL_COPY_BYTES)
      throw new Error(
        `some of the versions up to ${version} turn foreign keys off, and the database is too large to try them at once. Deploy these versions one at a time`,
      );
    const copy = new SqliteMachine(this.rules, new MemoryDatabaseStore(), () => {});
    try {
      copy.restore(this.snapshot());
      copy.#migrate(version, { index: this.#database.progress.next, time: Date.now() });
    } finally {
      copy.#close();
    }
  }

  needs(command: Command): number {
    if (!isNamed(command)) return 1;
    const [name] = command;
    return this.rules.find(({ write }) => Object.hasOwn(write, name))?.version ?? 1;
  }

  #pendingMigrations(to: number): readonly DatabaseDefinition[] {
    return this.rules.filter(({ version }) => version > this.inForce && version <= to);
  }

  validate(command: Command): void {
    if (!isNamed(command)) {
      if (typeof command?.writer !== 'string') throw new TypeError('submit statements through node.of(database), not through its group');
      return;
    }
    const [name] = command;
    const { write } = this.rules.at(-1) as DatabaseDefinition;
    if (!Object.hasOwn(write, name))
      throw new TypeError(`there is no write ${JSON.stringify(name)}; there are ${Object.keys(write).join(', ')}`);
  }

  apply(command: Command, at: At): EncodedReply {
    const db = this.#database;
    if (db.failure !== undefined) throw db.failure;
    if (isNamed(command) || db.progress.next === 0) this.#verificationEnd = at.index + 1;
    if (at.index < db.progress.found) {
      const storedResult = db.progress.replayedResult(at.index);
      if (storedResult !== undefined) return new EncodedReply(storedResult);
      throw new StorageError('STATE_LOST', `the database is at slot ${db.progress.next}, and has no stored results for slot ${at.index}`);
    }
    if (db.foreignKeysOff && at.index !== this.#slot) this.#commitNow();
    this.#slot = at.index;
    if (this.#isFormat9 || provesFormat8(command) || !isNamed(command)) db.useFormat8();
    const result = isNamed(command) ? this.#applyCall(db, command, at) : this.#applyEntry(db, command, at);
    this.#turnMonitor?.onApplied(db.turn, at.time);
    this.#commitTimer ??= this.#scheduleCommit();
    if (this.#localReplica !== undefined) this.#localReplica.time = at.time;
    this.#localReplica?.onChange();
    return new EncodedReply(result);
  }

  #applyEntry(db: Database, entry: Entry, at: At): Uint8Array {
    try {
      return applyEntry(db, entry, at, this.warn);
    } catch (error) {
      this.repair.replayFailed(error);
      throw error;
    }
  }

  #applyCall(db: Database, call: NamedCall, at: At): Uint8Array {
    if (this.rules === NO_FUNCTIONS) {
      db.discard();
      throw new Error(`the log holds a call of the named write ${JSON.stringify(call[0])}. Pass its database to sqliteDatabase({ from })`);
    }
    const context = contextOf(at, db.progress.countIn(at.index));
    this.#sqlEnvironment = context;
    // Commit in a microtask, before the caller continues. If the write function's code is changed after a crash, the restarted node must
    // find this call's result in the file instead of executing the call differently.
    if (this.onDisk !== undefined && !this.#isCommitQueued) {
      this.#isCommitQueued = true;
      queueMicrotask(this.#tryCommit);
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
    const { code, message } = (error ?? {}) as { readonly code?: unknown; readonly message?: unknown };
    if (typeof code === 'string' && code.startsWith('SQLITE_')) return { refused: String(message), code };
    if (!BUILT_IN_ERROR_TYPES.some((kind) => error instanceof kind))
      return { refused: String(message ?? error), code: typeof code === 'string' ? code : 'THREW' };
    this.warn(`write.${name} threw ${(error as Error).stack ?? String(error)}`);
    return { refused: `write.${name} threw a ${(error as Error).name}; the log of each node has more`, code: 'THREW' };
  }

  get engine(): string {
    return `SQLite ${sqliteVersion()}`;
  }

  digest(): string {
    return this.repair.isSetAside ? '' : (this.#db?.digest ?? '');
  }

  writeTurn(): WriteTurnStatus | undefined {
    return this.#turnMonitor?.status;
  }

  #commitNow(): void {
    this.#commitTimer?.unsubscribe();
    this.#commitTimer = undefined;
    this.#isCommitQueued = false;
    this.#db?.commit();
  }

  #scheduleCommit(): Subscription {
    return (this.#localReplica?.services.scheduler ?? asyncScheduler).schedule(() => {
      if (!this.#isClosed && this.#db?.postponeCommit() === true) this.#commitTimer = this.#scheduleCommit();
      else this.#tryCommit();
    }, COMMIT_INTERVAL_MS);
  }

  readonly #tryCommit = (): void => {
    if (this.#isClosed) return;
    try {
      this.#commitNow();
    } catch {
      // Ignore a failed background commit here. The next call to the database rethrows the error, so the node shuts down in an orderly way.
    }
  };

  query(query: NamedCall | typeof BARRIER): unknown {
    if (query === BARRIER) return this.#localReplica?.id ?? null;
    const [name, argument] = query;
    const { read, version } = this.#activeDefinition;
    const run = Object.hasOwn(read, name) ? read[name] : undefined;
    if (run === undefined) throw new Error(`version ${version} has no read ${JSON.stringify(name)}`);
    this.#sqlEnvironment = localEnvironment();
    return this.#database.read((db) => this.#runUserFunction(`read.${name}`, () => run(db, argument as never)));
  }

  snapshot(): Iterable<Uint8Array> {
    this.#commitNow();
    return this.databaseStore.pagesOf(this.#database);
  }

  restore(chunks: Iterable<Uint8Array>): void {
    const state = this.restoring();
    for (const chunk of chunks) state.add(chunk);
    state.finish();
  }

  restoring(): Restoring {
    const receiver = this.databaseStore.receiveSnapshot();
    return {
      add: (chunk) => receiver.add(chunk),
      finish: () => {
        // Commit the old database before a snapshot replaces it. If it is known to be wrong, ignore errors: it may be too damaged to
        // commit.
        if (this.repair.isSetAside) this.#tryCommit();
        else this.#commitNow();
        const before = this.#db;
        const db = receiver.open(this.rules[0].migrate, () => this.#sqlEnvironment);
        try {
          if (this.rules !== NO_FUNCTIONS) checkKnown(this, 'the database', db.version);
          this.#sqlEnvironment = localEnvironment();
          if (before === undefined) this.samples?.check(db);
        } catch (error) {
          db.close();
          throw error;
        }
        if (db.hasSchemaMismatch && this.rules !== NO_FUNCTIONS) this.warn(SCHEMA_MISMATCH_WARNING);
        this.repair.reset();
        this.#executedSlot = -1;
        this.#db = db;
        before?.close();
        this.#localReplica?.onChange();
      },
    };
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#tryCommit();
    this.#isClosed = true;
    this.repair.reset();
    this.#db?.close();
  }
}
