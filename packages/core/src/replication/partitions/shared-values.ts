import { digestText, extendDigest } from '../../encoding/digest.js';
import type { ManagedState, SlotTransaction } from '../values/managed-state.js';

/** Combines the state digests of all partitions of a log. The result is undefined or empty if any of them is. */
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
  /** The transactions of the open slot, in the order in which they began. Undefined outside a slot. */
  #transactions: SlotTransaction[] | undefined;
  /** Counts slots. `#enlistedIn` holds, for each partition, the count at which it last joined one. */
  #slot = 0;
  readonly #enlistedIn: number[];
  readonly #first: ManagedState<unknown>;
  /** Caches `isTracked`, which changes only with the format. */
  #isTracked: boolean | undefined;

  constructor(
    private readonly states: readonly ManagedState<unknown>[],
    private readonly partitionAt: (index: number) => number,
    readonly takeWriteDigest: () => number,
  ) {
    for (const state of states) state.isWrapped = true;
    this.#enlistedIn = states.map(() => -1);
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

  get migrationLoss(): string | undefined {
    return this.states.find(({ migrationLoss }) => migrationLoss !== undefined)?.migrationLoss;
  }

  follow(format: number): void {
    // The replica calls this for every slot. A restored value needs no call, because it adopts its format on first use.
    if (format === this.format) return;
    for (const state of this.states) state.follow(format);
    this.#isTracked = undefined;
  }

  useLegacyRules(): void {
    for (const state of this.states) state.useLegacyRules();
    this.#isTracked = undefined;
  }

  upgrade(): () => void {
    const reverts = this.states.map((state) => state.upgrade());
    this.#isTracked = undefined;
    return () => {
      for (const revert of reverts) revert();
      this.#isTracked = undefined;
    };
  }

  prepareInitial(): boolean {
    return this.states.map((state) => state.prepareInitial()).includes(true);
  }

  beginSlot(): SlotTransaction | undefined {
    if (!this.isTracked) return undefined;
    const transactions: SlotTransaction[] = [];
    this.#transactions = transactions;
    this.#slot++;
    // Transactions nest, because each one replaces a global function until it ends. So they must end in reverse order.
    const end = (how: keyof SlotTransaction) => (): void => {
      this.#transactions = undefined;
      while (transactions.length > 0) (transactions.pop() as SlotTransaction)[how]();
    };
    return { commit: end('commit'), rollback: end('rollback') };
  }

  /** Adds the partition at `index` to the open slot's transaction, if there is one. Call it before the partition is modified. */
  enlist(index: number): void {
    if (this.#transactions === undefined || this.#enlistedIn[index] === this.#slot) return;
    this.#enlistedIn[index] = this.#slot;
    const transaction = (this.states[index] as ManagedState<unknown>).beginSlot();
    if (transaction !== undefined) this.#transactions.push(transaction);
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
