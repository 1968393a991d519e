import type { ReplicatedClient } from '@synod/core';
import { type ExpireCommand, type ExpireResult, LEASE_SUMMARY_QUERY, type LeaseSummary } from './leases-by-duration.js';

/** Poll interval while leases exist (`busy`) and while there are none (`idle`). A lease expires late by at most this much. */
const POLL_MS = { busy: 100, idle: 500 };
const CALL_DEADLINE_MS = 1000;
/** Max number of distinct lease durations that one `expire` command lists, which bounds the command's size. */
const MAX_LENGTHS_PER_COMMAND = 1000;

export type MonitorClient = Pick<
  ReplicatedClient<ExpireCommand, ExpireResult, typeof LEASE_SUMMARY_QUERY, LeaseSummary | null>,
  'query$' | 'submit$'
>;

export interface MonotonicClock {
  now(): number;
  schedule(work: () => void, delay: number): { unsubscribe(): void };
}

/**
 * Records when this node first saw the leases of one duration up to number `revision`. All of them had started by then, so all have run out
 * at `endsAt`, on this node's monotonic clock.
 */
interface LeaseObservation {
  readonly revision: number;
  readonly endsAt: number;
}

/**
 * Expires leases. Measures each lease on this node's monotonic clock, from when it first appears in the local replica, and then submits an
 * `expire` command. A stale replica, a restart or a delay can only lengthen a lease. Every member runs a monitor, so a leader change
 * extends no lease.
 */
export class LeaseExpirer {
  /**
   * For each lease duration in ms, when this node first saw each group of new leases, oldest first. Leases are timed from those moments.
   */
  #observed = new Map<number, LeaseObservation[]>();
  #timer: { unsubscribe(): void } | undefined;
  #isStopped = false;

  constructor(
    private readonly client: MonitorClient,
    private readonly clock: MonotonicClock,
  ) {}

  start(): void {
    this.#schedulePoll(POLL_MS.idle);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.unsubscribe();
  }

  #schedulePoll(delay: number): void {
    if (!this.#isStopped) this.#timer = this.clock.schedule(() => this.#poll(), delay);
  }

  /** Errors are ignored: the node is starting, overloaded or cut off, and the next poll retries. */
  #poll(): void {
    this.client.query$(LEASE_SUMMARY_QUERY, { consistency: 'sequential', deadline: CALL_DEADLINE_MS }).subscribe({
      next: (summary) => {
        this.#observeLeases(summary ?? []);
        this.#expireOverdue();
      },
      error: () => this.#schedulePoll(POLL_MS.idle),
    });
  }

  #observeLeases(summary: LeaseSummary): void {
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

  #expireOverdue(): void {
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
    if (elapsed.size === 0) return this.#schedulePoll(delay);
    const command: ExpireCommand = { do: 'expire', elapsed: [...elapsed].slice(0, MAX_LENGTHS_PER_COMMAND) };
    const again = (): void => this.#schedulePoll(delay);
    this.client.submit$(command, { deadline: CALL_DEADLINE_MS }).subscribe({ complete: again, error: again });
  }
}
