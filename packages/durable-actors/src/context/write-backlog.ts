import type { SchedulerLike } from 'rxjs';
import { maxJsonBytes } from '../encoding/format.js';

/** The default window of a proposer. A smaller limit would leave the log idle. */
const MIN_LIMIT_BYTES = maxJsonBytes(2 * 1024 * 1024);
/** The backlog may also be as large as the operations that the log has confirmed in about this time. */
const MAX_BACKLOG_MS = 1000;

/**
 * The size of a host's unconfirmed operations, as bounded by `maxJsonBytes`. The renewals of its lease and the commits of its running turns
 * wait behind these, so further writes wait as calls and messages instead.
 */
export class WriteBacklog {
  #bytes = 0;
  /** A sum that decays exponentially. */
  #confirmedBytes = 0;
  #updatedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly scheduler: SchedulerLike) {}

  get isFull(): boolean {
    return this.#bytes > MIN_LIMIT_BYTES && this.#bytes > this.#confirmedBytes;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
  }

  remove(bytes: number, isConfirmed: boolean): void {
    const now = this.scheduler.now();
    this.#bytes -= bytes;
    this.#confirmedBytes = this.#confirmedBytes * Math.exp((this.#updatedAt - now) / MAX_BACKLOG_MS) + (isConfirmed ? bytes : 0);
    this.#updatedAt = now;
  }
}
