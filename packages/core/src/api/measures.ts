/** A histogram of the durations recorded since the node started. */
export interface Durations {
  readonly count: number;
  /** Sum of all durations, in ms. */
  readonly sum: number;
  /** The longest duration, in ms. */
  readonly longest: number;
  /**
   * Count per bucket (not cumulative): up to the first of `DURATION_BOUNDS`, above that and up to the second, and so on. The final bucket
   * counts durations above the last bound.
   */
  readonly ranges: readonly number[];
}

/** The latency histograms of a node. */
export interface NodeDurations {
  /** Duration of one round of message handling, from its start until the node yields to the event loop, which is blocked meanwhile. */
  readonly turn: Durations;
  /** Time from handing records to the storage until they are durable. */
  readonly sync: Durations;
  /** Event-loop lag: the delay of a timer that fires four times a second. Any other work that blocks the event loop shows up here. */
  readonly lag: Durations;
}

/** A counter's total since the node started. `group` is absent for node-wide counters. */
export interface Count {
  readonly name: string;
  readonly group?: string;
  /** The plug-in that has recorded it. Absent for a built-in metric, which may have the same name. */
  readonly plugin?: string;
  readonly value: number;
}

/** A histogram of durations in ms, or of sizes, since the node started. */
export interface Measure extends Durations {
  readonly name: string;
  readonly group?: string;
  /** The plug-in that has recorded it. Absent for a built-in metric, which may have the same name. */
  readonly plugin?: string;
}

/** All counters and histograms of a node and its groups. */
export interface Measures {
  readonly counts: readonly Count[];
  readonly durations: readonly Measure[];
  readonly sizes: readonly Measure[];
}
