import { assertionFailed } from '../../assertion.js';
import { Adopter, type AdoptionPolicy } from './adopter.js';
import { CLOCK_GLOBALS, COLLECTION_METHODS, replaceGlobals, restoreGlobals, TEMPORAL_GLOBALS } from './command-globals.js';
import { forEachObject, numberObjects } from './container-contents.js';
import { convertForDeepEqual } from './deep-equal-support.js';
import { detach, detachResult } from './detach.js';
import { locate } from './find-path.js';
import { countContinuations } from './late-work.js';
import type { LeafView } from './leaf-view.js';
import type { Recording } from './managed-state.js';
import { expose, OwnedObject } from './owned-object.js';
import { SnapshotWriter } from './snapshot.js';
import { activeTransaction, Transaction } from './transaction.js';
import { WriteApplier } from './write-applier.js';
import { encodeWrites } from './write-encoder.js';
import { WriteRecorder } from './write-recorder.js';

const NO_SNAPSHOTS: readonly SnapshotWriter[] = [];

type Clone = (value: unknown, options?: unknown) => unknown;

const globals = globalThis as unknown as { structuredClone: Clone };
let nativeClone = globals.structuredClone;
const cloneOfViews = (value: unknown, options?: unknown): unknown => {
  activeTransaction()?.onListed(value);
  return nativeClone(detach(value, 'copy'), options);
};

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

const DRAFT_GLOBALS = [CLOCK_GLOBALS, TEMPORAL_GLOBALS, COLLECTION_METHODS];

const detachIfStrict = (data: unknown): unknown => (activeTransaction()?.hidesInherited ? detach(data) : data);

/** The rules that a value follows beyond those of log format 8. Its owner may change them between slots. */
export interface ValueRules {
  /** Inherited members are hidden, and data that a copy would lose is refused. From log format 11 on. */
  isStrict: boolean;
  /**
   * `Object.defineProperty` of an ordinary property counts as an assignment, and a
   * stored proxy that was revoked fails only its own command. Reads get substitutes (`Transaction.usesSubstitutes`), as drafts do.
   */
  followsFormat12: boolean;
  /** The value and its results hold the types of `data-types.ts`, and nothing else. */
  hasFormat12Types?: boolean;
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
  readonly #format8Policy: AdoptionPolicy;
  readonly #format12Policy: AdoptionPolicy;

  /** All objects in `root` must already be marked as `OwnedObject`. `policy` decides how the values that commands store are validated in log format 11. */
  constructor(
    root: unknown,
    private readonly policy: AdoptionPolicy,
    /** The digest of the writes that created `root`. */
    writeDigest = 0,
    private readonly rules = FORMAT_8_RULES,
  ) {
    this.#format8Policy = { ...policy, findLostData: undefined };
    this.#format12Policy = { ...this.#format8Policy, hasFormat12Types: true };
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
    const recorder = this.#slot?.recorder;
    if (recorder === undefined) return;
    forEachObject(root, (raw) => recorder.created(raw));
    recorder.replaceRoot(root);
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

  /** Like `begin`, for a transaction that records or applies the writes of drafts. */
  beginDraft(): void {
    const draft = new Transaction(this.#openSnapshots(), undefined, this.rules.isStrict, true);
    draft.isDraft = draft.usesSubstitutes = true;
    this.#slot = draft;
  }

  /** Records the writes of the following `run` calls, in a transaction of `beginDraft`. */
  beginRecording(): Recording {
    const draft = this.#slot as Transaction;
    const recorder = (draft.recorder = new WriteRecorder(this.#root));
    draft.savepoint();
    const outerClone = wrapClone();
    for (const group of DRAFT_GLOBALS) group.replace();
    const stopCounting = countContinuations();
    return {
      end: () => {
        stopCounting?.();
        draft.recorder = undefined;
        globals.structuredClone = outerClone;
        for (const group of DRAFT_GLOBALS) group.restore();
      },
      encode: (maxBytes) => encodeWrites(recorder, maxBytes),
    };
  }

  /** See `DraftTransaction.applyWrites`. */
  applyWrites(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const draft = this.#slot as Transaction;
    const outer = draft.enter();
    try {
      new WriteApplier(bytes, this.#root, this.#replaceRoot).apply();
    } finally {
      draft.leave(outer);
    }
  }

  readonly #replaceRoot = (root: unknown): void => this.replace(root);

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
    if (slot.isDraft) return slot;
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
    if (slot.isDraft) return this.#runDrafted(slot, command);
    const outer = slot.enter();
    // There is no `catch`, because throwing an error again costs V8 as much as throwing it first.
    let isAdopted = false;
    try {
      const result = command(expose(this.#root));
      if (slot.hasStored()) this.#adopt(slot, this.#currentPolicy);
      isAdopted = true;
      return this.#detachResult(result);
    } finally {
      try {
        // Replace the outside objects that the command stored with tracked copies, even though it threw. A user's wrapper around the state
        // machine may catch the error and let the slot commit.
        if (!isAdopted && slot.hasStored()) this.#adopt(slot, { hasFormat12Types: this.rules.hasFormat12Types });
      } finally {
        slot.leave(outer);
      }
    }
  }

  get #currentPolicy(): AdoptionPolicy {
    return this.rules.hasFormat12Types ? this.#format12Policy : this.rules.isStrict ? this.policy : this.#format8Policy;
  }

  #detachResult(result: unknown): unknown {
    const { isStrict, hasFormat12Types, hasDefaultResults } = this.rules;
    return (isStrict || hasFormat12Types) && hasDefaultResults ? detachResult(result, this.#currentPolicy) : detach(result);
  }

  #runDrafted(draft: Transaction, command: (value: unknown) => unknown): unknown {
    const recorder = draft.recorder ?? assertionFailed('a draft runs commands only while it records their writes', {});
    const outer = draft.enter();
    let isSettled = false;
    try {
      const result = command(expose(this.#root));
      if (draft.hasStored()) this.#adoptDrafted(draft, recorder, this.#currentPolicy);
      draft.settleLoans();
      isSettled = recorder.refusesWrites = true;
      return this.#detachResult(result);
    } finally {
      recorder.refusesWrites = false;
      if (!isSettled) this.#settleAfterThrow(draft, recorder);
      draft.leave(outer);
    }
  }

  /** Completes the writes of a command that threw, because a user's wrapper may catch the error and keep them. */
  #settleAfterThrow(draft: Transaction, recorder: WriteRecorder): void {
    try {
      if (draft.hasStored()) this.#adoptDrafted(draft, recorder, this.#currentPolicy);
      draft.settleLoans();
    } catch {
      // The value may still hold outside objects, which no replica could get.
      draft.rollbackToSavepoint();
    }
  }

  #adoptDrafted(draft: Transaction, recorder: WriteRecorder, policy: AdoptionPolicy): void {
    draft.unguardStored();
    const adopter = new Adopter(policy, false, recorder);
    draft.adoptDrafted((value) => {
      recorder.refusesWrites = true;
      const copy = adopter.adoptPart(value);
      recorder.refusesWrites = false;
      return copy;
    });
    adopter.checkParts(this.#isHeld);
  }

  /** A leaf counts while its parent holds it, because only a scan of the whole value could show that the parent has been removed. */
  readonly #isHeld = (leaf: object): boolean => {
    const { isInPlace } = OwnedObject.tracker(leaf) as LeafView;
    return isInPlace || ((isInPlace === undefined || OwnedObject.mayBeShared(leaf)) && locate(this.#root, leaf) !== '');
  };

  #adopt(slot: Transaction, policy: AdoptionPolicy): void {
    slot.unguardStored();
    const adopter = new Adopter(policy, slot.slot !== undefined);
    slot.adoptStored((value, id) => adopter.adoptPart(value, id));
    slot.digest = (slot.digest + adopter.digest) | 0;
    slot.order = (Math.imul(slot.order, 31) + adopter.order) | 0;
    adopter.checkParts(this.#isHeld);
  }

  /** Runs a read in a transaction that always rolls back. `onWrite` is called if it wrote anything, and may throw. */
  read(query: (value: unknown) => unknown, onWrite: () => void): unknown {
    const transaction = new Transaction(NO_SNAPSHOTS, undefined, this.rules.isStrict);
    const usesSubstitutes = (transaction.usesSubstitutes = this.rules.followsFormat12);
    const outer = transaction.enter();
    const outerClone = wrapClone();
    if (usesSubstitutes) COLLECTION_METHODS.replace();
    try {
      const found = query(expose(this.#root));
      const policy = this.rules.hasFormat12Types ? this.#format12Policy : this.policy;
      const answer = this.rules.hasDefaultResults ? detachResult(found, policy) : detach(found);
      transaction.settleLoans();
      if (transaction.hasChanges) onWrite();
      return answer;
    } finally {
      globals.structuredClone = outerClone;
      if (usesSubstitutes) COLLECTION_METHODS.restore();
      try {
        transaction.leave(outer);
      } finally {
        transaction.rollback();
      }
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
