import type { Operation } from '../consensus/simulation-observer-types.js';
import type { HistoryOperation } from './linearizability/history-format.js';

/**
 * Margin in ms added to the time limit that a client receives with an unknown outcome, until which its command may still take effect. The
 * limit assumes nearly accurate clocks, but a fault can run a leader's clock at a fifth of its rate for 2.5 s.
 */
const CLOCK_ERROR_MARGIN_MS = 2000;

/**
 * Returns the time in ms from which an operation with an unknown outcome has either happened or never will, based on the bound reported to
 * its caller.
 */
export const settledTimeOf = ({ answeredAt, settledIn }: Operation): number | undefined =>
  answeredAt === undefined || settledIn === undefined ? undefined : answeredAt + settledIn + (settledIn > 0 ? CLOCK_ERROR_MARGIN_MS : 0);

/**
 * Converts the operations that clients observed to a history for a linearizability checker. Refused operations are dropped. One with an
 * unknown outcome may take effect at any later time, unless the protocol guarantees that a later read decides it.
 *
 * Purely time-based limits on unknown outcomes are left out, because they would make the search many times longer; `NoLateEffect` checks
 * them against the replicas' executions.
 */
export const historyOf = (operations: readonly Operation[]): HistoryOperation[] =>
  operations
    .filter(({ outcome }) => outcome !== 'refused')
    .map((operation) => {
      const { client, key, op, arg, invokedAt, answeredAt, outcome, result } = operation;
      const settledAt = operation.settledBy === 'read' ? settledTimeOf(operation) : undefined;
      return {
        client,
        op,
        ...(key !== undefined && { key }),
        ...(arg !== undefined && { arg }),
        call: invokedAt,
        ...(outcome === 'done' && answeredAt !== undefined
          ? { ret: answeredAt, result }
          : { ret: null, ...(settledAt !== undefined && { settledAt }) }),
      };
    });
