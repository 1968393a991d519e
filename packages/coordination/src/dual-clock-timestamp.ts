/** A timestamp on two clocks, because the process clock stops while the machine is suspended, and the wall clock may be adjusted. */
export class DualClockTimestamp {
  /** The moment on the `performance.now()` clock. */
  readonly time = performance.now();
  readonly #timeOfDay = Date.now();

  /** Time in ms elapsed since this moment: the larger value of the two clocks. */
  get ago(): number {
    return Math.max(performance.now() - this.time, Date.now() - this.#timeOfDay);
  }
}
