import { Adopter, type AdoptionPolicy } from './adopter.js';
import { replaceGlobals, restoreGlobals } from './command-globals.js';
import { numberObjects } from './container-contents.js';
import { convertForDeepEqual } from './deep-equal-support.js';
import { detach, detachResult } from './detach.js';
import { expose, OwnedObject } from './owned-object.js';
import { SnapshotWriter } from './snapshot.js';
import { activeTransaction, Transaction } from './transaction.js';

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
  if (before === cloneOfViews) return before;
  nativeClone = before;
  globals.structuredClone = cloneOfViews;
  return before;
};

const detachIfStrict = (data: unknown): unknown => (activeTransaction()?.hidesInherited ? detach(data) : data);

/** The rules that a value follows beyond those of log format 8. Its owner may change them between slots. */
export interface ValueRules {
  /** Inherited members are hidden, and data that a copy would lose is refused. From log format 11 on. */
  isStrict: boolean;
  /**
   * `Object.defineProperty` of an ordinary property counts as an assignment, a command whose result has a `Float16Array` is refused, and a
   * stored proxy that was revoked fails only its own command.
   */
  followsFormat12: boolean;
  /** Commands get log time through the globals. */
  replacesGlobals: boolean;
  /** The default codecs encode the results of commands and of reads, so their size and their losses are known. */
  readonly hasDefaultResults: boolean;
}

const FORMAT_8_RULES: ValueRules = { isStrict: false, followsFormat12: false, replacesGlobals: false, hasDefaultResults: false };

/** A replicated value whose writes are tracked in an undo log, so that commands can be rolled back. Used from log format 8 on. */
export class TrackedValue {
  #hasChanged = false;
  #root: unknown;
  #slot: Transaction | undefined;
  /** The open snapshots. Held weakly, because a snapshot that is abandoned before it is read is never closed. */
  #snapshots: WeakRef<SnapshotWriter>[] = [];
  #writeDigest: number;
  #outerClone = nativeClone;
  #hasReplacedGlobals = false;
  readonly #strictPolicy: AdoptionPolicy;

  /** All objects in `root` must already be marked as `OwnedObject`. `policy` decides how the values that commands store are validated. */
  constructor(
    root: unknown,
    private readonly policy: AdoptionPolicy,
    /** The digest of the writes that created `root`. */
    writeDigest = 0,
    private readonly rules = FORMAT_8_RULES,
  ) {
    this.#strictPolicy = { ...policy, isStrict: true };
    convertForDeepEqual(detachIfStrict);
    this.#writeDigest = writeDigest;
    this.#root = root;
  }

  /** The root of the value, without a tracking proxy. Callers must not mutate it. */
  get root(): unknown {
    return this.#root;
  }

  /** True if any command has written to the value, including the running one. */
  get hasChanged(): boolean {
    return this.#hasChanged || this.#slot?.hasWritten === true;
  }

  /** See `SlotTransaction.digest`. */
  get slotDigest(): number {
    return this.#slot === undefined ? 0 : (this.#slot.digest + Math.imul(this.#slot.order, 31)) | 0;
  }

  get isInSlot(): boolean {
    return this.#slot !== undefined;
  }

  /** Replaces the whole value with one restored from a snapshot. Snapshots that are still being read continue with the previous value. */
  replace(root: unknown): void {
    const previous = this.#root;
    this.#slot?.onRollback(() => {
      this.#root = previous;
    });
    this.#root = root;
    this.#writeDigest = 0;
    if (this.#slot?.slot !== undefined && !this.#hasIds) numberObjects(root);
  }

  /** False for a value that is initial, migrated or from an older log format, until its next slot. */
  get #hasIds(): boolean {
    return OwnedObject.idOf(this.#root) !== 0;
  }

  /** Starts a transaction for the slot at this log position. Follow it with any number of `run` calls, and then `commit` or `rollback`. */
  begin(slot?: number): void {
    if (slot !== undefined && !this.#hasIds) numberObjects(this.#root);
    this.#slot = new Transaction(this.#openSnapshots(), slot, this.rules.isStrict, this.rules.followsFormat12);
    this.#outerClone = wrapClone();
    this.#hasReplacedGlobals = this.rules.replacesGlobals;
    if (this.#hasReplacedGlobals) replaceGlobals();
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

  savepoint(): void {
    this.#slot?.savepoint();
  }

  rollbackToSavepoint(): void {
    this.#slot?.rollbackToSavepoint();
  }

  #end(): Transaction {
    const slot = this.#slot as Transaction;
    this.#slot = undefined;
    if (this.#outerClone !== cloneOfViews) globals.structuredClone = this.#outerClone;
    if (this.#hasReplacedGlobals) restoreGlobals();
    return slot;
  }

  /**
   * Runs a command in the open slot. The returned result shares nothing with the state. Throws `NotPlainError` if the command stored a
   * non-data value.
   */
  run(command: (value: unknown) => unknown): unknown {
    const slot = this.#slot as Transaction;
    const outer = slot.enter();
    // There is no `catch`, because throwing an error again costs V8 as much as throwing it first.
    let isAdopted = false;
    try {
      const result = command(expose(this.#root));
      if (slot.hasStored()) this.#adopt(slot, this.rules.isStrict ? this.#strictPolicy : this.policy);
      isAdopted = true;
      return this.rules.isStrict && this.rules.hasDefaultResults ? detachResult(result) : detach(result);
    } finally {
      try {
        // Replace the outside objects that the command stored with tracked copies, even though it threw. A user's wrapper around the state
        // machine may catch the error and let the slot commit.
        if (!isAdopted && slot.hasStored()) this.#adopt(slot, {});
      } finally {
        slot.leave(outer);
      }
    }
  }

  #adopt(slot: Transaction, policy: AdoptionPolicy): void {
    slot.unguardStored();
    const adopter = new Adopter(policy, slot.slot !== undefined);
    slot.adoptStored((value, id) => adopter.adopt(value, id));
    slot.digest = (slot.digest + adopter.digest) | 0;
    slot.order = (Math.imul(slot.order, 31) + adopter.order) | 0;
  }

  /** Runs a read in a transaction that always rolls back. `onWrite` is called if it wrote anything, and may throw. */
  read(query: (value: unknown) => unknown, onWrite: () => void): unknown {
    const transaction = new Transaction(NO_SNAPSHOTS, undefined, this.rules.isStrict);
    const outer = transaction.enter();
    const outerClone = wrapClone();
    try {
      const found = query(expose(this.#root));
      const answer = this.rules.hasDefaultResults ? detachResult(found) : detach(found);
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

  /** Returns a point-in-time snapshot of the value, however late its chunks are read. Only one `withIds` can be executed on. */
  snapshot(chunkBytes?: number, withIds = Boolean(OwnedObject.idOf(this.#root))): Iterable<Uint8Array> {
    const writer = new SnapshotWriter(this.#root, chunkBytes, withIds);
    this.#snapshots.push(new WeakRef(writer));
    const open = this.#openSnapshots();
    if (this.#slot !== undefined) this.#slot.snapshots = open;
    return writer.chunks();
  }

  #openSnapshots(): readonly SnapshotWriter[] {
    if (this.#snapshots.length === 0) return NO_SNAPSHOTS;
    this.#snapshots = this.#snapshots.filter((snapshot) => snapshot.deref()?.isOpen);
    return this.#snapshots.map((snapshot) => snapshot.deref() as SnapshotWriter);
  }
}
