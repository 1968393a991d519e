import type { Transaction } from './transaction.js';

/** A position in a `Map` or `Set`: an entry, or undefined at the end, and the iterator over the later entries. */
export interface Cursor {
  entry: readonly [key: unknown, value: unknown] | undefined;
  readonly rest: Iterator<[unknown, unknown], undefined>;
}

/**
 * A transaction's deletions from a container, and its later insertions. They are deferred until commit, because reinserting a deleted key
 * on rollback would change the key order. Rolling back the transaction discards the overlay, and rolling back a command reverts its changes.
 * Each undo record precedes its change, because any call may overflow the stack.
 */
export class Overlay {
  /** Keys that the transaction has deleted, but that stay in the underlying container until commit. */
  deleted: Set<unknown>;
  /** Inserted entries that are not in the underlying container yet. In iteration order, they follow its entries. */
  appended: Map<unknown, unknown>;
  /** How often iterators have skipped a key whose deletion is deferred. After too many skips, the deletions are applied early. */
  skipped = 0;
  /** All entries of the underlying container before this one are deleted. Undefined until an iterator needs it, and after a rollback. */
  head: Cursor | undefined;
  /** The rank of each appended key, by which a rollback restores their order. */
  readonly #ranks = new Map<unknown, number>();
  /** The key that got each rank. */
  readonly #rankedKeys: unknown[] = [];
  /** The owner's savepoints after which the container was last saved, and an appended key was last removed. */
  #savedAt = -1;
  #removedAt = -1;

  constructor(
    readonly owner: Transaction,
    outer: Overlay | undefined,
  ) {
    this.deleted = new Set(outer?.deleted);
    this.appended = new Map(outer?.appended);
  }

  /** True if the undo log has a full copy of the container since the last savepoint. Deletions then need not be deferred. */
  get isSaved(): boolean {
    return this.#savedAt === this.owner.savepoints;
  }

  append(key: unknown, value: unknown): void {
    const { appended, owner } = this;
    if (appended.has(key)) {
      const old = appended.get(key);
      owner.onCommandRollback(() => appended.set(key, old));
    } else {
      this.#ranks.set(key, this.#rankedKeys.push(key) - 1);
      owner.onCommandRollback(() => appended.delete(key));
    }
    appended.set(key, value);
  }

  /** Returns false if the key is not among the appended entries. */
  removeAppended(key: unknown): boolean {
    const { appended, owner } = this;
    const [value, rank] = [appended.get(key), this.#ranks.get(key) as number];
    if (!appended.has(key)) return false;
    if (this.#removedAt !== owner.savepoints) owner.onCommandRollback(() => this.#sort(appended));
    this.#removedAt = owner.savepoints;
    owner.onCommandRollback(() => {
      appended.set(key, value);
      this.#ranks.set(key, rank);
    });
    return appended.delete(key);
  }

  /** Returns the appended keys from the earliest of `keys` on. */
  appendedFrom(keys: readonly unknown[]): unknown[] {
    const rankOf = (key: unknown): number => (this.appended.has(key) ? (this.#ranks.get(key) as number) : Number.POSITIVE_INFINITY);
    const first = keys.reduce((min: number, key) => Math.min(min, rankOf(key)), Number.POSITIVE_INFINITY);
    return this.#rankedKeys.slice(first).filter((key, i) => rankOf(key) === first + i);
  }

  #sort(appended: Map<unknown, unknown>): void {
    const entries = [...appended].sort(([a], [b]) => (this.#ranks.get(a) as number) - (this.#ranks.get(b) as number));
    appended.clear();
    for (const [key, value] of entries) appended.set(key, value);
  }

  /** Replaces the appended keys, and keeps their order. */
  replaceKeys(replace: (key: unknown) => unknown): void {
    const before = this.appended;
    const after = new Map<unknown, unknown>();
    for (const [key, value] of before) {
      const newKey = replace(key);
      after.set(newKey, value);
      this.#ranks.set(newKey, this.#ranks.get(key) as number);
    }
    this.appended = after;
    this.owner.onCommandRollback(() => {
      this.appended = before;
    });
  }

  deferDeletion(key: unknown): void {
    const { deleted } = this;
    this.owner.onCommandRollback(() => {
      deleted.delete(key);
      this.head = undefined;
    });
    deleted.add(key);
  }

  /** Returns the deferred deletions, for a caller that has saved the container and applies them now. */
  takeDeleted(): ReadonlySet<unknown> {
    const { deleted } = this;
    this.owner.onCommandRollback(() => {
      this.deleted = deleted;
      this.head = undefined;
    });
    this.deleted = new Set();
    this.skipped = 0;
    this.#savedAt = this.owner.savepoints;
    return deleted;
  }
}
