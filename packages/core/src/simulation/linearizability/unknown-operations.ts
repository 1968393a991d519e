import type { HistoryOperation, Invocation } from './history.js';
import type { TakenIndexes } from './visited-set.js';

/** A group of unknown-outcome operations with the same effect. */
export interface EffectGroup<I extends Invocation> {
  /** The invocation of any one of the operations. */
  readonly invocation: I;
  /** The operations, ordered by call time and also by `settledAt`. */
  readonly operations: readonly HistoryOperation<I>[];
}

/** Returns the time after which a newly called read either sees the operation, or the operation never takes effect. */
const settledAt = (operation: HistoryOperation): number => operation.settledAt ?? Number.POSITIVE_INFINITY;

/**
 * The operations with an unknown outcome, grouped by effect. Each may be taken from its call until its `settledAt`, and none has to be.
 *
 * Among operations with the same effect, the earliest called is taken first, unless it is already certain not to have happened. This misses
 * no order. The earlier operation can replace a later one, because it was also already called, leads to the same state, and neither has a
 * return to wait for. The later one can replace the earlier one, because it settles later.
 *
 * For each kind, `TakenIndexes` holds the index after the last operation taken.
 */
export class UnknownOperations<I extends Invocation> {
  readonly kinds: readonly EffectGroup<I>[];
  readonly none: TakenIndexes;
  /** True if any operation has a `settledAt`. */
  readonly #settle: boolean;

  constructor(operations: readonly HistoryOperation<I>[], effect: (invocation: I) => string) {
    const kinds = new Map<string, { invocation: I; operations: HistoryOperation<I>[] }[]>();
    for (const operation of [...operations].sort((a, b) => a.call - b.call)) {
      const invocation = invocationOf(operation);
      // Group operations without `settledAt` separately, because they would block the others from joining their kind.
      const text = `${operation.settledAt !== undefined} ${effect(invocation)}`;
      const same = kinds.get(text) ?? [];
      kinds.set(text, same);
      const kind = same.find((one) => settledAt(one.operations.at(-1)!) <= settledAt(operation));
      if (kind === undefined) same.push({ invocation, operations: [operation] });
      else kind.operations.push(operation);
    }
    this.kinds = [...kinds.values()].flat();
    this.none = new Uint16Array(this.kinds.length);
    this.#settle = operations.some((operation) => operation.settledAt !== undefined);
  }

  /**
   * Returns the index of the next operation of `kind` that was called by `time`, and is neither taken nor settled by a read called at
   * `lastRead`.
   */
  next(kind: number, takenIndexes: TakenIndexes, time: number, lastRead: number): number | undefined {
    const { operations } = this.kinds[kind]!;
    const next = this.#open(kind, takenIndexes, lastRead);
    return next < operations.length && operations[next]!.call <= time ? next : undefined;
  }

  /** Returns true if a read called at `call` settles any operation that could still take effect. */
  isSettling(call: number, takenIndexes: TakenIndexes, lastRead: number): boolean {
    if (!this.#settle) return false;
    return this.kinds.some(({ operations }, kind) => {
      const next = operations[this.#open(kind, takenIndexes, lastRead)];
      return next !== undefined && settledAt(next) < call;
    });
  }

  /** Returns the index of the first operation of `kind` that is neither taken nor settled. */
  #open(kind: number, takenIndexes: TakenIndexes, lastRead: number): number {
    const { operations } = this.kinds[kind]!;
    let next = takenIndexes[kind]!;
    while (next < operations.length && settledAt(operations[next]!) < lastRead) next++;
    return next;
  }
}

/** Returns the part of an operation that a model sees, without its client, times and result. */
export const invocationOf = <I extends Invocation>({ op, key, arg }: HistoryOperation<I>): I =>
  ({ op, ...(key !== undefined && { key }), ...(arg !== undefined && { arg }) }) as I;
