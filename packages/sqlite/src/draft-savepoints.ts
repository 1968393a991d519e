import type { Connection, Statement } from './driver-types.js';

/** The part of the database's interface that `DraftSavepoints` needs. */
interface Host {
  readonly schemaEpoch: number;
  readonly isSchemaStateless: boolean;
  deferKeys(isOn: boolean): void;
  prepareSchemaRollback(): void;
  /** Called after schema changes were rolled back. */
  schemaRolledBack(): void;
}

/** The savepoints around tentative changes: one for the draft, and optionally one for the draft's open transaction. */
export class DraftSavepoints {
  readonly #statements: Readonly<Record<'open' | 'undoAll' | 'releaseAll' | 'rollback' | 'mark' | 'undo' | 'release', Statement>>;
  #open: { readonly owner: object; readonly isNested: boolean; readonly areKeysOff: boolean; readonly schemaEpoch: number } | undefined;
  #markedEpoch = 0;
  #markedChecksums = 0;
  /** The id of the entry in flight that has exactly the changes of the open draft. */
  #entry: string | undefined;
  /** The row checksum of each writing statement of the open draft, in order. */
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

  /** True if the open draft waits for its entry. */
  get isSealed(): boolean {
    return this.#entry !== undefined;
  }

  isOpenFor(owner: object): boolean {
    return this.#open?.owner === owner && this.db.inTransaction;
  }

  /** Opens a draft. With `areKeysOff`, no transaction may be open. */
  open(owner: object, areKeysOff: boolean): void {
    if (areKeysOff) this.db.pragma('foreign_keys = OFF');
    this.#open = { owner, isNested: this.db.inTransaction, areKeysOff, schemaEpoch: this.host.schemaEpoch };
    this.checksums = [];
    this.#statements.open.run();
  }

  /**
   * Declares that this entry has exactly the changes of the draft, which then accepts no further ones. Returns false if a replay of the
   * entry could differ from the draft.
   */
  seal(owner: object, entry: string): boolean {
    const open = this.#open;
    if (open === undefined || !this.isOpenFor(owner) || open.areKeysOff) return false;
    if (open.schemaEpoch !== this.host.schemaEpoch || !this.host.isSchemaStateless) return false;
    this.#entry = entry;
    return true;
  }

  /**
   * If the draft is sealed for this entry, leaves its changes in the open transaction and returns their checksums. Every other use of the
   * connection closes the draft, so it ran on the state to which the entry applies.
   */
  adopt(entry: string): readonly number[] | undefined {
    if (this.#entry !== entry || !this.db.inTransaction) return undefined;
    // Releasing the savepoint that started the transaction would commit.
    if (this.#open?.isNested === true) this.#statements.releaseAll.run();
    this.#open = this.#entry = undefined;
    return this.checksums;
  }

  /** Sets the savepoint at which a transaction of the draft starts. */
  mark(): void {
    this.#statements.mark.run();
    this.#markedChecksums = this.checksums.length;
    this.#markedEpoch = this.host.schemaEpoch;
  }

  release(): void {
    this.#statements.release.run();
  }

  /** Rolls back to the savepoint set by `mark`. Returns false if the draft of `owner` is not open. */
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

  /** Rolls back the whole draft, if there is one. */
  close(): void {
    const open = this.#open;
    if (open === undefined) return;
    this.#entry = undefined;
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
