import { slowestTransferMs } from './loss-detector.js';

/** Size in bytes above which an entry or a request can occupy a slow link for most of the default election timeout. */
export const LARGE_MESSAGE_BYTES = 128 * 1024;
/** The factor by which a transfer may be slower than the last one. */
const MARGIN_FACTOR = 2;

/**
 * Estimates how long a large message takes, from the last one. Until one has been answered, it assumes the slowest supported link. Fast
 * links thus keep their short timeouts.
 */
export class LinkSpeed {
  #msPerByte = Number.POSITIVE_INFINITY;

  /** `links` is the number of links that a message crosses before it is answered. */
  constructor(private readonly links = 1) {}

  onAnswered(bytes: number, ms: number): void {
    if (bytes > LARGE_MESSAGE_BYTES) this.#msPerByte = ms / bytes;
  }

  /** Returns the time in ms to add to a timeout while a message of `bytes` is in transit. */
  allowanceMs(bytes: number): number {
    if (bytes <= LARGE_MESSAGE_BYTES) return 0;
    return Math.ceil(Math.min(this.links * slowestTransferMs(bytes), MARGIN_FACTOR * this.#msPerByte * bytes));
  }
}
