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
} from '@synod/core';
import { checkKnown, contextOf } from '@synod/core/consensus';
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
} from './calls.js';
import { type ChangedWriteDetector, changedWriteError } from './changed-write-detector.js';
import { commandCodec, provesFormat8 } from './command-codec.js';
import type { Database } from './database.js';
import { DatabaseRepair } from './database-repair.js';
import type { DatabaseStore } from './database-store.js';
import { INITIAL_SCHEMA_ENVIRONMENT, localEnvironment, type SqlEnvironment } from './deterministic-functions.js';
import { sqliteVersion } from './driver.js';
import { MemoryDatabaseStore } from './memory-store.js';
import { disablesForeignKeys } from './migration.js';
import { isLocalFailure, sqliteError } from './result-codes.js';
import { SlowCallMonitor } from './slow-call-monitor.js';
import { applyEntry } from './statements/apply-entry.js';
import { BARRIER, type Entry } from './statements/entry.js';
import { LocalReplica, type NodeServices } from './statements/local-replica.js';
import { TurnMonitor } from './turn-monitor.js';

/** Built-in error types, whose messages differ between Node versions. */
const BUILT_IN_ERROR_TYPES = [TypeError, RangeError, ReferenceError, SyntaxError, URIError, EvalError];

const SCHEMA_MISMATCH_WARNING =
  'this program has another "schema" than the one by which the database was made, and the tables stay as they are. To change them, leave it as it was, and add a version with "migrate"';

const RETRY_MIGRATION_ADVICE =
  'Leave that "migrate" unchanged and repair the rows. Then deploy a further version, whose "migrate" may be empty: it runs both';

/**
 * Time in ms for which statement entries share one SQLite transaction, because a commit costs as much as several entries. Readers of the
 * file see the writes up to this much later.
 */
const COMMIT_INTERVAL_MS = 10;

/** Max size in bytes of a database that is copied into memory for a trial migration. */
const MAX_TRIAL_COPY_BYTES = 64 * 1024 * 1024;

const isIterator = (value: unknown): boolean => typeof (value as Partial<Iterator<unknown>> | null | undefined)?.next === 'function';

type Command = NamedCall | Entry;

const isNamed = (command: Command): command is NamedCall => Array.isArray(command);

/**
 * A SQLite database as a replicated state machine. A command is either an entry of statements or a call to a named write, which runs on
 * every node.
 */
export class SqliteMachine implements StateMachine<Command, EncodedReply | Reply, NamedCall | typeof BARRIER, unknown>, MachineVersions {
  readonly codecs = { command: commandCodec<Command>(), result: replyCodec };
  readonly resultsAreOwn = true;
  readonly versions = this;
  readonly onDisk: StateOnDisk | undefined;
  readonly waits = false;
  readonly repair: DatabaseRepair;
  /** The database, opened lazily. A node that only submits calls never opens one. */
  #db: Database | undefined;
  /** True once closed. The machine must not reopen, because a new database would replace the one on disk. */
  #isClosed = false;
  #sqlEnvironment: SqlEnvironment = INITIAL_SCHEMA_ENVIRONMENT;
  #commit: Subscription | undefined;
  #isCommitQueued = false;
  readonly #long: SlowCallMonitor;
  /** The database on which the trial migration to the newest version succeeded. */
  #triedOn: Database | undefined;
  readonly #local: LocalReplica | undefined;
  readonly #turnMonitor: TurnMonitor | undefined;
  /** The slot of the last command. */
  #slot = -1;

  /** `rules` lists all versions, oldest first. `tell` logs a warning for the operator. */
  constructor(
    private readonly rules: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
    private readonly databaseStore: DatabaseStore,
    private readonly tell: (message: string) => void,
    services?: NodeServices,
    private readonly changed?: ChangedWriteDetector,
  ) {
    this.#local = services && new LocalReplica(services, () => this.#trusted);
    this.#turnMonitor = services && new TurnMonitor(() => services.scheduler.now());
    this.repair = new DatabaseRepair(
      databaseStore,
      () => this.#db,
      () => this.#open,
      () => this.#local?.onChange(),
    );
    this.#long = new SlowCallMonitor(tell);
    const { onDisk } = databaseStore;
    if (onDisk === undefined) return;
    this.onDisk = {
      checkpoint: () => {
        this.#commitNow();
        return [onDisk.checkpoint(this.#open)];
      },
      sync: () => onDisk.sync(),
      saved: () => onDisk.saved(this.#open),
      isBusy: () => this.#db?.isLent === true,
      discard: () => this.#db?.discard(),
      bytes: () => this.#open.bytes,
      close: () => {
        onDisk.close();
        this.#close();
      },
    };
  }

  get #open(): Database {
    if (this.#isClosed) throw new StoppedError('STOPPED', 'the node has ended, and its database is closed');
    this.#db ??= this.databaseStore.begin(this.rules[0].migrate, () => this.#sqlEnvironment);
    return this.#db;
  }

  /** The database for this node's transactions, which must not compute their writes from wrong rows. */
  get #trusted(): Database {
    if (!this.repair.isSetAside) return this.#open;
    throw new RefusedError('UNAVAILABLE', 'this node is replacing its database with a copy from another node. Nothing was written; retry');
  }

  get #inForce(): DatabaseDefinition {
    const { version } = this.#open;
    return this.rules.find((rules) => rules.version === version) ?? this.rules[0];
  }

  get known(): readonly number[] {
    return this.rules === NO_FUNCTIONS ? [this.#db?.version ?? 1] : this.rules.map(({ version }) => version);
  }

  get inForce(): number {
    return (this.#isClosed ? this.#db?.version : this.#open.version) ?? 1;
  }

  /**
   * Migrates to version `newest`. Rows written after the trial run can make the migration fail. It then fails on every replica, and the
   * previous version stays active.
   */
  switchTo(newest: number, at: At): void {
    if (newest <= this.#open.failedVersion) return;
    try {
      this.#migrate(newest, at);
    } catch (error) {
      if (error instanceof StorageError) throw error;
      this.#open.abandonVersion(newest, at.index);
      this.tell(`${(error as Error).message}. Version ${this.inForce} stays active. ${RETRY_MIGRATION_ADVICE}`);
    }
  }

  #migrate(newest: number, at: At): void {
    for (const { migrate, version } of this.#steps(newest)) {
      this.#sqlEnvironment = contextOf(at, version);
      try {
        this.#open.migrate(migrate, version, at.index);
      } catch (cause) {
        const what = `cannot take its database from version ${this.inForce} to ${version}: ${(cause as Error).message}`;
        if (!isLocalFailure(cause)) throw new Error(`this node ${what}`, { cause });
        throw new StorageError('STATE_NOT_KEPT', `this node ${what}. Mend that, and start it again: nothing is lost`, { cause });
      }
    }
  }

  /**
   * Dry-runs the migration to the newest version. This blocks the node for as long as the real migration does, so a successful trial is not
   * repeated.
   */
  tryNewest(): void {
    const { version } = this.rules.at(-1) as DatabaseDefinition;
    const db = this.#open;
    if (version <= db.failedVersion) throw new Error(`the switch to version ${version} has failed. ${RETRY_MIGRATION_ADVICE}`);
    if (this.#triedOn === db) return;
    this.#try(version);
    // Do not cache a success on an empty database, which may be about to receive the log.
    if (db.progress.next > 0) this.#triedOn = db;
  }

  /**
   * Dry-runs the migrations up to `version`. Foreign keys cannot be turned off in the middle of a transaction, so if only some steps turn
   * them off, the trial needs several transactions and runs on a copy.
   */
  #try(version: number): void {
    const steps = this.#steps(version).map(({ migrate }) => migrate);
    this.#sqlEnvironment = localEnvironment();
    if (new Set(steps.map(disablesForeignKeys)).size <= 1) return this.#open.tryOut(steps);
    if (this.#open.bytes > MAX_TRIAL_COPY_BYTES)
      throw new Error(
        `some of the versions up to ${version} turn foreign keys off, and the database is too large to try them at once. Run the programs of these versions one after the other`,
      );
    const copy = new SqliteMachine(this.rules, new MemoryDatabaseStore(), () => {});
    try {
      copy.restore(this.snapshot());
      copy.#migrate(version, { index: this.#open.progress.next, time: Date.now() });
    } finally {
      copy.#close();
    }
  }

  needs(command: Command): number {
    if (!isNamed(command)) return 1;
    const [name] = command;
    return this.rules.find(({ write }) => Object.hasOwn(write, name))?.version ?? 1;
  }

  #steps(to: number): readonly DatabaseDefinition[] {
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
    const db = this.#open;
    if (db.trouble !== undefined) throw db.trouble;
    if (at.index < db.progress.found) {
      const told = db.progress.toldBefore(at.index);
      if (told !== undefined) return new EncodedReply(told);
      throw new StorageError('STATE_LOST', `the database is at slot ${db.progress.next}, and does not know what came of slot ${at.index}`);
    }
    if (db.hasKeysOff && at.index !== this.#slot) this.#commitNow();
    this.#slot = at.index;
    if (provesFormat8(command) || !isNamed(command)) db.useFormat8();
    const result = isNamed(command) ? this.#applyCall(db, command, at) : this.#applyEntry(db, command, at);
    this.#turnMonitor?.applied(db.turn, at.time);
    this.#commit ??= this.#scheduleCommit();
    if (this.#local !== undefined) this.#local.time = at.time;
    this.#local?.onChange();
    return new EncodedReply(result);
  }

  #applyEntry(db: Database, entry: Entry, at: At): Uint8Array {
    try {
      return applyEntry(db, entry, at);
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
    const isInDoubt = this.changed?.isInDoubt(db.version, call[0], at.time) === true;
    // Commit before the caller continues: after a crash, a modified program must find the call in the file instead of executing it
    // differently.
    if (this.onDisk !== undefined && !this.#isCommitQueued) {
      this.#isCommitQueued = true;
      queueMicrotask(this.#commitLater);
    }
    // A named write invalidates the drafts of all nodes.
    if (db.turn.entries > 0) db.turn = { ...db.turn, writes: db.turn.writes + 1, lastWrite: '' };
    return db.call(
      at.index,
      (tables) => {
        if (db.hasKeysOff) throw sqliteError('BUSY', 'a migration was being applied; call again');
        const run = (): Uint8Array => encodeReply({ value: this.#run(tables, call, context) });
        return this.changed?.samples.record(db.version, call, run) ?? run();
      },
      (error) => {
        if (isInDoubt) throw changedWriteError(call[0], error);
        return encodeReply(this.#refusal(call, error));
      },
    );
  }

  #run(db: Db, [name, argument]: NamedCall, context: ReturnType<typeof contextOf>): unknown {
    const { write, version } = this.#inForce;
    const run = Object.hasOwn(write, name) ? write[name] : undefined;
    if (run === undefined) throw new Error(`version ${version} has no write ${JSON.stringify(name)}`);
    return this.#result(`write.${name}`, () => run(db, argument as never, context));
  }

  /** Runs a user function and returns its result. Throws if the result is a promise or an iterator. */
  #result(name: string, run: () => unknown): unknown {
    const value = this.#long.watch(name, run);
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
    this.tell(`write.${name} threw ${(error as Error).stack ?? String(error)}`);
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
    this.#commit?.unsubscribe();
    this.#commit = undefined;
    this.#isCommitQueued = false;
    this.#db?.commit();
  }

  #scheduleCommit(): Subscription {
    return (this.#local?.services.scheduler ?? asyncScheduler).schedule(() => {
      if (!this.#isClosed && this.#db?.postponeCommit() === true) this.#commit = this.#scheduleCommit();
      else this.#commitLater();
    }, COMMIT_INTERVAL_MS);
  }

  readonly #commitLater = (): void => {
    if (this.#isClosed) return;
    try {
      this.#commitNow();
    } catch {
      // The next call rethrows the commit error, so the node shuts down in an orderly way.
    }
  };

  query(query: NamedCall | typeof BARRIER): unknown {
    if (query === BARRIER) return this.#local?.id ?? null;
    const [name, argument] = query;
    const { read, version } = this.#inForce;
    const run = Object.hasOwn(read, name) ? read[name] : undefined;
    if (run === undefined) throw new Error(`version ${version} has no read ${JSON.stringify(name)}`);
    this.#sqlEnvironment = localEnvironment();
    return this.#open.read((db) => this.#result(`read.${name}`, () => run(db, argument as never)));
  }

  snapshot(): Iterable<Uint8Array> {
    this.#commitNow();
    return this.databaseStore.pagesOf(this.#open);
  }

  restore(pieces: Iterable<Uint8Array>): void {
    const state = this.restoring();
    for (const piece of pieces) state.add(piece);
    state.finish();
  }

  restoring(): Restoring {
    const taken = this.databaseStore.take();
    return {
      add: (piece) => taken.add(piece),
      finish: () => {
        // A database that was set aside may be too damaged to commit.
        if (this.repair.isSetAside) this.#commitLater();
        else this.#commitNow();
        const before = this.#db;
        const db = taken.open(this.rules[0].migrate, () => this.#sqlEnvironment);
        try {
          if (this.rules !== NO_FUNCTIONS) checkKnown(this, 'the database', db.version);
          this.#sqlEnvironment = localEnvironment();
          if (before === undefined) this.changed?.samples.check(db);
        } catch (error) {
          db.close();
          throw error;
        }
        if (db.isOfAnotherSchema && this.rules !== NO_FUNCTIONS) this.tell(SCHEMA_MISMATCH_WARNING);
        this.repair.reset();
        this.#db = db;
        before?.close();
        this.#local?.onChange();
      },
    };
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#commitLater();
    this.#isClosed = true;
    this.repair.reset();
    this.#db?.close();
    if (this.#db?.trouble === undefined) this.changed?.closed();
  }
}
