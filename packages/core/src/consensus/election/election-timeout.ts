import { type Random, randomBelow } from '../../actor/random.js';

/** Election timeout policy: how long a leader may be silent before another node campaigns, and how that time adapts. */
export interface TimeoutPolicy {
  /** The current timeout in ms. */
  readonly time: number;
  /** Returns `time` plus random jitter, so that two nodes rarely campaign at once. */
  jittered(): number;
  /** Reports that a quorum takes `ms` to reply. From now on `time` must be longer than that. */
  recordRoundTrip(ms: number): void;
  /**
   * Notifies the policy that the election timeout was too short: a higher ballot overtook a candidate, or too few nodes replied in time.
   */
  preempted(): void;
  /** Reports that a value was chosen in the last period, so the timeout may shrink. */
  progressed(): void;
}

/**
 * Adaptive election timeout: how long a leader may be silent before another node campaigns. Network delays are unknown, so the timeout is
 * multiplied when a candidate is preempted (it was too short), and decreased slightly in each period in which something was chosen. (Paxos
 * Made Moderately Complex §3; `RULES.md` §4.4)
 */
export class ElectionTimeout implements TimeoutPolicy {
  #time: number;

  /** The election timeout starts at `minMs`, and adapts between `minMs` and `maxMs`. */
  constructor(
    private readonly minMs: number,
    private readonly maxMs: number,
    private readonly random: Random,
  ) {
    this.#time = minMs;
  }

  /** The current timeout in ms, without jitter. */
  get time(): number {
    return this.#time;
  }

  /** Returns the timeout plus up to a third of random jitter, so that two nodes rarely campaign at once. */
  jittered(): number {
    return this.#time + randomBelow(this.random, Math.ceil(this.#time / 3));
  }

  /** Raises the timeout to at least twice the reply time `ms`, up to the max. */
  recordRoundTrip(ms: number): void {
    this.#time = Math.min(Math.max(this.#time, 2 * ms), this.maxMs);
  }

  preempted(): void {
    this.#time = Math.min(this.#time * 1.5, this.maxMs);
  }

  /** Decreases the timeout slightly after a period in which something was chosen. */
  progressed(): void {
    this.#time = Math.max(this.#time - this.minMs / 20, this.minMs);
  }
}
