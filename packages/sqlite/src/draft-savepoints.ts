import type { Connection, Statement } from './driver-types.js';
import { StatementCache } from './statement-cache.js';

/** The schema state and connection operations that `DraftSavepoints` needs from its owner to roll back speculative transactions. */
interface Host {
  readonly schemaEpoch: number;
  readonly isSchemaStateless: boolean;
  deferForeignKeys(isOn: boolean): void;
  prepareSchemaRollback(): void;
  schemaRolledBack(): void;
}

/** The uncommitted changes of a draft that the log has accepted. */
export interface AdoptedDraft {
  readonly checksums: readonly number[];
  readonly areKeysOff: boolean;
}

/**
 * Manages the SQLite transaction and the savepoints of a draft: transactions that have run on this node but are not in the log yet. A draft
 * has the SQLite transaction to itself, so rolling it back never loses a write from the log.
 */
export class DraftSavepoints {
  readonly #statements = new StatementCache<Statement>();
  #open: { readonly owner: object; readonly areKeysOff: boolean; readonly schemaEpoch: number } | undefined;
  /** The state at each savepoint, outermost first. */
  #marks: { readonly checksums: number; schemaEpoch: number }[] = [];
  /** The id of the submitted log entry that contains exactly the open draft's tentative changes, once `keepForEntry` has been called. */
  #sealedEntry: string | undefined;
  /** Ends the process to which the open draft has lent SQLite's write lock. */
  #reclaim: (() => void) | undefined;
  /** For each writing statement among the tentative changes, in order, the checksum of the rows that it wrote. */
  checksums: number[] = [];

  constructor(
    private readonly db: Connection,
    private readonly host: Host,
  ) {}

  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** False also if SQLite has rolled the draft back, as it may on a full disk. */
  isOpenFor(owner: object): boolean {
    return this.#open?.owner === owner && this.db.inTransaction;
  }

  /** Starts the transaction in which `owner` makes tentative changes. No other transaction may be open. */
  open(owner: object, areKeysOff: boolean): void {
    if (areKeysOff) this.db.pragma('foreign_keys = OFF');
    this.#open = { owner, areKeysOff, schemaEpoch: this.host.schemaEpoch };
    this.checksums = [];
    this.#marks = [];
    this.#run('BEGIN IMMEDIATE');
  }

  /**
   * Records that the log entry with this id contains exactly the uncommitted speculative changes, so that `takeChangesOf` can keep them
   * instead of replaying the entry. No changes may follow. Returns false if a replay could give a different result.
   */
  keepForEntry(owner: object, entry: string): boolean {
    if (!this.isOpenFor(owner) || !this.host.isSchemaStateless) return false;
    this.#sealedEntry = entry;
    return true;
  }

  /**
   * Keeps the uncommitted speculative changes instead of replaying this log entry, if `keepForEntry` tied them to it. They ran on the state
   * to which the entry applies, because any other write would have rolled them back.
   */
  takeChangesOf(entry: string): AdoptedDraft | undefined {
    if (this.#open === undefined || this.#sealedEntry !== entry || !this.db.inTransaction) return undefined;
    const { areKeysOff } = this.#open;
    this.#open = this.#sealedEntry = undefined;
    return { checksums: this.checksums, areKeysOff };
  }

  /** Sets a savepoint, and returns its depth. */
  setSavepoint(): number {
    const depth = this.#marks.length;
    this.#run(`SAVEPOINT s${depth}`);
    this.#marks.push({ checksums: this.checksums.length, schemaEpoch: this.host.schemaEpoch });
    return depth;
  }

  /** Releases a savepoint and all deeper ones. */
  release(depth: number): void {
    this.#run(`RELEASE s${depth}`);
    this.#marks.length = depth;
  }

  /** Rolls back to a savepoint, which stays set. */
  rollBackTo(depth: number): void {
    const mark = this.#marks[depth] as { readonly checksums: number; schemaEpoch: number };
    const hasSchemaChanged = this.host.schemaEpoch !== mark.schemaEpoch;
    if (hasSchemaChanged) this.host.prepareSchemaRollback();
    this.#run(`ROLLBACK TO s${depth}`);
    this.#marks.length = depth + 1;
    this.checksums.length = mark.checksums;
    if (hasSchemaChanged) this.host.schemaRolledBack();
    mark.schemaEpoch = this.host.schemaEpoch;
  }

  /**
   * Rolls the draft back, so that another process can take SQLite's write lock. The draft still counts as open, which postpones commits.
   * `close` calls `reclaim`, which must end that process.
   */
  lendWriteLock(reclaim: () => void): void {
    this.close();
    this.#open = { owner: reclaim, areKeysOff: false, schemaEpoch: this.host.schemaEpoch };
    this.#reclaim = reclaim;
  }

  /** Rolls back all tentative changes (the draft), if there are any. */
  close(): void {
    const open = this.#open;
    if (open === undefined) return;
    this.#reclaim?.();
    this.#sealedEntry = this.#reclaim = undefined;
    if (this.db.inTransaction) this.#run('ROLLBACK');
    this.#open = undefined;
    this.host.deferForeignKeys(false);
    if (open.areKeysOff) this.db.pragma('foreign_keys = ON');
    if (this.host.schemaEpoch !== open.schemaEpoch) this.host.schemaRolledBack();
  }

  #run(sql: string): void {
    this.#statements.get(sql, () => this.db.prepare(sql)).run();
  }
}
