import type { Database } from '../database.js';
import { hasDeferredKey } from '../forbidden-sql.js';
import { sqliteError } from '../result-codes.js';
import { type Plan, planOf } from './classify-statement.js';
import type { LoggedStatement, LoggedTransaction } from './entry.js';
import { Executor, type Request } from './executor.js';
import { statementEnvironment } from './transaction-environment.js';
import { emptyResult, type RawResult } from './values.js';

/** Upper bounds in bytes of the encoding overhead per statement and per transaction. */
const STATEMENT_OVERHEAD_BYTES = 16;
const TRANSACTION_OVERHEAD_BYTES = 48;

/** Creates the error for a transaction that lost a conflict with another write. */
export const writeConflictError = (): Error =>
  sqliteError(
    'BUSY',
    'another write committed first, and nothing of this transaction was stored. Run it again. If one of its statements takes a second or more, give it a longer timeout',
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
  /**
   * True if the transaction starts at a savepoint. Without one, undoing it also rolls back the earlier tentative transactions, which must
   * then be replayed.
   */
  hasSavepoint: boolean;
  /** True while `PRAGMA defer_foreign_keys` is on. */
  defersAll: boolean;
  /** True if `PRAGMA defer_foreign_keys` was ever on in this transaction, so that all foreign keys are checked when it ends. */
  hasDeferredAll: boolean;
  /** True if a statement of this transaction ran while the schema had an `INITIALLY DEFERRED` foreign key. */
  sawDeferredKey: boolean;
}

export interface DraftOptions {
  readonly areKeysOff: boolean;
  readonly skipsKeyCheck: boolean;
  /** Max size in bytes of one transaction. */
  readonly maxBytes: number;
  /**
   * True if the database also has named write functions. Their calls share one commit and do not check deferred foreign keys, so statements
   * may not create such keys.
   */
  readonly hasNamedWrites: boolean;
}

/**
 * Speculative transactions that ran on the local replica but are not in the log yet. The replica rolls their changes
 * back whenever it needs its connection, and the draft replays them before its next statement. They are committed only if they are still
 * in place when the log accepts their entry.
 */
export class Draft {
  #base: number;
  readonly #finishedTransactions: FinishedTransaction[] = [];
  #open: OpenTransaction | undefined;
  /** The submitted log entry that awaits its result: its id, and how many of the locally finished transactions it contains. */
  #inFlight: { readonly id: string; readonly count: number } | undefined;
  #isInvalid = false;
  /**
   * True if each new transaction starts with a savepoint. Set after the first rollback, so that later rollbacks need not replay the earlier
   * transactions.
   */
  #usesSavepoints = false;

  constructor(
    private readonly database: () => Database,
    readonly options: DraftOptions,
  ) {
    this.#base = database().base;
  }

  /**
   * The value of `Database.base` (a count of applied writes) on which the unsent transactions ran. Undefined if another write came first,
   * so that they cannot commit.
   */
  get base(): number | undefined {
    const db = this.database();
    if (this.#inFlight !== undefined && db.base === this.#base + 1 && db.turn.lastWrite === this.#inFlight.id) {
      this.#finishedTransactions.splice(0, this.#inFlight.count);
      this.#inFlight = undefined;
      this.#base++;
    }
    this.#isInvalid ||= db.base !== this.#base;
    return this.#isInvalid ? undefined : this.#base;
  }

  markSent(id: string, count: number): void {
    if (count > 0) this.#inFlight = { id, count };
  }

  /** Marks these speculative transactions as unable to commit, because their log entry was rejected or its outcome is unknown. */
  invalidate(): void {
    this.#isInvalid = true;
  }

  begin(time: number, seed: Uint8Array): void {
    const { db } = this.#resume();
    // Start with a savepoint after an earlier rollback, or if the schema depends on connection state, because a savepoint flushes the write
    // buffers of virtual tables.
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

  /** Commits the open transaction locally, and returns it for logging, or undefined if it wrote nothing. On an error it is rolled back. */
  commit(): FinishedTransaction | undefined {
    const open = this.#open as OpenTransaction;
    try {
      const executor = this.#resume();
      const { statements, bytes } = open;
      if (statements.length > 0 && !this.options.skipsKeyCheck) this.#checkForeignKeys(executor, open);
      executor.db.runner.deferKeys(false);
      if (open.hasSavepoint) executor.db.runner.drafts.release();
      this.#open = undefined;
      if (statements.length === 0) return undefined;
      const finished = { logged: loggedOf(open), bytes };
      this.#finishedTransactions.push(finished);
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

  /**
   * Finishes this batch of speculative transactions, once all are in the log entry `id`. Where that is safe, their uncommitted changes are
   * kept, so that this replica need not replay the entry.
   */
  seal(id: string): void {
    const finished = this.#finishedTransactions;
    // Discard the changes if any transaction deferred its foreign key checks. Only replaying the entry clears SQLite's count of deferred
    // violations, which could otherwise fail the commit that several log entries share.
    const canKeepChanges = finished.length > 0 && finished.every(({ logged: [, , defersKeys] }) => !defersKeys);
    if (!canKeepChanges || !this.database().runner.drafts.seal(this, id)) this.suspend();
  }

  /** Rolls back the speculative transactions' changes to free the connection. They are replayed before the next statement. */
  suspend(): void {
    this.database().runner.drafts.close();
  }

  #checkForeignKeys(executor: Executor, open: OpenTransaction): void {
    if (this.options.areKeysOff || open.hasDeferredAll) executor.checkForeignKeys();
    else if (open.sawDeferredKey) for (const table of executor.deferredTables) executor.checkForeignKeys(table);
  }

  #write(executor: Executor, open: OpenTransaction, request: Request): RawResult {
    const { sql, values } = request;
    const { maxBytes, hasNamedWrites } = this.options;
    // Create the set of distinct SQL texts only at the second statement, since most transactions have just one.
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

  /** Undoes the open transaction. Returns false if the earlier speculative transactions were rolled back too, and must be replayed. */
  #undo(open: OpenTransaction): boolean {
    const { drafts } = this.database().runner;
    this.#usesSavepoints = true;
    if (open.hasSavepoint) return drafts.undo(this);
    if (drafts.isOpenFor(this)) drafts.close();
    return false;
  }

  /**
   * Undoes a failed statement or a `ROLLBACK TO`: rolls the open transaction back, and replays its remaining statements, either now or
   * before its next statement.
   */
  #restart(executor: Executor, open: OpenTransaction): void {
    if (this.#undo(open)) this.#replayOrInvalidate(() => this.#replayOpen(executor, open));
  }

  #replayOpen(executor: Executor, open: OpenTransaction): void {
    // Reset `last_insert_rowid()` and `changes()`, because the transaction's next statement may read them. `executor.replay` resets them
    // only if the replayed statements need it.
    executor.db.runner.resetLastInsert();
    executor.replay(loggedOf(open));
    executor.db.runner.deferKeys(open.defersAll);
  }

  /** Makes the connection hold these speculative transactions' changes again, replaying the transactions if they were rolled back. */
  #resume(): Executor {
    if (this.base === undefined) throw writeConflictError();
    const executor = Executor.of(this.database());
    const { db } = executor;
    if (db.runner.drafts.isOpenFor(this)) return executor;
    db.openDraft(this, this.options.areKeysOff);
    this.#replayOrInvalidate(() => {
      for (const { logged } of this.#finishedTransactions) executor.replay(logged);
      if (this.#open === undefined) return;
      db.runner.drafts.mark();
      this.#open.hasSavepoint = true;
      this.#replayOpen(executor, this.#open);
    });
    return executor;
  }

  /**
   * Runs `replay`. If it throws, marks these speculative transactions as unable to commit, because they would also fail on the other
   * replicas and so must not reach the log.
   */
  #replayOrInvalidate(replay: () => void): void {
    try {
      replay();
    } catch (error) {
      this.invalidate();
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
