/** The speed of the slowest link that the timeout allows for, about 4 Mbit/s. */
const MIN_BYTES_PER_MS = 500;
/** Up to this size, the ordinary timeout covers the transfer. */
const COVERED_BYTES = 32 * 1024;
/** Max time in ms that is allowed for the first transfer. It doubles with each further copy, up to `MAX_TRANSFER_MS`. */
const FIRST_TRANSFER_MS = 350;
const MAX_TRANSFER_MS = 3000;
/** Responses within this time in ms share a record. */
const RESOLUTION_MS = 16;
const MAX_RECORDS = 256;

/** Returns the time in ms that `bytes` take on the slowest link that timeouts allow for. */
export const slowestTransferMs = (bytes: number): number => bytes / MIN_BYTES_PER_MS;

/** Returns the time in ms to add to the timeout of a request that was sent `sends` times, if it or its response may have `bytes`. */
export const transferAllowanceMs = (bytes: number, sends: number): number =>
  Math.min(slowestTransferMs(Math.max(0, bytes - COVERED_BYTES)), FIRST_TRANSFER_MS * 2 ** (sends - 1), MAX_TRANSFER_MS);

/**
 * Distinguishes lost requests from queued ones, because a copy of a queued request only lengthens the queue.
 *
 * A request's timeout restarts whenever the peer answers a request that was sent no later: the queue ahead of it is then moving. Responses
 * to later requests neither restart nor shorten it, because small frames and cheap requests overtake others. Only finitely many requests
 * precede a lost one, so its timeout always expires.
 */
export class LossDetector {
  /** Recent responses, in ascending order of both fields. */
  readonly #responses: { readonly sentAt: number; readonly receivedAt: number }[] = [];

  onResponse(sentAt: number, now: number): void {
    const responses = this.#responses;
    let last = responses.at(-1);
    while (last !== undefined && last.sentAt >= sentAt) {
      responses.pop();
      last = responses.at(-1);
    }
    if (last !== undefined && now - last.receivedAt < RESOLUTION_MS) return;
    if (responses.push({ sentAt, receivedAt: now }) > MAX_RECORDS) responses.shift();
  }

  /** True if an unanswered request that was last sent at `sentAt` should be resent. */
  isLost(sentAt: number, timeoutMs: number, now: number): boolean {
    if (sentAt + timeoutMs > now) return false;
    const ahead = this.#responses.findLast((response) => response.sentAt <= sentAt);
    return ahead === undefined || ahead.receivedAt + timeoutMs <= now;
  }
}
