import { SLOWEST } from '@synod/core/consensus';
import type { Environment } from './environment.js';

/** Continues the log time between a host's commands on its monotonic clock, so that a wrong wall clock has no effect on claimed turns. */
export class ClaimClock {
  #logTime = 0;
  #observedAt = Number.NEGATIVE_INFINITY;
  #latest = 0;

  constructor(private readonly environment: Pick<Environment, 'scheduler' | 'options'>) {}

  observe(logTime: number): void {
    this.#logTime = logTime;
    this.#observedAt = this.environment.scheduler.now();
  }

  /** Assumes the slowest rate of log time, so that a turn hardly ever starts ahead of the log. Never goes backwards. */
  now(): number {
    return (this.#latest = Math.max(this.#latest, this.#continuedAt(SLOWEST)));
  }

  /** The log time if it has run at its usual rate. */
  expected(): number {
    return this.#continuedAt(1);
  }

  /** The result is at most `leaseTimeout` ahead of a time that the log has had. */
  #continuedAt(rate: number): number {
    const { scheduler, options } = this.environment;
    const elapsedMs = scheduler.now() - this.#observedAt;
    return this.#logTime + (elapsedMs <= options.leaseTimeout ? Math.floor(rate * elapsedMs) : 0);
  }
}
