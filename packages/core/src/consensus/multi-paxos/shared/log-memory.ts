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
/** Min rate to which a snapshot throttles proposals, so that a slow disk on one node does not stop the group. */
export const MIN_THROTTLED_BYTES_PER_SECOND = 1024 * 1024;
/** Min time in ms for which the remaining headroom must last during a snapshot. */
const MIN_SNAPSHOT_MS = 1000;

type Context = Pick<ActorContext, 'memory' | 'shared'> & Partial<Pick<ActorContext, 'self'>>;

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
  savingGroups = 0;
  readonly votesByGroup = new Map<string | undefined, Votes>();
}

interface Votes {
  readonly bytes: number;
  readonly size: number;
}

/** Makes an acceptor's votes part of its group's `LogMemory`. A witness has none, because no snapshot of its own frees its votes. */
export const trackVotes = (context: Context, votes: Votes): void =>
  void context.shared?.(ThreadLogTotal).votesByGroup.set(context.self?.group, votes);

/**
 * Accounts for the log that one group has executed since its last snapshot, which stays in memory until the next. A busy group may use the
 * shares of idle groups. While the logs exceed the memory budget, snapshots are taken earlier, and delay commands.
 */
export class LogMemory {
  /** The learner's executed entries, which are mostly those of the acceptor. Its receivers have open snapshots. */
  tail: { readonly bytes: number; readonly hasReceivers: boolean } | undefined;
  readonly #total: ThreadLogTotal;
  readonly #shareBytes: number;
  #bytes = 0;
  #isSaving = false;
  #lastSnapshotMs = 0;

  /** `stateBytes` returns how much a snapshot would write. */
  constructor(
    private readonly context: Context,
    snapshotBytes: number,
    private readonly stateBytes: () => number,
  ) {
    this.#total = context.shared?.(ThreadLogTotal) ?? new ThreadLogTotal();
    this.#total.groups++;
    this.#shareBytes = logShareBytes(context, snapshotBytes);
    context.memory?.addReclaimable?.('logs', this);
  }

  /** The entries in memory, and the data that they may have overwritten since a snapshot was opened. */
  get reclaimableBytes(): number {
    const { bytes: voteBytes = 0, size: votes = 0 } = this.#total.votesByGroup.get(this.context.self?.group) ?? {};
    const { bytes: tailBytes = 0, hasReceivers } = this.tail ?? {};
    const overwrittenBytes = Math.max(this.#isSaving ? this.#bytes : 0, hasReceivers ? tailBytes : 0);
    return Math.max(voteBytes + votes * SLOT_OVERHEAD_BYTES, tailBytes) + Math.min(overwrittenBytes, this.stateBytes());
  }

  /** Returns the rate of proposals at which the snapshot that is being written ends before memory is full; undefined if there is room. */
  maxBytesPerSecond(): number | undefined {
    const headroomBytes = this.#isSaving ? this.#headroomBytes : Number.POSITIVE_INFINITY;
    if (headroomBytes === Number.POSITIVE_INFINITY) return undefined;
    // Each byte stays in the log, and may preserve another in the snapshot.
    const shareBytes = headroomBytes / 2 / this.#total.savingGroups;
    return Math.max(MIN_THROTTLED_BYTES_PER_SECOND, Math.floor((shareBytes * 1000) / Math.max(MIN_SNAPSHOT_MS, this.#lastSnapshotMs)));
  }

  get #headroomBytes(): number {
    return this.context.memory?.logHeadroomBytes?.() ?? Number.POSITIVE_INFINITY;
  }

  addExecutedBytes(bytes: number): void {
    this.#bytes += bytes + SLOT_OVERHEAD_BYTES;
    this.#total.bytes += bytes + SLOT_OVERHEAD_BYTES;
    this.context.memory?.executed();
  }

  onSnapshotStarted(): void {
    this.#total.bytes -= this.#bytes;
    this.#bytes = 0;
    if (!this.#isSaving) this.#total.savingGroups++;
    this.#isSaving = true;
  }

  onSnapshotDurable(durationMs: number): void {
    if (this.#isSaving) this.#total.savingGroups--;
    this.#isSaving = false;
    this.#lastSnapshotMs = durationMs;
  }

  /**
   * True if the group must take a snapshot to free memory: the groups together exceed their shares, this one exceeds its own, and the log
   * is large enough to be worth a snapshot. `factor` scales all three limits.
   */
  isExceeded(factor: number): boolean {
    const shareBytes = factor * this.#shareBytes;
    if (this.#bytes < shareBytes || this.#total.bytes < shareBytes * this.#total.groups) return false;
    const { budgetBytes = 0, groups = 1 } = this.context.memory ?? {};
    const largeLogBytes = factor * LARGE_STATE_BUDGET_FRACTION * budgetBytes;
    if (this.#bytes >= Math.min(factor * this.stateBytes(), largeLogBytes)) return true;
    // The groups share that fraction once their logs exceed the budget.
    return this.#bytes >= largeLogBytes / groups && this.#headroomBytes < Number.POSITIVE_INFINITY;
  }
}
