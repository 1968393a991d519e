import { digestText, extendDigest } from '../../encoding/digest.js';
import { secretOfPartition } from '../legacy/group-secret.js';
import type { Declaration } from '../log/initial-state-assembler.js';
import type { EncodedFields } from '../values/initial-fields.js';
import type { DraftTransaction, ManagedState, Recording, SlotTransaction } from '../values/managed-state.js';
import { recordWrites } from '../values/record-writes.js';
import { applyByPartition, encodeByPartition } from './partitioned-writes.js';

/** Combines the state digests of all partitions of a log into one. Returns undefined or '' if any partition's digest is undefined or ''. */
export const combinedDigest = <Part>(parts: readonly Part[], digestOf: (part: Part) => string | undefined): string | undefined => {
  let combined = 0;
  for (const part of parts) {
    const digest = digestOf(part);
    if (digest === undefined || digest === '') return digest;
    combined = extendDigest(combined, digestText(digest));
  }
  return combined.toString(16);
};

/** The values of a log's partitions, by partition number, so that a reported difference names its partition. */
type ByPartition = Readonly<Record<number, unknown>>;

/**
 * Presents the replicated values of a shared log's partitions to the replica as one state. A slot's transaction spans only the partitions
 * that the slot touches, so its cost does not depend on the number of partitions.
 */
export class SharedValues implements ManagedState<ByPartition> {
  readonly legacy = undefined;
  isWrapped = false;
  /**
   * The transaction of each partition that the current log slot has touched, in the order in which they began. Undefined between slots.
   */
  #transactions: Map<number, SlotTransaction> | undefined;
  /** The transactions that the running command has touched. Undefined unless the slot has savepoints. */
  #sinceSavepoint: SlotTransaction[] | undefined;
  /** Begins a partition's transaction, of the same kind as the open one. */
  #begin: (state: ManagedState<unknown>) => SlotTransaction | undefined = () => undefined;
  /** The recording of each partition that the batch has touched, in the order in which they began. Undefined unless writes are recorded. */
  #recordings: Map<number, Recording> | undefined;
  readonly #first: ManagedState<unknown>;
  /** True if all partitions record their writes in an undo log. Cached, because it changes only with the log format. */
  #isTracked: boolean | undefined;

  constructor(
    private readonly states: readonly ManagedState<unknown>[],
    private readonly partitionAt: (index: number) => number,
    readonly takeWriteDigest: () => number,
  ) {
    for (const state of states) state.isWrapped = true;
    this.#first = states[0] as ManagedState<unknown>;
  }

  get value(): ByPartition {
    return this.#byPartition(({ value }) => value);
  }

  get format(): number | undefined {
    return this.#first.format;
  }

  get isTracked(): boolean {
    return (this.#isTracked ??= this.states.every(({ isTracked }) => isTracked));
  }

  get hasFormat12Types(): boolean {
    return this.#first.hasFormat12Types;
  }

  set hasFormat12Types(hasTypes: boolean) {
    for (const state of this.states) state.hasFormat12Types = hasTypes;
  }

  get migrationLoss(): string | undefined {
    return this.states.find(({ migrationLoss }) => migrationLoss !== undefined)?.migrationLoss;
  }

  setFormat(format: number): void {
    // The replica calls this for every slot, so visit the partitions only if the log format has changed. A partition that was restored
    // meanwhile needs no call, because its value adopts the format on first use.
    if (format === this.format) return;
    for (const state of this.states) state.setFormat(format);
    this.#isTracked = undefined;
  }

  useLegacyRules(): void {
    for (const state of this.states) state.useLegacyRules();
    this.#isTracked = undefined;
  }

  upgrade(isNewGroup?: boolean): () => void {
    const reverts = this.states.map((state) => state.upgrade(isNewGroup));
    this.#isTracked = undefined;
    return () => {
      for (const revert of reverts) revert();
      this.#isTracked = undefined;
    };
  }

  /** The first partition keeps the idempotency keys of all. */
  get idempotency(): ManagedState<unknown>['idempotency'] {
    return this.#first.idempotency;
  }

  declare({ secret, fields }: Declaration, slot: number): boolean {
    const added = this.states.map((state, index) => state.declare?.({ secret: secretOfPartition(secret, index), fields }, slot));
    // These writes bypass the machine's record of touched partitions, and would otherwise count for a later slot.
    for (const state of this.states) state.takeWriteDigest();
    return added.includes(true);
  }

  newFields(maxBytes: number): EncodedFields | undefined {
    return this.#first.newFields?.(maxBytes);
  }

  prepareInitial(): boolean {
    return this.states.map((state) => state.prepareInitial()).includes(true);
  }

  beginSlot(slot?: number): SlotTransaction | undefined {
    return this.isTracked ? this.#open((state) => state.beginSlot(slot)) : undefined;
  }

  beginDraft(): DraftTransaction | undefined {
    if (!this.isTracked) return undefined;
    const applyTo = (index: number, writes: Uint8Array): void => (this.#transactionOf(index) as DraftTransaction).applyWrites(writes);
    return {
      ...this.#open((state) => state.beginDraft()),
      record: (run, maxBytes) => recordWrites(this.#beginRecording(), run, maxBytes),
      beginRecording: () => this.#beginRecording(),
      applyWrites: (bytes) => applyByPartition(bytes, this.states.length, applyTo),
    };
  }

  #beginRecording(): Recording {
    const recordings = (this.#recordings = new Map<number, Recording>());
    this.#sinceSavepoint = [];
    return {
      end: () => {
        this.#recordings = undefined;
        for (const recording of [...recordings.values()].reverse()) recording.end();
      },
      encode: (maxBytes) => encodeByPartition(recordings, maxBytes),
    };
  }

  #open(begin: (state: ManagedState<unknown>) => SlotTransaction | undefined): SlotTransaction {
    this.#begin = begin;
    const transactions = new Map<number, SlotTransaction>();
    this.#transactions = transactions;
    // The partitions' transactions must end in reverse order, because each one wraps the global `structuredClone` until it ends.
    const end = (how: 'commit' | 'rollback') => (): void => {
      this.#transactions = this.#sinceSavepoint = undefined;
      for (const transaction of [...transactions.values()].reverse()) transaction[how]();
    };
    const touched = (): readonly SlotTransaction[] => this.#sinceSavepoint ?? [];
    return {
      get digest() {
        return touched().reduce((combined, { digest }) => extendDigest(combined, digest), 0);
      },
      commit: end('commit'),
      rollback: end('rollback'),
      savepoint: () => {
        this.#sinceSavepoint = [];
      },
      rollbackToSavepoint: () => {
        for (const transaction of touched()) transaction.rollbackToSavepoint();
      },
    };
  }

  /** Adds the partition at `index` to the open slot's transaction, if there is one. Call it before the partition is modified. */
  enlist(index: number): void {
    const transaction = this.#transactionOf(index);
    if (transaction === undefined) return;
    if (this.#recordings?.has(index) === false) this.#recordings.set(index, (transaction as DraftTransaction).beginRecording());
    if (this.#sinceSavepoint?.includes(transaction) !== false) return;
    this.#sinceSavepoint.push(transaction);
    transaction.savepoint();
  }

  #transactionOf(index: number): SlotTransaction | undefined {
    if (this.#transactions === undefined) return undefined;
    const transaction = this.#transactions.get(index) ?? this.#begin(this.states[index] as ManagedState<unknown>);
    if (transaction !== undefined) this.#transactions.set(index, transaction);
    return transaction;
  }

  hasRolledBack(error: unknown): boolean {
    return this.states.some((state) => state.hasRolledBack(error));
  }

  copy(): ByPartition {
    return this.#byPartition((state) => state.copy());
  }

  digest(): string | undefined {
    return combinedDigest(this.states, (state) => state.digest());
  }

  #byPartition(read: (state: ManagedState<unknown>) => unknown): ByPartition {
    return Object.fromEntries(this.states.map((state, index) => [this.partitionAt(index), read(state)]));
  }
}
