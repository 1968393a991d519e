/** A timestamp on two clocks, because the process clock stops while the machine is suspended, and the wall clock may be adjusted. */
export class DualClockTimestamp {
  /** The `performance.now()` reading in ms at which this timestamp was created. */
  readonly time = performance.now();
  readonly #wallClock = Date.now();

  /** Time in ms elapsed since this moment: the larger value of the two clocks. */
  get elapsedMs(): number {
    return Math.max(performance.now() - this.time, Date.now() - this.#wallClock);
  }
}
