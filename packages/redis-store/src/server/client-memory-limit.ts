import { MemoryBudget } from '@synod/core/internal';
import { LIMITS } from './limits.js';

/** Memory buffered for one connection, in bytes. */
export interface BufferedBytes {
  /** Bytes of incomplete or queued commands. */
  readonly received: number;
  /** Bytes of replies that the client has not read. */
  readonly unsent: number;
}

export interface EvictableClient {
  bufferedBytes(): BufferedBytes;
  /** Evicts the client and frees its buffers. */
  evict(): void;
}

/** The fraction of the node's memory budget that all connections together may use, and the min limit in bytes for any budget. */
const [BUDGET_FRACTION, MIN_LIMIT_BYTES] = [1 / 8, 16 << 20];
/** A connection that buffers at most this many bytes is not worth evicting. */
const EVICTION_THRESHOLD_BYTES = 64 << 10;

/** Returns the max bytes that a node with this budget buffers for all clients. Commands that are being read occupy V8's heap. */
export const clientBytesWithin = (memory: Pick<MemoryBudget, 'budgetBytes' | 'heapLimitBytes'> = new MemoryBudget()): number =>
  Math.max(MIN_LIMIT_BYTES, BUDGET_FRACTION * Math.min(memory.budgetBytes, memory.heapLimitBytes));

/**
 * Client memory limit: bounds the total buffers of all connections of a node, independently of the per-connection limits, by evicting
 * clients. The total is recomputed only after enough traffic to matter, so the cost per command is negligible.
 */
export class ClientMemoryLimit {
  /**
   * Max bytes of unread replies per client; beyond it the client's commands are paused. The limit is lowered while clients together leave
   * many replies unread.
   */
  unsentBytes: number = LIMITS.unsentBytes;
  evictedCount = 0;
  #bytesSinceCheck = 0;

  constructor(
    private readonly clients: () => Iterable<EvictableClient>,
    /** Max total bytes buffered. Beyond it, the clients with the largest buffers are evicted. */
    readonly maxBytes: number,
  ) {}

  /**
   * Counts `bytes` of client traffic. After enough traffic, checks the total size of all clients' buffers, and evicts clients if it is over
   * the limit.
   */
  recordTraffic(bytes: number): void {
    this.#bytesSinceCheck += bytes;
    if (this.#bytesSinceCheck < this.maxBytes / 16) return;
    this.#bytesSinceCheck = 0;
    this.#enforce();
  }

  #enforce(): void {
    let [total, unsent] = [0, 0];
    const large: (readonly [bytes: number, member: EvictableClient])[] = [];
    for (const client of this.clients()) {
      const buffered = client.bufferedBytes();
      const bytes = buffered.received + buffered.unsent;
      total += bytes;
      unsent += buffered.unsent;
      if (bytes > EVICTION_THRESHOLD_BYTES) large.push([bytes, client]);
    }
    this.unsentBytes = unsent > Math.min(LIMITS.unsentBytes, this.maxBytes / 4) ? EVICTION_THRESHOLD_BYTES : LIMITS.unsentBytes;
    if (total <= this.maxBytes) return;
    large.sort(([one], [other]) => other - one);
    for (const [bytes, client] of large) {
      if (total <= this.maxBytes) return;
      client.evict();
      this.evictedCount++;
      total -= bytes;
    }
  }
}
