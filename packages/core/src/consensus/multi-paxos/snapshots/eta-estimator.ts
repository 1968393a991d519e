/** Min observation time in ms before an estimate is made. */
const MIN_OBSERVATION_MS = 1000;

/** ETA estimator: predicts when a remaining amount will reach zero, from its average rate so far. */
export class EtaEstimator {
  #began: { readonly left: number; readonly at: number } | undefined;

  /** Records the amount that currently remains. */
  look(left: number, now: number): void {
    // If more remains than at the start, the earlier observations are meaningless, so start over.
    if (this.#began === undefined || left > this.#began.left) this.#began = { left, at: now };
  }

  /** Returns a human-readable estimate such as `about 40 s`; undefined if it is too early to estimate or there is no progress. */
  untilNone(left: number, now: number): string | undefined {
    this.look(left, now);
    const { left: first, at } = this.#began as { left: number; at: number };
    const [done, took] = [first - left, now - at];
    if (took < MIN_OBSERVATION_MS || done <= 0) return undefined;
    const seconds = Math.max(1, Math.round((left * took) / done / 1000));
    return seconds < 120 ? `about ${seconds} s` : `about ${Math.round(seconds / 60)} min`;
  }

  forget(): void {
    this.#began = undefined;
  }
}
