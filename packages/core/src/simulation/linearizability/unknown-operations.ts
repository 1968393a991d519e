import type { HistoryOperation, Invocation } from './history-format.js';
import type { TakenIndexes } from './visited-set.js';

/** A group of unknown-outcome operations with the same effect. */
export interface EffectGroup<I extends Invocation> {
  /** The invocation of one operation in the group. It stands for all of them, since they have the same effect. */
  readonly invocation: I;
  /** The group's operations, in ascending order both of call time and of the time limit for taking effect (`settledAt`). */
  readonly operations: readonly HistoryOperation<I>[];
}

/**
 * Returns the time limit of an operation with an unknown outcome, or Infinity if it has none. The operation takes effect before any read
 * called after that time, or never.
 */
const settledAt = (operation: HistoryOperation): number => operation.settledAt ?? Number.POSITIVE_INFINITY;

/**
 * The operations with an unknown outcome, grouped by effect. The search may linearize each at any point from its call until its
 * `settledAt`, or never.
 *
 * Within a group, the earliest called is linearized first, unless it is already certain not to have happened. This misses no order. The
 * earlier operation can replace a later one, because it was also already called, leads to the same state, and neither has a return to wait
 * for. The later one can replace the earlier one, because its `settledAt` is later.
 *
 * For each group, `TakenIndexes` holds the index after the last operation linearized.
 */
export class UnknownOperations<I extends Invocation> {
  readonly kinds: readonly EffectGroup<I>[];
  readonly none: TakenIndexes;
  /** True if any of the operations has a time limit for taking effect (`settledAt`). */
  readonly #hasSettledAt: boolean;

  constructor(operations: readonly HistoryOperation<I>[], effect: (invocation: I) => string) {
    const kinds = new Map<string, { invocation: I; operations: HistoryOperation<I>[] }[]>();
    for (const operation of [...operations].sort((a, b) => a.call - b.call)) {
      const invocation = invocationOf(operation);
      // Put operations without a time limit (`settledAt`) into groups of their own. A group is sorted by that limit, so an unlimited
      // operation would keep all later limited ones out of its group.
      const text = `${operation.settledAt !== undefined} ${effect(invocation)}`;
      const same = kinds.getOrInsert(text, []);
      const kind = same.find((one) => settledAt(one.operations.at(-1)!) <= settledAt(operation));
      if (kind === undefined) same.push({ invocation, operations: [operation] });
      else kind.operations.push(operation);
    }
    this.kinds = [...kinds.values()].flat();
    this.none = new Uint16Array(this.kinds.length);
    this.#hasSettledAt = operations.some((operation) => operation.settledAt !== undefined);
  }

  /**
   * Returns the index of the next operation in group number `kind` that can be linearized, if any. It must have been called by `time`, and
   * its time limit (`settledAt`) must not precede `lastRead`, the call time of the latest linearized read.
   */
  next(kind: number, takenIndexes: TakenIndexes, time: number, lastRead: number): number | undefined {
    const { operations } = this.kinds[kind]!;
    const next = this.#firstOpen(kind, takenIndexes, lastRead);
    return next < operations.length && operations[next]!.call <= time ? next : undefined;
  }

  /**
   * Returns true if linearizing a read called at `call` would rule out an unknown-outcome operation that could still take effect, because
   * its `settledAt` is earlier.
   */
  isSettling(call: number, takenIndexes: TakenIndexes, lastRead: number): boolean {
    if (!this.#hasSettledAt) return false;
    return this.kinds.some(({ operations }, kind) => {
      const next = operations[this.#firstOpen(kind, takenIndexes, lastRead)];
      return next !== undefined && settledAt(next) < call;
    });
  }

  /**
   * Returns the index of the first operation in group number `kind` that can still take effect: it is not linearized yet, and its time
   * limit (`settledAt`) does not precede `lastRead`, the call time of the latest linearized read.
   */
  #firstOpen(kind: number, takenIndexes: TakenIndexes, lastRead: number): number {
    const { operations } = this.kinds[kind]!;
    let next = takenIndexes[kind]!;
    while (next < operations.length && settledAt(operations[next]!) < lastRead) next++;
    return next;
  }
}

/** Returns the part of an operation that a model sees, without its client, times and result. */
export const invocationOf = <I extends Invocation>({ op, key, arg }: HistoryOperation<I>): I =>
  ({ op, ...(key !== undefined && { key }), ...(arg !== undefined && { arg }) }) as I;
