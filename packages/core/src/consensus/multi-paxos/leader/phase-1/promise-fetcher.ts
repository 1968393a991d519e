import type { Promise1b } from '../../messages.js';
import { slowestTransferMs } from '../../shared/loss-detector.js';

/** Max number of times in a row that a window is requested again. Then only a new ballot helps, or another candidate. */
const MAX_REPEATED_REQUESTS = 4;

/**
 * Decides when a candidate requests which window of one large promise. The `Scout` collects the votes. (`RULES.md` §4.2)
 *
 * A window counts as lost only if a poll is answered after the next chunk was due. Silence proves nothing, because on a slow link the
 * answers queue behind the window, and a copy would only lengthen that queue.
 */
export class PromiseFetcher {
  /** For each chunk that has arrived, the bytes that the following one needs. */
  readonly #nextBytes = new Map<number, number>();
  #firstMissing = 0;
  /** The end of the requested chunks, as far as it is known. */
  #windowEnd = 0;
  #repeatedRequests = 0;
  /** When the last window was requested, or the last chunk with votes arrived. */
  #waitingSince: number;
  #repliedAt: number;
  /** The longest time in ms that a chunk has taken. */
  #maxGapMs = 0;

  /** `incarnation` identifies the promise of the acceptor on `node`. */
  constructor(
    readonly node: string,
    readonly incarnation: number,
    private readonly retryMs: number,
    now: number,
  ) {
    this.#waitingSince = now;
    this.#repliedAt = now;
  }

  /** True if the acceptor answers polls, but the repeated requests for a window have all failed. */
  get hasFailed(): boolean {
    return this.#repeatedRequests > MAX_REPEATED_REQUESTS;
  }

  /** Returns true if the next chunk may still be in transit, so that the acceptor's silence is no sign of a failure. */
  isInTransit(now: number): boolean {
    return !this.hasFailed && now < this.#repliedAt + this.retryMs + this.#transferMs;
  }

  /** Records a chunk. Returns the first chunk of the window to request now, if any. */
  onChunk({ chunk, windowEnd = 0, nextBytes = 0 }: Promise1b, now: number): number | undefined {
    const isNew = !this.#nextBytes.has(chunk);
    this.#repliedAt = now;
    if (chunk > 0) {
      this.#maxGapMs = Math.max(this.#maxGapMs, now - this.#waitingSince);
      this.#waitingSince = now;
    }
    if (isNew) {
      this.#nextBytes.set(chunk, nextBytes);
      while (this.#nextBytes.has(this.#firstMissing)) this.#firstMissing++;
      this.#windowEnd = Math.max(this.#windowEnd, windowEnd);
      this.#repeatedRequests = 0;
    }
    if (this.#firstMissing < this.#windowEnd) {
      if (now < this.#waitingSince + (this.retryMs + this.#transferMs) * 2 ** this.#repeatedRequests) return undefined;
      this.#repeatedRequests++;
      if (this.hasFailed) return undefined;
    }
    this.#windowEnd = Math.max(this.#windowEnd, this.#firstMissing + 1);
    this.#waitingSince = now;
    return this.#firstMissing;
  }

  /** The time in ms to allow for the first missing chunk: on the slowest supported link, or on this one if it has been slower. */
  get #transferMs(): number {
    return Math.max(slowestTransferMs(this.#nextBytes.get(this.#firstMissing - 1) ?? 0), 2 * this.#maxGapMs);
  }
}
