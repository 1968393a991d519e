/** Estimates the size of a state from its last snapshots and the log executed since. */
export class StateSizeEstimator {
  /** Bytes of log since the last snapshot. */
  #logBytesSinceSnapshot = 0;
  /** State growth per byte of log, from 0 to 1. The rest of the log overwrites existing data. */
  #growthRate = 1;

  /** `lastSize` is the size in bytes of the state's last snapshot, from which the estimate starts. */
  constructor(private lastSize = 0) {}

  /** Size of the last snapshot in bytes. */
  get measured(): number {
    return this.lastSize;
  }

  get estimated(): number {
    return Math.round(this.lastSize + this.#growthRate * this.#logBytesSinceSnapshot);
  }

  addExecutedBytes(bytes: number): void {
    this.#logBytesSinceSnapshot += bytes;
  }

  /** Records the size of a new snapshot, and updates the growth rate. */
  recordSnapshotSize(bytes: number): void {
    if (this.#logBytesSinceSnapshot > 0) this.#growthRate = Math.min(1, Math.max(0, bytes - this.lastSize) / this.#logBytesSinceSnapshot);
    this.lastSize = bytes;
    this.#logBytesSinceSnapshot = 0;
  }
}
