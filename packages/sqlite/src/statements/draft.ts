import type { Database } from '../database.js';
import { sqliteError } from '../result-codes.js';
import { hasDeferredKey } from '../shared-transaction.js';
import type { LoggedStatement, LoggedTransaction } from './entry.js';
import { Executor, type Request } from './executor.js';
import { type Plan, planOf } from './plan.js';
import { statementEnvironment } from './transaction-environment.js';
import { emptyResult, type RawResult } from './values.js';

/** Upper bounds in bytes of the encoding overhead per statement and per transaction. */
const STATEMENT_OVERHEAD_BYTES = 16;
const TRANSACTION_OVERHEAD_BYTES = 48;

/** Creates the error for a transaction that lost a conflict with another write. */
export const writeConflictError = (): Error =>
  sqliteError(
    'BUSY',
    'another write came first, and nothing of this transaction was stored. Run it again. If one of its statements takes a second or more, give it a longer timeout',
  );

/** A locally completed transaction that has statements to log. */
export interface FinishedTransaction {
  readonly logged: LoggedTransaction;
  readonly bytes: number;
}

interface OpenTransaction {
  readonly time: number;
  readonly seed: Uint8Array;
  readonly statements: LoggedStatement<string>[];
  readonly savepoints: { readonly name: string; readonly statements: number }[];
  texts: Set<string> | undefined;
  bytes: number;
  /** True if the transaction starts at a savepoint. Otherwise, undoing it rolls the whole draft back. */
  hasSavepoint: boolean;
  /** `defersAll` is true while `PRAGMA defer_foreign_keys` is on, and `hasDeferredAll` if it was ever on in this transaction. */
  defersAll: boolean;
  hasDeferredAll: boolean;
  /** True if a statement ran while the schema had a deferred foreign key. */
  sawDeferredKey: boolean;
}

export interface DraftOptions {
  readonly areKeysOff: boolean;
  readonly skipsKeyCheck: boolean;
  /** Max size in bytes of one transaction. */
  readonly maxBytes: number;
  /** True if the database has named writes. They share a commit without checking deferred foreign keys. */
  readonly hasNamedWrites: boolean;
}

/**
 * Speculative transactions that ran on the local replica but are not in the log yet. The replica rolls their changes
 * back whenever it needs its connection, and the draft replays them before its next statement. They are committed only if they are still
 * in place when the log accepts their entry.
 */
export class Draft {
  #base: number;
  readonly #finishedTransaction: FinishedTransaction[] = [];
  #open: OpenTransaction | undefined;
  /** The entry in flight, and how many of the finished transactions it contains. */
  #sent: { readonly id: string; readonly count: number } | undefined;
  #isLost = false;
  /** True once a transaction was undone. Later ones then get savepoints, so that further failures repeat no work. */
  #usesSavepoints = false;

  constructor(
    private readonly database: () => Database,
    readonly options: DraftOptions,
  ) {
    this.#base = database().base;
  }

  /** The base (count of applied writes) that the unsent transactions ran on; undefined if another write came first. */
  get base(): number | undefined {
    const db = this.database();
    if (this.#sent !== undefined && db.base === this.#base + 1 && db.turn.lastWrite === this.#sent.id) {
      this.#finishedTransaction.splice(0, this.#sent.count);
      this.#sent = undefined;
      this.#base++;
    }
    this.#isLost ||= db.base !== this.#base;
    return this.#isLost ? undefined : this.#base;
  }

  sent(id: string, count: number): void {
    if (count > 0) this.#sent = { id, count };
  }

  /** Invalidates the draft, because its entry was rejected or the outcome is unknown. */
  lose(): void {
    this.#isLost = true;
  }

  begin(time: number, seed: Uint8Array): void {
    const { db } = this.#resume();
    // The savepoint also flushes virtual tables.
    const hasSavepoint = this.#usesSavepoints || !db.runner.isSchemaStateless;
    this.#open = {
      time,
      seed,
      statements: [],
      savepoints: [],
      texts: undefined,
      bytes: TRANSACTION_OVERHEAD_BYTES,
      hasSavepoint,
      defersAll: false,
      hasDeferredAll: false,
      sawDeferredKey: false,
    };
    if (hasSavepoint) db.runner.drafts.mark();
    db.runner.resetLastInsert();
  }

  execute(request: Request): RawResult {
    const open = this.#open as OpenTransaction;
    const plan = planOf(request.sql);
    const executor = this.#resume();
    if (plan.kind === 'read') return executor.run(request, 'read', { time: open.time, random: Math.random });
    if (plan.kind === 'write') return this.#write(executor, open, request);
    this.#control(executor, open, plan, request.sql);
    return emptyResult();
  }

  /** Ends the open transaction and returns it, or undefined if it wrote nothing. If this throws, the transaction is rolled back. */
  commit(): FinishedTransaction | undefined {
    const open = this.#open as OpenTransaction;
    try {
      const executor = this.#resume();
      const { statements, bytes } = open;
      if (statements.length > 0 && !this.options.skipsKeyCheck) this.#checkKeys(executor, open);
      executor.db.runner.deferKeys(false);
      if (open.hasSavepoint) executor.db.runner.drafts.release();
      this.#open = undefined;
      if (statements.length === 0) return undefined;
      const finished = { logged: loggedOf(open), bytes };
      this.#finishedTransaction.push(finished);
      return finished;
    } catch (error) {
      this.rollback();
      throw error;
    }
  }

  rollback(): void {
    const open = this.#open;
    if (open === undefined) return;
    this.#open = undefined;
    if (this.#undo(open)) this.database().runner.drafts.release();
  }

  /** Ends the draft, whose transactions are all in the entry `id`. Its changes stay in place if that can save the replica a replay. */
  seal(id: string): void {
    const finished = this.#finishedTransaction;
    // Only a replay clears SQLite's count of deferred violations, which could fail the shared commit.
    const canStay = finished.length > 0 && finished.every(({ logged: [, , defersKeys] }) => !defersKeys);
    if (!canStay || !this.database().runner.drafts.seal(this, id)) this.suspend();
  }

  /** Rolls back the draft's changes to free the connection. */
  suspend(): void {
    this.database().runner.drafts.close();
  }

  #checkKeys(executor: Executor, open: OpenTransaction): void {
    if (this.options.areKeysOff || open.hasDeferredAll) executor.checkKeys();
    else if (open.sawDeferredKey) for (const table of executor.deferredTables) executor.checkKeys(table);
  }

  #write(executor: Executor, open: OpenTransaction, request: Request): RawResult {
    const { sql, values } = request;
    const { maxBytes, hasNamedWrites } = this.options;
    // Most transactions have one statement, and need no set.
    if (open.statements[0] !== undefined) open.texts ??= new Set([open.statements[0][0]]);
    const bytes = open.bytes + values.length + STATEMENT_OVERHEAD_BYTES + (open.texts?.has(sql) ? 0 : Buffer.byteLength(sql) + 8);
    if (bytes > maxBytes)
      throw sqliteError(
        'TOOBIG',
        `the statements and values of this transaction need ${bytes} bytes, and the limit is ${maxBytes}. Split it, or raise settings.commandBytes`,
      );
    if (hasNamedWrites && hasDeferredKey(sql))
      throw sqliteError('MISUSE', `named writes cannot check deferred foreign keys. Remove "from" before you run: ${sql}`);
    try {
      open.sawDeferredKey ||= executor.deferredTables.length > 0;
      const result = executor.run(request, 'write', statementEnvironment(open.time, open.seed, open.statements.length));
      open.statements.push([sql, values]);
      open.texts?.add(sql);
      open.bytes = bytes;
      return result;
    } catch (error) {
      // A failed statement is not logged, so it must leave no trace: no rows from `OR FAIL`, and no `last_insert_rowid()`.
      this.#restart(executor, open);
      throw error;
    }
  }

  #control(executor: Executor, open: OpenTransaction, plan: Plan, sql: string): void {
    if (plan.kind === 'vacuum') throw sqliteError('MISUSE', 'VACUUM cannot run in a transaction or a batch; pass it to execute()');
    // SQLite would ignore this pragma, and the DROP TABLE that usually follows would delete the rows that reference that table.
    if (plan.kind === 'keys off' && !this.options.areKeysOff)
      throw sqliteError('MISUSE', `pass { foreignKeys: false } to transaction() or batch() to run: ${sql}`);
    if (plan.kind === 'defer keys') {
      open.defersAll = plan.isOn;
      open.hasDeferredAll ||= plan.isOn;
      executor.db.runner.deferKeys(plan.isOn);
    }
    if (!('name' in plan)) return;
    const { savepoints, statements } = open;
    if (plan.kind === 'savepoint') return void savepoints.push({ name: plan.name, statements: statements.length });
    const index = savepoints.findLastIndex(({ name }) => name === plan.name);
    const savepoint = savepoints[index];
    if (savepoint === undefined) throw sqliteError('ERROR', `no such savepoint: ${plan.name}`);
    savepoints.length = plan.kind === 'release' ? index : index + 1;
    if (plan.kind === 'release' || statements.length === savepoint.statements) return;
    statements.length = savepoint.statements;
    this.#restart(executor, open);
  }

  /** Undoes the open transaction. Returns true if the draft is still in place, and false if `#resume` must replay it. */
  #undo(open: OpenTransaction): boolean {
    const { drafts } = this.database().runner;
    this.#usesSavepoints = true;
    if (open.hasSavepoint) return drafts.undo(this);
    if (drafts.isOpenFor(this)) drafts.close();
    return false;
  }

  /** Rolls the open transaction back, and replays its statements now or before the next one. */
  #restart(executor: Executor, open: OpenTransaction): void {
    if (this.#undo(open)) this.#orLose(() => this.#replayOpen(executor, open));
  }

  #replayOpen(executor: Executor, open: OpenTransaction): void {
    // A replay may skip this reset, but the next statement of the transaction may read the counters.
    executor.db.runner.resetLastInsert();
    executor.replay(loggedOf(open));
    executor.db.runner.deferKeys(open.defersAll);
  }

  /** Restores this draft's changes on the connection, replaying them if they were rolled back. */
  #resume(): Executor {
    if (this.base === undefined) throw writeConflictError();
    const executor = Executor.of(this.database());
    const { db } = executor;
    if (db.runner.drafts.isOpenFor(this)) return executor;
    db.openDraft(this, this.options.areKeysOff);
    this.#orLose(() => {
      for (const { logged } of this.#finishedTransaction) executor.replay(logged);
      if (this.#open === undefined) return;
      db.runner.drafts.mark();
      this.#open.hasSavepoint = true;
      this.#replayOpen(executor, this.#open);
    });
    return executor;
  }

  /**
   * Runs `replay`, and invalidates the draft if it throws. A replay that fails here would also fail on the replicas, so it must not reach
   * the log.
   */
  #orLose(replay: () => void): void {
    try {
      replay();
    } catch (error) {
      this.lose();
      this.suspend();
      throw error;
    }
  }
}

const loggedOf = ({ time, seed, hasDeferredAll, sawDeferredKey, statements }: OpenTransaction): LoggedTransaction => [
  time,
  seed,
  hasDeferredAll || sawDeferredKey,
  statements,
];
