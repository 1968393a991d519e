import type { JobStatus } from '@synod/core';
import { RETENTION_MS } from './completed-runs.js';
import { nodeOf, type Outcome } from './lock-commands.js';

/** Max number of jobs in the status, which also bounds the series of their metrics. */
const MAX_REPORTED_JOBS = 100;

/** Records the successes and failures of scheduled jobs and singletons. No command's result depends on them. */
export class JobOutcomes {
  /** The records by lock name, in the order of their first outcomes. */
  readonly #jobs: Map<string, JobStatus>;
  /** No record expires before this time. It only saves scans, so it is not a part of the state. */
  #earliestExpiry = 0;

  constructor(records: readonly JobStatus[] = []) {
    this.#jobs = new Map(records.map((job) => [`${job.kind}/${job.name}`, job]));
  }

  get records(): readonly JobStatus[] {
    return [...this.#jobs.values()];
  }

  /** The failing jobs come first. Undefined if there are no records. */
  get statuses(): readonly JobStatus[] | undefined {
    if (this.#jobs.size === 0) return undefined;
    const failingFirst = (a: JobStatus, b: JobStatus): number => b.consecutiveFailures - a.consecutiveFailures;
    return this.records.toSorted(failingFirst).slice(0, MAX_REPORTED_JOBS);
  }

  /** `lock` is `job/NAME` or `singleton/NAME`. */
  record(lock: string, holder: string, { hasFailed, nextInMs = 0 }: Outcome, time: number): void {
    const before = this.#jobs.get(lock);
    const kind = lock.startsWith('job/') ? 'job' : 'singleton';
    const job = { ...before, kind, name: lock.slice(kind.length + 1), node: nodeOf(holder), nextDueAt: time + nextInMs } as const;
    const outcome = hasFailed
      ? { consecutiveFailures: (before?.consecutiveFailures ?? 0) + 1, lastFailureAt: time }
      : { consecutiveFailures: 0, lastSuccessAt: time };
    this.#jobs.set(lock, { ...job, ...outcome });
    this.#earliestExpiry = Math.min(this.#earliestExpiry, job.nextDueAt + RETENTION_MS);
  }

  /** Forgets the jobs that have been overdue for `RETENTION_MS` or more at `time`. */
  prune(time: number): void {
    if (time < this.#earliestExpiry) return;
    this.#earliestExpiry = Number.POSITIVE_INFINITY;
    for (const [lock, { nextDueAt }] of this.#jobs) {
      if (nextDueAt + RETENTION_MS <= time) this.#jobs.delete(lock);
      else this.#earliestExpiry = Math.min(this.#earliestExpiry, nextDueAt + RETENTION_MS);
    }
  }
}
