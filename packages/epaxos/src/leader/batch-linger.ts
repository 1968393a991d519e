/**
 * Max linger time in ms for calls while the previous batch is in flight. Small compared with network latency, and large compared with the
 * cost of a batch.
 */
export const MAX_LINGER_MS = 2;

/**
 * Batch linger for one type of call. On an idle node, calls start immediately. On a busy node they briefly wait for the previous batch,
 * which yields fewer and larger batches. Each batch costs a sync and a message to every node, however many calls it has.
 */
export class BatchLinger {
  /** The number of the first call in the latest batch. It identifies that batch, whose completion ends the wait for the next one. */
  #lastCall = 0;
  #startedAt = Number.NEGATIVE_INFINITY;

  /** Returns the time in ms until the next batch may start, unless the previous batch ends sooner. */
  remainingMs(now: number): number {
    return Math.max(0, this.#startedAt + MAX_LINGER_MS - now);
  }

  start(call: number, now: number): void {
    this.#lastCall = call;
    this.#startedAt = now;
  }

  end(call: number): void {
    if (call === this.#lastCall) this.#startedAt = Number.NEGATIVE_INFINITY;
  }
}
