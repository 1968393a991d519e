import { SLOWEST } from '@synod/core/consensus';
import type { Environment } from './environment.js';

/**
 * Continues the log time between a host's commands on its monotonic clock, so that a wrong wall clock has no effect on claimed turns. It
 * assumes the slowest rate of log time, because a turn must not start after the time of its commit, from which its timers count.
 */
export class ClaimClock {
  #logTime = 0;
  #observedAt = Number.NEGATIVE_INFINITY;
  #latest = 0;

  constructor(private readonly environment: Pick<Environment, 'scheduler' | 'options'>) {}

  observe(logTime: number): void {
    this.#logTime = logTime;
    this.#observedAt = this.environment.scheduler.now();
  }

  /** Never goes backwards, and is at most `leaseTimeout` ahead of a time that the log has had. */
  now(): number {
    const { scheduler, options } = this.environment;
    const elapsedMs = scheduler.now() - this.#observedAt;
    if (elapsedMs <= options.leaseTimeout) this.#latest = Math.max(this.#latest, this.#logTime + Math.floor(SLOWEST * elapsedMs));
    return this.#latest;
  }
}
