/** Records the outcome and timing of every write of the demo. */
export class WriteHistory {
  readonly keys: string[] = [];
  readonly unknownKeys: string[] = [];
  refusals = 0;
  #lastAckAt: number | undefined;
  #longestGap = 0;
  readonly #recoveries = new Set<{ since: number; resolve: (ms: number) => void }>();

  /** Records an acknowledged write. `sentAt` is the time in ms at which it was sent. */
  acknowledged(key: string, sentAt: number): void {
    const now = performance.now();
    this.keys.push(key);
    if (this.#lastAckAt !== undefined) this.#longestGap = Math.max(this.#longestGap, now - this.#lastAckAt);
    this.#lastAckAt = now;
    for (const recovery of this.#recoveries)
      if (sentAt >= recovery.since && this.#recoveries.delete(recovery)) recovery.resolve(now - recovery.since);
  }

  /** Resolves with the time in ms from now until a write sent after this call is acknowledged. */
  awaitRecoveryMs(): Promise<number> {
    const since = performance.now();
    return new Promise((resolve) => this.#recoveries.add({ since, resolve }));
  }

  /** Returns the longest time in ms between two consecutive acknowledgements since the previous call. */
  takeLongestGap(): number {
    const gap = this.#longestGap;
    this.#longestGap = 0;
    return gap;
  }
}
