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

/** The native `structuredClone` rejects proxies, so it is wrapped while a slot or read runs, which is synchronous. Returns the previous function. */
const wrapClone = (): Clone => {
  const before = globals.structuredClone;
  if (before !== cloneOfViews) nativeClone = before;
  globals.structuredClone = cloneOfViews;
  return before;
};

/** A value whose writes are tracked, with an undo log: the mechanism of log format 8. */
export class TrackedValue {
  #hasChanged = false;
  #root: unknown;
  #slot: Transaction | undefined;
  /** Weak, because a snapshot that is abandoned before it is read never reports its end. */
  #snapshots: WeakRef<SnapshotWriter>[] = [];
  #writeDigest = 0;
  #outerClone = nativeClone;

  /** `root` consists of owned objects. `policy` applies to what commands store. */
  constructor(
    root: unknown,
    private readonly policy: AdoptionPolicy,
  ) {
    this.#root = root;
  }

  /** Must not be changed. */
  get root(): unknown {
    return this.#root;
  }

  /** Whether any command has written to it, including the running one. */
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

  /** A slot is `begin`, any number of `run`, and `commit` or `rollback`. */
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

  /** Runs a command of the open slot. Its result shares nothing with the state. Throws `NotPlainError` if it stored something that is not data. */
  run(command: (value: unknown) => unknown): unknown {
    const slot = this.#slot as Transaction;
    const outer = slot.enter();
    try {
      const result = command(expose(this.#root));
      if (slot.hasStored()) this.#adopt(slot, this.policy);
      return detach(result);
    } catch (error) {
      // A wrapper around the machine may catch the error and let the slot commit.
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

  /** The value as it is now, however late the pieces are read. */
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
