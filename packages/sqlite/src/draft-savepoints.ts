import type { Connection, Statement } from './driver.js';

/** What the savepoints need of their database. */
interface Host {
  readonly schemaEpoch: number;
  deferKeys(isOn: boolean): void;
  /** Schema changes were rolled back. */
  schemaRolledBack(): void;
}

/** The savepoints around changes that are only tried: one for the draft, and one for its open transaction. */
export class DraftSavepoints {
  readonly #statements: Readonly<Record<'open' | 'undoAll' | 'releaseAll' | 'rollback' | 'mark' | 'undo' | 'release', Statement>>;
  #open: { readonly owner: object; readonly isNested: boolean; readonly areKeysOff: boolean; readonly schemaEpoch: number } | undefined;
  #markedEpoch = 0;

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

  isOpenFor(owner: object): boolean {
    return this.#open?.owner === owner && this.db.inTransaction;
  }

  /** With `areKeysOff`, no transaction may be open. */
  open(owner: object, areKeysOff: boolean): void {
    if (areKeysOff) this.db.pragma('foreign_keys = OFF');
    this.#open = { owner, isNested: this.db.inTransaction, areKeysOff, schemaEpoch: this.host.schemaEpoch };
    this.#statements.open.run();
  }

  /** A transaction of the draft begins. */
  mark(): void {
    this.#statements.mark.run();
    this.#markedEpoch = this.host.schemaEpoch;
  }

  release(): void {
    this.#statements.release.run();
  }

  /** Rolls back to the mark. False if that draft is not open. */
  undo(owner: object): boolean {
    if (!this.isOpenFor(owner)) return false;
    this.#statements.undo.run();
    this.host.deferKeys(false);
    if (this.host.schemaEpoch !== this.#markedEpoch) this.host.schemaRolledBack();
    this.#markedEpoch = this.host.schemaEpoch;
    return true;
  }

  /** Rolls back the whole draft, if there is one. */
  close(): void {
    const open = this.#open;
    if (open === undefined) return;
    if (this.db.inTransaction && open.isNested) {
      this.#statements.undoAll.run();
      this.#statements.releaseAll.run();
    } else if (this.db.inTransaction) this.#statements.rollback.run();
    this.#open = undefined;
    this.host.deferKeys(false);
    if (open.areKeysOff) this.db.pragma('foreign_keys = ON');
    if (this.host.schemaEpoch !== open.schemaEpoch) this.host.schemaRolledBack();
  }
}
