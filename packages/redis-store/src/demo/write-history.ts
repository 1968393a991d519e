/** Records the outcome and timing of every write of the demo. */
export class WriteHistory {
  readonly keys: string[] = [];
  readonly unknownKeys: string[] = [];
  refusals = 0;
  #lastAckAt: number | undefined;
  #longestGap = 0;
  readonly #recoveries: { since: number; resolve: (ms: number) => void }[] = [];

  /** Records an acknowledged write. `sentAt` is the time in ms at which it was sent. */
  acknowledged(key: string, sentAt: number): void {
    const now = performance.now();
    this.keys.push(key);
    if (this.#lastAckAt !== undefined) this.#longestGap = Math.max(this.#longestGap, now - this.#lastAckAt);
    this.#lastAckAt = now;
    for (let i = this.#recoveries.length - 1; i >= 0; i--) {
      const { since, resolve } = this.#recoveries[i]!;
      if (sentAt < since) continue;
      this.#recoveries.splice(i, 1);
      resolve(now - since);
    }
  }

  /** Resolves with the time in ms from now until a write sent after this call is acknowledged. */
  awaitRecoveryMs(): Promise<number> {
    const since = performance.now();
    return new Promise((resolve) => this.#recoveries.push({ since, resolve }));
  }

  /** Returns the longest time in ms between two consecutive acknowledgements since the previous call. */
  takeLongestGap(): number {
    const gap = this.#longestGap;
    this.#longestGap = 0;
    return gap;
  }
}
