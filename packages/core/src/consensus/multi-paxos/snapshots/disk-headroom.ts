import type { ActorContext } from '../../../actor/actor.js';
import type { MultiPaxosOptions } from '../options.js';

/** Disk space reserved for work that must continue while new commands are refused, as a fraction of `snapshot.bytes`. */
const DISK_RESERVE_FRACTION = 1 / 2;
/** When disk space is low, a checkpoint may be taken after only this fraction of `snapshot.bytes`. */
const EARLY_CHECKPOINT_FRACTION = 1 / 32;

/**
 * Disk headroom check: determines whether this node has enough free space for the group to accept commands. The storage decides which
 * writes actually fit.
 */
export class DiskHeadroom {
  readonly #reserve: number;
  /** Min bytes of log between two checkpoints. */
  readonly leastLogged: number;

  constructor(
    private readonly context: Pick<ActorContext, 'freeBytes'>,
    { bytes }: Pick<MultiPaxosOptions['snapshot'], 'bytes'>,
  ) {
    this.#reserve = bytes * DISK_RESERVE_FRACTION;
    this.leastLogged = bytes * EARLY_CHECKPOINT_FRACTION;
  }

  /** True if only the reserve is left. It is kept for votes on in-flight commands, for elections, and for checkpoints that free space. */
  get isShort(): boolean {
    return (this.context.freeBytes?.() ?? Number.POSITIVE_INFINITY) < this.#reserve;
  }
}
