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
  /** The number of the first call in the latest batch. */
  #last = 0;
  #begun = Number.NEGATIVE_INFINITY;

  /** Returns the time in ms until the next batch may start, unless the previous batch ends sooner. */
  left(now: number): number {
    return Math.max(0, this.#begun + MAX_LINGER_MS - now);
  }

  begin(call: number, now: number): void {
    this.#last = call;
    this.#begun = now;
  }

  end(call: number): void {
    if (call === this.#last) this.#begun = Number.NEGATIVE_INFINITY;
  }
}
