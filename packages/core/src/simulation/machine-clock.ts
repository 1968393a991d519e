/** The rate of an accurate clock. A rate is the number of a clock's ticks per 1000 true ticks. */
export const TRUE_RATE_PER_MILLE = 1000;

/** A source of true time, in µs since the simulation started. */
interface TrueTime {
  readonly micros: number;
}

/** A machine's monotonic clock, by which its processes measure time. It may drift fast or slow, but never runs backwards. */
export class MachineClock {
  #rate = TRUE_RATE_PER_MILLE;
  /** The clock's reading at the last rate change, in units of 1/`TRUE_RATE_PER_MILLE` µs. */
  #base = 0;
  /** The true time of the last rate change, in µs. */
  #since = 0;

  constructor(private readonly trueTime: TrueTime) {}

  get rate(): number {
    return this.#rate;
  }

  set rate(rate: number) {
    this.#base = this.#scaledMicrosAt(this.trueTime.micros);
    this.#since = this.trueTime.micros;
    this.#rate = rate;
  }

  /** The time since the simulation started, in µs by this machine's clock. */
  get micros(): number {
    return this.microsAt(this.trueTime.micros);
  }

  /** Returns the reading that this clock will have at a true time, if its rate does not change. */
  microsAt(trueMicros: number): number {
    return Math.floor(this.#scaledMicrosAt(trueMicros) / TRUE_RATE_PER_MILLE);
  }

  #scaledMicrosAt(trueMicros: number): number {
    return this.#base + (trueMicros - this.#since) * this.#rate;
  }

  /** Converts a duration of `micros` on this clock to true µs, rounding up so that no timer fires early. */
  trueMicros(micros: number): number {
    return this.#rate === TRUE_RATE_PER_MILLE ? micros : Math.ceil((micros * TRUE_RATE_PER_MILLE) / this.#rate);
  }
}
