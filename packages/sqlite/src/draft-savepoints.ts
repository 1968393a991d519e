import type { Connection, Statement } from './driver-types.js';

/** The schema state and connection operations that `DraftSavepoints` needs from its owner to roll back speculative transactions. */
interface Host {
  readonly schemaEpoch: number;
  readonly isSchemaStateless: boolean;
  deferKeys(isOn: boolean): void;
  prepareSchemaRollback(): void;
  /** Notifies the connection's owner that schema changes were rolled back. */
  schemaRolledBack(): void;
}

/**
 * Manages the SQLite savepoints of a draft: transactions that have run on this node but are not in the log yet. One savepoint covers the
 * whole draft, and an optional second one its open transaction.
 */
export class DraftSavepoints {
  readonly #statements: Readonly<Record<'open' | 'undoAll' | 'releaseAll' | 'rollback' | 'mark' | 'undo' | 'release', Statement>>;
  #open: { readonly owner: object; readonly isNested: boolean; readonly areKeysOff: boolean; readonly schemaEpoch: number } | undefined;
  #markedEpoch = 0;
  #markedChecksums = 0;
  /** The id of the submitted log entry that contains exactly the open draft's tentative changes, once `seal` has been called. */
  #sealedEntry: string | undefined;
  /** For each writing statement among the tentative changes, in order, the checksum of the rows that it wrote. */
  checksums: number[] = [];

  constructor(
    private readonly db: Connection,
    private readonly host: Host,
  ) {
    this.#statements = {
      open: db.prepare('SAVEPOINT draft'),
      undoAll: db.prepare('ROLLBACK TO draft'),
      releaseAll: db.prepare('RELEASE draft'),
      rollback: db.prepare('ROLLBACK'),
      mark: db.prepare('SAVEPOINT draft_transaction'),
      undo: db.prepare('ROLLBACK TO draft_transaction'),
      release: db.prepare('RELEASE draft_transaction'),
    };
  }

  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** True if the tentative changes were submitted as a log entry, and are being kept until that entry is applied. */
  get isSealed(): boolean {
    return this.#sealedEntry !== undefined;
  }

  isOpenFor(owner: object): boolean {
    return this.#open?.owner === owner && this.db.inTransaction;
  }

  /**
   * Opens a draft: sets the savepoint under which `owner` makes tentative changes. `areKeysOff` turns foreign keys off, which requires that
   * no transaction is open.
   */
  open(owner: object, areKeysOff: boolean): void {
    if (areKeysOff) this.db.pragma('foreign_keys = OFF');
    this.#open = { owner, isNested: this.db.inTransaction, areKeysOff, schemaEpoch: this.host.schemaEpoch };
    this.checksums = [];
    this.#statements.open.run();
  }

  /**
   * Records that the log entry with this id contains exactly the uncommitted speculative changes, so that `adopt` can keep them instead of
   * replaying the entry. No changes may follow. Returns false if a replay could give a different result.
   */
  seal(owner: object, entry: string): boolean {
    const open = this.#open;
    if (open === undefined || !this.isOpenFor(owner) || open.areKeysOff) return false;
    if (open.schemaEpoch !== this.host.schemaEpoch || !this.host.isSchemaStateless) return false;
    this.#sealedEntry = entry;
    return true;
  }

  /**
   * Keeps the uncommitted speculative changes instead of replaying this log entry, if `seal` tied them to it, and returns their checksums.
   * They ran on the state to which the entry applies, because any other use of the connection would have rolled them back.
   */
  adopt(entry: string): readonly number[] | undefined {
    if (this.#sealedEntry !== entry || !this.db.inTransaction) return undefined;
    // Release the savepoint only if it is nested in a transaction. Releasing one that started the transaction would commit.
    if (this.#open?.isNested === true) this.#statements.releaseAll.run();
    this.#open = this.#sealedEntry = undefined;
    return this.checksums;
  }

  /** Sets a savepoint at the start of one tentative transaction, so that `undo` can roll back only that one. */
  mark(): void {
    this.#statements.mark.run();
    this.#markedChecksums = this.checksums.length;
    this.#markedEpoch = this.host.schemaEpoch;
  }

  release(): void {
    this.#statements.release.run();
  }

  /** Rolls back the current tentative transaction to its savepoint. Returns false if `owner` has no tentative changes (draft) open. */
  undo(owner: object): boolean {
    if (!this.isOpenFor(owner)) return false;
    if (this.host.schemaEpoch !== this.#markedEpoch) this.host.prepareSchemaRollback();
    this.#statements.undo.run();
    this.checksums.length = this.#markedChecksums;
    this.host.deferKeys(false);
    if (this.host.schemaEpoch !== this.#markedEpoch) this.host.schemaRolledBack();
    this.#markedEpoch = this.host.schemaEpoch;
    return true;
  }

  /** Rolls back all tentative changes (the draft), if there are any. */
  close(): void {
    const open = this.#open;
    if (open === undefined) return;
    this.#sealedEntry = undefined;
    if (this.db.inTransaction && open.isNested) {
      if (this.host.schemaEpoch !== open.schemaEpoch) this.host.prepareSchemaRollback();
      this.#statements.undoAll.run();
      this.#statements.releaseAll.run();
    } else if (this.db.inTransaction) this.#statements.rollback.run();
    this.#open = undefined;
    this.host.deferKeys(false);
    if (open.areKeysOff) this.db.pragma('foreign_keys = ON');
    if (this.host.schemaEpoch !== open.schemaEpoch) this.host.schemaRolledBack();
  }
}
