/** Min time in ms for which progress must be observed before the remaining time is estimated. */
const MIN_OBSERVATION_MS = 1000;

/** ETA estimator: predicts when a remaining amount will reach zero, from its average rate so far. */
export class EtaEstimator {
  #firstSample: { readonly left: number; readonly at: number } | undefined;

  /** `left` is the remaining work, such as slots or bytes. The first sample is the baseline for the rate of progress. */
  sample(left: number, now: number): void {
    // If more work remains than at the baseline sample, no rate can be derived from that sample, so start a new baseline.
    if (this.#firstSample === undefined || left > this.#firstSample.left) this.#firstSample = { left, at: now };
  }

  /** Returns text such as `about 40 s`; undefined if it is too early or there is no progress. */
  estimate(left: number, now: number): string | undefined {
    this.sample(left, now);
    const { left: first, at } = this.#firstSample as { left: number; at: number };
    const [done, elapsedMs] = [first - left, now - at];
    if (elapsedMs < MIN_OBSERVATION_MS || done <= 0) return undefined;
    const seconds = Math.max(1, Math.round((left * elapsedMs) / done / 1000));
    return seconds < 120 ? `about ${seconds} s` : `about ${Math.round(seconds / 60)} min`;
  }

  reset(): void {
    this.#firstSample = undefined;
  }
}
