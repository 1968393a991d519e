import { type LogPosition, StorageError } from '@synod/core';
import { COMPLETE_CHECKSUM_FORMAT, checkKnown, contextOf } from '@synod/core/internal';
import type { DatabaseStore } from '../database-store.js';
import type { SqlEnvironment } from '../deterministic-functions.js';
import { encodeReply, type Reply } from '../encoded-reply.js';
import { isLocalFailure, sqliteError } from '../result-codes.js';
import { SqliteMachine } from '../sqlite-machine.js';
import type { SqlLogEntry } from '../statements/entry.js';
import type { NodeServices } from '../statements/local-replica.js';
import { callCodec, provesFormat8 } from './call-codec.js';
import type { DatabaseDefinition, Db, NamedCall } from './call-types.js';
import { INITIAL_SCHEMA_ENVIRONMENT } from './migration.js';
import { NamedWriteDatabase } from './named-write-database.js';

/** Built-in error types, whose messages differ between Node versions. */
const BUILT_IN_ERROR_TYPES = [TypeError, RangeError, ReferenceError, SyntaxError, URIError, EvalError];

export const UPGRADE_STEP =
  'Start the node with sqliteDatabase({ from: database }) instead, and run SQL statements through its client (docs/releases/upgrading.md)';

const FAILED_MIGRATION_ADVICE = 'Leave that "migrate" unchanged, and make the change with SQL statements';

const isIterator = (value: unknown): boolean => typeof (value as Partial<Iterator<unknown>> | null | undefined)?.next === 'function';

type Command = NamedCall | SqlLogEntry;

const isNamed = (command: Command): command is NamedCall => Array.isArray(command);

/** A machine whose log may also hold calls of the application's named write functions, and migrations. It accepts no new call. */
export class NamedWriteMachine extends SqliteMachine<NamedWriteDatabase, Command> {
  readonly legacyReplay = {
    setFormat: (format: number): void => {
      this.#isFormat9 = format >= COMPLETE_CHECKSUM_FORMAT;
    },
    slotDigest: (slot: number): number | undefined => (slot === this.#executedSlot ? this.database.checksum : undefined),
  };
  #sqlEnvironment: SqlEnvironment = INITIAL_SCHEMA_ENVIRONMENT;
  /** The last slot that ran a migration or named calls, rather than being answered from stored results. */
  #executedSlot = -1;
  #isFormat9 = false;

  /** `rules` lists the definitions of all the database's schema versions, oldest first. `warn` logs a warning for the operator. */
  constructor(
    private readonly rules: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
    store: DatabaseStore,
    warn: (message: string) => void,
    services?: NodeServices,
  ) {
    super((at) => new NamedWriteDatabase(at, rules[0].migrate, () => this.#sqlEnvironment), store, warn, services, callCodec());
  }

  get #activeDefinition(): DatabaseDefinition {
    const { version } = this.database;
    return this.rules.find((rules) => rules.version === version) ?? this.rules[0];
  }

  override get known(): readonly number[] {
    return this.rules.map(({ version }) => version);
  }

  /**
   * Migrates the database to version `newest`. A migration that fails does so on every replica, and the previous version stays active.
   */
  override switchTo(newest: number, at: LogPosition): void {
    if (newest <= this.database.failedVersion) return;
    this.#startApplicationCode(at.index);
    try {
      this.#migrate(newest, at);
    } catch (error) {
      if (error instanceof StorageError) throw error;
      this.database.abandonVersion(newest, at.index);
      this.warn(`${(error as Error).message}. Version ${this.inForce} stays active. ${FAILED_MIGRATION_ADVICE}`);
    }
  }

  #startApplicationCode(slot: number): void {
    this.#executedSlot = slot;
    this.database.useFormat9(this.#isFormat9);
  }

  #migrate(newest: number, at: LogPosition): void {
    for (const { migrate, version } of this.rules.filter(({ version }) => version > this.inForce && version <= newest)) {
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

  override tryNewest(): void {
    const { version } = this.rules.at(-1) as DatabaseDefinition;
    if (version <= this.database.failedVersion) throw new Error(`the switch to version ${version} has failed. ${FAILED_MIGRATION_ADVICE}`);
  }

  override needs(command: Command): number {
    if (!isNamed(command)) return 1;
    const [name] = command;
    return this.rules.find(({ write }) => Object.hasOwn(write, name))?.version ?? 1;
  }

  override validate(command: Command): void {
    if (isNamed(command)) throw new TypeError(`the named write ${JSON.stringify(command[0])} is no longer accepted. ${UPGRADE_STEP}`);
    super.validate(command);
  }

  protected override execute(db: NamedWriteDatabase, call: Command, at: LogPosition): Uint8Array {
    if (!isNamed(call)) return super.execute(db, call, at);
    if (this.#isFormat9 || provesFormat8(call)) db.useFormat8();
    const context = contextOf(at, db.progress.executedCallsIn(at.index));
    this.#sqlEnvironment = context;
    // Count the call as a write, so that SQL transactions that any node ran on the earlier state fail the optimistic concurrency check.
    if (db.turn.entries > 0) db.turn = { ...db.turn, writes: db.turn.writes + 1, lastWrite: '' };
    this.#startApplicationCode(at.index);
    return db.call(
      at.index,
      (tables) => {
        if (db.foreignKeysOff) throw sqliteError('BUSY', 'a migration was being applied; call again');
        return encodeReply({ value: this.#run(tables, call, context) });
      },
      (error) => encodeReply(this.#refusal(call, error)),
    );
  }

  #run(db: Db, [name, argument]: NamedCall, context: ReturnType<typeof contextOf>): unknown {
    const { write, version } = this.#activeDefinition;
    const run = Object.hasOwn(write, name) ? write[name] : undefined;
    if (run === undefined) throw new Error(`version ${version} has no write ${JSON.stringify(name)}`);
    const value = run(db, argument as never, context);
    if (isIterator(value)) throw new Error(`write.${name} returned an iterator, which ends with the call: return what all() does`);
    if (!(value instanceof Promise)) return value;
    value.catch(() => {});
    throw new Error(`write.${name} returned a Promise, and a transaction cannot wait: do what must be awaited before the call`);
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

  protected override checkRestored(db: NamedWriteDatabase): void {
    checkKnown(this, 'the database', db.version);
    this.#executedSlot = -1;
  }
}
