/** Estimates the size of a state from its last snapshots and the log executed since. */
export class StateSize {
  /** Bytes of log since the last snapshot. */
  #since = 0;
  /** State growth per byte of log, from 0 to 1. The rest of the log overwrites existing data. */
  #growth = 1;

  /** `last` is the size of the last snapshot in bytes. */
  constructor(private last = 0) {}

  /** Size of the last snapshot in bytes. */
  get measured(): number {
    return this.last;
  }

  /** Estimated current size in bytes. */
  get estimated(): number {
    return Math.round(this.last + this.#growth * this.#since);
  }

  executed(bytes: number): void {
    this.#since += bytes;
  }

  /** Records the size of a new snapshot, and updates the growth rate. */
  measure(bytes: number): void {
    if (this.#since > 0) this.#growth = Math.min(1, Math.max(0, bytes - this.last) / this.#since);
    this.last = bytes;
    this.#since = 0;
  }
}
