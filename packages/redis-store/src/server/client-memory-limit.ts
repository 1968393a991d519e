import { getHeapStatistics } from 'node:v8';
import { LIMITS } from './limits.js';

/** Memory buffered for one connection, in bytes. */
export interface BufferedBytes {
  /** Bytes of incomplete or queued commands. */
  readonly received: number;
  /** Bytes of replies that the client has not read. */
  readonly unsent: number;
}

/** A connection whose memory `ClientMemoryLimit` limits. */
export interface EvictableClient {
  held(): BufferedBytes;
  /** Evicts the client and frees its buffers. */
  turnAway(): void;
}

/** The fraction of V8's heap that all connections together may use, and the min limit in bytes for any heap size. */
const [SHARE, LEAST] = [1 / 8, 16 << 20];
/** A connection that buffers at most this many bytes is not worth evicting. */
const EVICTION_THRESHOLD_BYTES = 64 << 10;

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
  /** Number of clients evicted so far. */
  turnedAway = 0;
  #moved = 0;

  constructor(
    private readonly members: () => Iterable<EvictableClient>,
    /** Max total bytes buffered. Beyond it, the clients with the largest buffers are evicted. */
    readonly mostBytes = Math.max(LEAST, SHARE * getHeapStatistics().heap_size_limit),
  ) {}

  /** Records that `bytes` were received or sent, and enforces the limit when a check is due. */
  moved(bytes: number): void {
    this.#moved += bytes;
    if (this.#moved < this.mostBytes / 16) return;
    this.#moved = 0;
    this.#look();
  }

  #look(): void {
    let [total, unsent] = [0, 0];
    const large: (readonly [bytes: number, member: EvictableClient])[] = [];
    for (const member of this.members()) {
      const held = member.held();
      const bytes = held.received + held.unsent;
      total += bytes;
      unsent += held.unsent;
      if (bytes > EVICTION_THRESHOLD_BYTES) large.push([bytes, member]);
    }
    this.unsentBytes = unsent > Math.min(LIMITS.unsentBytes, this.mostBytes / 4) ? EVICTION_THRESHOLD_BYTES : LIMITS.unsentBytes;
    if (total <= this.mostBytes) return;
    large.sort(([one], [other]) => other - one);
    for (const [bytes, member] of large) {
      if (total <= this.mostBytes) return;
      member.turnAway();
      this.turnedAway++;
      total -= bytes;
    }
  }
}
