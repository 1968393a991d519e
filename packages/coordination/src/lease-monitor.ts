import type { ReplicatedClient } from '@synod/core';
import { type ExpireCommand, type ExpireResult, LEASES, type LeaseSummary } from './lease-queue.js';

/** The pause between two polls while leases exist, and while there are none. A lease ends later by at most as much. */
const POLL_MS = { busy: 100, idle: 500 };
const CALL_DEADLINE_MS = 1000;
/** Bounds the size of a command. */
const MAX_LENGTHS_PER_COMMAND = 1000;

export type MonitorClient = Pick<ReplicatedClient<ExpireCommand, ExpireResult, typeof LEASES, LeaseSummary | null>, 'query$' | 'submit$'>;

/** A monotonic clock with timers. */
export interface MonotonicClock {
  now(): number;
  schedule(work: () => void, delay: number): { unsubscribe(): void };
}

/** All leases of one length up to `revision` had begun when this node saw it, so they have lasted their full length at `endsAt`. */
interface Observation {
  readonly revision: number;
  readonly endsAt: number;
}

/**
 * Measures leases on the monotonic clock of its node, from the moment when it first sees them in the replica, and ends them through the log. A stale replica,
 * a restart or a delay can only make a lease longer. Every member runs one, so a change of the leader prolongs no lease.
 */
export class LeaseMonitor {
  /** By length, oldest first. */
  #observed = new Map<number, Observation[]>();
  #timer: { unsubscribe(): void } | undefined;
  #isStopped = false;

  constructor(
    private readonly client: MonitorClient,
    private readonly clock: MonotonicClock,
  ) {}

  start(): void {
    this.#pollIn(POLL_MS.idle);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.unsubscribe();
  }

  #pollIn(delay: number): void {
    if (!this.#isStopped) this.#timer = this.clock.schedule(() => this.#poll(), delay);
  }

  /** Errors are dropped: the node is starting, overloaded or cut off, and the next poll tries again. */
  #poll(): void {
    this.client.query$(LEASES, { consistency: 'sequential', deadline: CALL_DEADLINE_MS }).subscribe({
      next: (summary) => {
        this.#observe(summary ?? []);
        this.#expire();
      },
      error: () => this.#pollIn(POLL_MS.idle),
    });
  }

  #observe(summary: LeaseSummary): void {
    const now = this.clock.now();
    const before = this.#observed;
    this.#observed = new Map();
    for (const [length, oldest, newest] of summary) {
      const observations = before.get(length) ?? [];
      const firstLive = observations.findIndex(({ revision }) => revision >= oldest);
      observations.splice(0, firstLive < 0 ? observations.length : firstLive);
      if (newest > (observations.at(-1)?.revision ?? 0)) observations.push({ revision: newest, endsAt: now + length });
      this.#observed.set(length, observations);
    }
  }

  #expire(): void {
    const now = this.clock.now();
    const elapsed = new Map<number, number>();
    let delay = this.#observed.size === 0 ? POLL_MS.idle : POLL_MS.busy;
    for (const [length, observations] of this.#observed)
      for (const { revision, endsAt } of observations) {
        if (endsAt > now) {
          delay = Math.min(delay, Math.ceil(endsAt - now));
          break;
        }
        elapsed.set(length, revision);
      }
    if (elapsed.size === 0) return this.#pollIn(delay);
    const command: ExpireCommand = { do: 'expire', elapsed: [...elapsed].slice(0, MAX_LENGTHS_PER_COMMAND) };
    const again = (): void => this.#pollIn(delay);
    this.client.submit$(command, { deadline: CALL_DEADLINE_MS }).subscribe({ complete: again, error: again });
  }
}
