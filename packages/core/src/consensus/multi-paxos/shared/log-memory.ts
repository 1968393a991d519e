import type { ActorContext } from '../../../actor/actor.js';

/** Max bytes of log since the last snapshots that all groups of a node keep together, unless `snapshot.bytes` is larger. */
const MAX_NODE_LOG_BYTES = 64 * 1024 * 1024;
/** Max fraction of the memory budget for that log. As much again is kept for lagging learners. */
const LOG_BUDGET_FRACTION = 1 / 16;
/** Max fraction of the budget to which the log of a large state may grow, so that its snapshots stay rare. */
const LARGE_STATE_BUDGET_FRACTION = 1 / 8;
/** Max fraction of the budget for entries that are retained for one learner, while it fetches or writes a snapshot. */
const RETENTION_BUDGET_FRACTION = 1 / 4;
/** Approximate memory overhead of a slot in bytes, excluding its payload. */
const SLOT_OVERHEAD_BYTES = 400;

type Context = Pick<ActorContext, 'memory' | 'shared'>;

/** Returns one group's equal share of the memory for logs, in bytes; Infinity if the node has no budget. */
export const logShareBytes = ({ memory }: Context, snapshotBytes: number): number =>
  memory === undefined
    ? Number.POSITIVE_INFINITY
    : Math.min(LOG_BUDGET_FRACTION * memory.budgetBytes, Math.max(MAX_NODE_LOG_BYTES, snapshotBytes)) / memory.groups;

/** Limits the bytes that are retained for a learner's snapshot to what the memory budget allows. */
export const withinRetentionBudget = ({ memory }: Context, bytes: number): number =>
  Math.min(bytes, RETENTION_BUDGET_FRACTION * (memory?.budgetBytes ?? Number.POSITIVE_INFINITY));

/** The log that the groups of one thread have executed since their last snapshots. */
class ThreadLogTotal {
  bytes = 0;
  groups = 0;
}

/**
 * Accounts for the log that one group has executed since its last snapshot, which stays in memory until the next. A busy group may use the
 * shares of idle groups.
 */
export class LogMemory {
  readonly #total: ThreadLogTotal;
  readonly #shareBytes: number;
  #bytes = 0;

  /** `stateBytes` returns how much a snapshot would write. */
  constructor(
    private readonly context: Context,
    snapshotBytes: number,
    private readonly stateBytes: () => number,
  ) {
    this.#total = context.shared?.(ThreadLogTotal) ?? new ThreadLogTotal();
    this.#total.groups++;
    this.#shareBytes = logShareBytes(context, snapshotBytes);
  }

  addExecutedBytes(bytes: number): void {
    this.#bytes += bytes + SLOT_OVERHEAD_BYTES;
    this.#total.bytes += bytes + SLOT_OVERHEAD_BYTES;
    this.context.memory?.executed();
  }

  onSnapshotStarted(): void {
    this.#total.bytes -= this.#bytes;
    this.#bytes = 0;
  }

  /**
   * True if the group must take a snapshot to free memory: the groups together exceed their shares, this one exceeds its own, and the log
   * is large enough to be worth a snapshot. `factor` scales all three limits.
   */
  isExceeded(factor: number): boolean {
    const shareBytes = factor * this.#shareBytes;
    if (this.#bytes < shareBytes || this.#total.bytes < shareBytes * this.#total.groups) return false;
    return this.#bytes >= factor * Math.min(this.stateBytes(), LARGE_STATE_BUDGET_FRACTION * (this.context.memory?.budgetBytes ?? 0));
  }
}
