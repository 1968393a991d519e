import { type Random, randomBelow } from '../../actor/random.js';

/** Election timeout policy: how long a leader may be silent before another node campaigns, and how that time adapts. */
export interface TimeoutPolicy {
  /** The current timeout in ms. */
  readonly time: number;
  /** Returns `time` plus random jitter, so that two nodes rarely campaign at once. */
  jittered(): number;
  /** Reports that a quorum takes `ms` to reply. From now on `time` must be longer than that. */
  answersTake(ms: number): void;
  /** Reports that the timeout was too short: a candidate was preempted, or too few nodes replied in time. */
  preempted(): void;
  /** Reports a period in which something was chosen. */
  progressed(): void;
}

/**
 * Adaptive election timeout: how long a leader may be silent before another node campaigns. Network delays are unknown, so the timeout is
 * multiplied when a candidate is preempted (it was too short), and decreased slightly in each period in which something was chosen. (Paxos
 * Made Moderately Complex §3; `RULES.md` §4.4)
 */
export class ElectionTimeout implements TimeoutPolicy {
  #time: number;

  /** `least` and `most` are the min and max timeout in ms. */
  constructor(
    private readonly least: number,
    private readonly most: number,
    private readonly random: Random,
  ) {
    this.#time = least;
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
  answersTake(ms: number): void {
    this.#time = Math.min(Math.max(this.#time, 2 * ms), this.most);
  }

  preempted(): void {
    this.#time = Math.min(this.#time * 1.5, this.most);
  }

  /** Decreases the timeout slightly after a period in which something was chosen. */
  progressed(): void {
    this.#time = Math.max(this.#time - this.least / 20, this.least);
  }
}
