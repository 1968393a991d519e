import { Adopter, type AdoptionPolicy } from './adopter.js';
import { detach } from './detach.js';
import { expose } from './ownership.js';
import { SnapshotWriter } from './snapshot.js';
import { Transaction } from './transaction.js';

const NO_SNAPSHOTS: readonly SnapshotWriter[] = [];

type Clone = (value: unknown, options?: unknown) => unknown;

const globals = globalThis as unknown as { structuredClone: Clone };
let nativeClone = globals.structuredClone;
const cloneOfViews = (value: unknown, options?: unknown): unknown => nativeClone(detach(value, 'copy'), options);

/**
 * Wraps the global `structuredClone`, which rejects proxies, for the synchronous duration of a slot or read. Returns the previous function.
 */
const wrapClone = (): Clone => {
  const before = globals.structuredClone;
  if (before !== cloneOfViews) nativeClone = before;
  globals.structuredClone = cloneOfViews;
  return before;
};

/** A transactional value with write tracking and an undo log. This is the mechanism of log format 8. */
export class TrackedValue {
  #hasChanged = false;
  #root: unknown;
  #slot: Transaction | undefined;
  /** The open snapshots. Held weakly, because a snapshot that is abandoned before it is read is never closed. */
  #snapshots: WeakRef<SnapshotWriter>[] = [];
  #writeDigest = 0;
  #outerClone = nativeClone;

  /** `root` must consist of owned objects. `policy` applies to the values that commands store. */
  constructor(
    root: unknown,
    private readonly policy: AdoptionPolicy,
  ) {
    this.#root = root;
  }

  /** The raw root of the value. Callers must not mutate it. */
  get root(): unknown {
    return this.#root;
  }

  /** True if any command has written to the value, including the running one. */
  get hasChanged(): boolean {
    return this.#hasChanged || this.#slot?.hasWritten === true;
  }

  get isInSlot(): boolean {
    return this.#slot !== undefined;
  }

  /** Installs a restored value. Snapshots that are being read keep the previous one. */
  replace(root: unknown): void {
    const previous = this.#root;
    this.#slot?.onRollback(() => {
      this.#root = previous;
    });
    this.#root = root;
    this.#writeDigest = 0;
  }

  /** Starts a slot transaction. Follow it with any number of `run` calls, and then `commit` or `rollback`. */
  begin(): void {
    this.#slot = new Transaction(this.#openSnapshots());
    this.#outerClone = wrapClone();
  }

  commit(): void {
    const slot = this.#end();
    slot.commit();
    this.#hasChanged ||= slot.hasWritten;
    this.#writeDigest = (this.#writeDigest + slot.digest) | 0;
  }

  rollback(): void {
    if (this.#slot !== undefined) this.#end().rollback();
  }

  #end(): Transaction {
    const slot = this.#slot as Transaction;
    this.#slot = undefined;
    globals.structuredClone = this.#outerClone;
    return slot;
  }

  /**
   * Runs a command in the open slot. The returned result shares nothing with the state. Throws `NotPlainError` if the command stored a
   * non-data value.
   */
  run(command: (value: unknown) => unknown): unknown {
    const slot = this.#slot as Transaction;
    const outer = slot.enter();
    try {
      const result = command(expose(this.#root));
      if (slot.hasStored()) this.#adopt(slot, this.policy);
      return detach(result);
    } catch (error) {
      // Adopt the stored values anyway, because a wrapper around the machine may catch the error and let the slot commit.
      if (slot.hasStored()) this.#adopt(slot, {});
      throw error;
    } finally {
      slot.leave(outer);
    }
  }

  #adopt(slot: Transaction, policy: AdoptionPolicy): void {
    const adopter = new Adopter(policy);
    slot.adoptStored((value) => adopter.adopt(value));
    slot.digest = (slot.digest + adopter.digest) | 0;
  }

  /** Runs a read in a transaction that always rolls back. `onWrite` is called if it wrote anything, and may throw. */
  read(query: (value: unknown) => unknown, onWrite: () => void): unknown {
    const transaction = new Transaction(NO_SNAPSHOTS);
    const outer = transaction.enter();
    const outerClone = wrapClone();
    try {
      const answer = detach(query(expose(this.#root)));
      if (transaction.hasChanges) onWrite();
      return answer;
    } finally {
      globals.structuredClone = outerClone;
      transaction.leave(outer);
      transaction.rollback();
    }
  }

  takeWriteDigest(): number {
    const digest = this.#writeDigest >>> 0;
    this.#writeDigest = 0;
    return digest;
  }

  /** Returns a point-in-time snapshot of the value, however late its chunks are read. */
  pieces(pieceBytes?: number): Iterable<Uint8Array> {
    const writer = new SnapshotWriter(this.#root, pieceBytes);
    this.#snapshots.push(new WeakRef(writer));
    const open = this.#openSnapshots();
    if (this.#slot !== undefined) this.#slot.snapshots = open;
    return writer.pieces();
  }

  #openSnapshots(): readonly SnapshotWriter[] {
    if (this.#snapshots.length === 0) return NO_SNAPSHOTS;
    this.#snapshots = this.#snapshots.filter((snapshot) => snapshot.deref()?.isOpen);
    return this.#snapshots.map((snapshot) => snapshot.deref() as SnapshotWriter);
  }
}
