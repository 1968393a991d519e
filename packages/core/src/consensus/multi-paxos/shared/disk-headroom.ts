import type { ActorContext } from '../../../actor/actor.js';
import type { MultiPaxosOptions } from './options.js';

/**
 * Disk space kept free for work that must continue while a full disk blocks new commands, such as elections and checkpoints. A fraction of
 * `snapshot.bytes`, the log size between two snapshots.
 */
const DISK_RESERVE_FRACTION = 1 / 2;
/**
 * When disk space is low, a checkpoint that frees log space may be taken once the log has grown by this fraction of the usual snapshot
 * interval (`snapshot.bytes`).
 */
const EARLY_CHECKPOINT_FRACTION = 1 / 32;

/**
 * Disk headroom check: determines whether this node has enough free space for the group to accept commands. The storage decides which
 * writes actually fit.
 */
export class DiskHeadroom {
  readonly #reserve: number;
  /** Min bytes by which the log must grow between two checkpoints, even when disk space is low. */
  readonly minLoggedBytes: number;

  constructor(
    private readonly context: Pick<ActorContext, 'freeBytes'>,
    { bytes }: Pick<MultiPaxosOptions['snapshot'], 'bytes'>,
  ) {
    this.#reserve = bytes * DISK_RESERVE_FRACTION;
    this.minLoggedBytes = bytes * EARLY_CHECKPOINT_FRACTION;
  }

  /** True if only the reserve is left. It is kept for votes on in-flight commands, for elections, and for checkpoints that free space. */
  get isLow(): boolean {
    return (this.context.freeBytes?.() ?? Number.POSITIVE_INFINITY) < this.#reserve;
  }
}
