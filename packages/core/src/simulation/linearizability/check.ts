import { explainBlocked, explainUndecided } from './explanation.js';
import { type HistoryOperation, type Invocation, requireHistory } from './history-format.js';
import type { Model } from './model.js';
import { type Budget, Search } from './search.js';
import { invocationOf } from './unknown-operations.js';
import type { LinearizabilityVerdict, Linearization } from './verdict.js';

/** Limits on the search of `checkLinearizability`. */
export interface CheckOptions {
  /**
   * Max number of model steps before the check is abandoned as undecided. No wall clock is used, so the verdict is the same on every
   * machine. Default: two million, which takes seconds.
   */
  readonly steps?: number;
}

const DEFAULT_MAX_STEPS = 2_000_000;

/**
 * Linearizability checker (Herlihy and Wing, 1990). Checks whether each operation could have taken effect at one instant between its call
 * and its return, so that every result matches the model's result in that order. An operation with an unknown outcome may take effect at
 * any time after its call, or never. Only the verdict `linearizable` is a pass. Throws `HistoryError` (`BAD_OPERATION`) if an operation
 * returns before its call, and propagates errors from the model.
 */
export const checkLinearizability = <State, I extends Invocation, Result>(
  history: readonly HistoryOperation<I, Result>[],
  model: Model<State, I, Result>,
  { steps = DEFAULT_MAX_STEPS }: CheckOptions = {},
): LinearizabilityVerdict<I, Result> => {
  requireHistory(history);
  const budget: Budget = { steps, used: 0 };
  const linearizations = new Map<string | undefined, Linearization<HistoryOperation<I, Result>>>();
  const partitions = partitionHistory(history, model);
  // Check the shortest histories first, so that their violations are found even if the longest ones exhaust the budget.
  for (const { key, operations } of [...partitions].sort((a, b) => a.operations.length - b.operations.length)) {
    const found = new Search(operations, model as Model<unknown, I, Result>, budget).run();
    const { outcome } = found;
    if (outcome === 'linearizable') linearizations.set(key, { key, order: found.order });
    else if (outcome === 'undecided')
      return { outcome, steps: budget.used, key, explanation: explainUndecided(key, operations, budget.used) };
    else return { outcome, steps: budget.used, key, explanation: explainBlocked(key, operations, found, model) };
  }
  return { outcome: 'linearizable', steps: budget.used, linearizations: partitions.map(({ key }) => linearizations.get(key)!) };
};

/** A part of the history that is checked independently. */
interface HistoryPartition<O> {
  readonly key: string | undefined;
  readonly operations: readonly O[];
}

/**
 * Partitions the history by key if every operation touches exactly one key, and otherwise returns it whole. Read-only operations with an
 * unknown outcome are dropped: their results were never observed and they affect no other operation, so any valid order stays valid without
 * them.
 */
const partitionHistory = <State, I extends Invocation, Result>(
  history: readonly HistoryOperation<I, Result>[],
  model: Model<State, I, Result>,
): readonly HistoryPartition<HistoryOperation<I, Result>>[] => {
  const operations = history.filter((operation) => operation.ret !== null || model.readOnly?.(invocationOf(operation)) !== true);
  const byKey = new Map<string, HistoryOperation<I, Result>[]>();
  for (const operation of operations) {
    const key = model.partition?.(invocationOf(operation));
    if (key === undefined) return [{ key: undefined, operations }];
    byKey.getOrInsert(key, []).push(operation);
  }
  return [...byKey].map(([key, keyOperations]) => ({ key, operations: keyOperations }));
};
