/** The lowest speed of log time in release 0.3, relative to the monotonic clock. */
const MIN_RATE = 0.875;

/** A lower bound for the current log time, derived from the entries seen so far. Synod no longer uses it, but release 0.3 exported it. */
export class LeastLogTime {
  #time = 0;
  #seenAt = 0;

  constructor(private readonly now: () => number) {}

  /** Records the log time of an entry. */
  saw(time: number): void {
    if (time < this.time) return;
    this.#time = time;
    this.#seenAt = this.now();
  }

  /** The lower bound, or 0 before the first entry. */
  get time(): number {
    return this.#time === 0 ? 0 : Math.floor(this.#time + MIN_RATE * (this.now() - this.#seenAt));
  }
}
