import { type Acquire, nodeOf } from './lock-commands.js';

const DAY_MS = 86_400_000;
/** How long a job is remembered after its last run. Instances do not start older runs. */
export const RETENTION_MS = 7 * DAY_MS;
/** Max clock skew that is not treated as a sign of a wrong date. */
export const CLOCK_TOLERANCE_MS = 60_000;
/**
 * Number of runs to skip before dropping a record that no instance advances. A single skip could be a race with an instance whose clock is
 * right.
 */
const MAX_SKIPPED_RUNS = 2;

/** The newest completed run of a job. */
export interface CompletedRun {
  /** The time at which the run was due. */
  readonly run: number;
  /** The log time at which the run completed. */
  readonly at: number;
  /** The node that completed the run. Absent in records of earlier versions. */
  readonly node?: string;
  /** Runs with an earlier due time that were refused since this one completed: their count, and the due time of the last. */
  readonly skipped?: readonly [count: number, last: number];
}

/** Records how far each job has run, so that a run completes once. Due times are compared only with each other, never with log time, which may be wrong. */
export class CompletedRuns {
  /** The newest completed run of each job, in order of completion. */
  readonly #jobs: Map<string, CompletedRun>;

  constructor(entries: Iterable<readonly [job: string, CompletedRun]> = []) {
    this.#jobs = new Map(entries);
  }

  get entries(): readonly (readonly [job: string, CompletedRun])[] {
    return [...this.#jobs];
  }

  isDone(job: string, run: number): boolean {
    return run <= (this.#jobs.get(job)?.run ?? Number.NEGATIVE_INFINITY);
  }

  complete(job: string, run: number, holder: string, time: number): void {
    this.#jobs.delete(job);
    this.#jobs.set(job, { run, at: time, node: nodeOf(holder) });
  }

  /**
   * Handles a record that is in the future by the caller's clock: either that clock is slow, or the record was made under a wrong date. In
   * the first case returns the record's run; in the second drops the record.
   */
  reconcile({ lock: job, holder, run, now }: Acquire, isRunning: boolean): number | undefined {
    const record = this.#jobs.get(job);
    if (record === undefined || run === undefined || now === undefined) return undefined;
    if (record.run <= Math.max(run, now + CLOCK_TOLERANCE_MS)) return undefined;
    const [count, last] = record.skipped ?? [0, Number.NEGATIVE_INFINITY];
    const isUnattended = !isRunning && record.run > now + DAY_MS && run > last;
    const wasSetBack = record.node === nodeOf(holder);
    if (wasSetBack || (isUnattended && count >= MAX_SKIPPED_RUNS)) {
      this.#jobs.delete(job);
      return undefined;
    }
    if (isUnattended) this.#jobs.set(job, { ...record, skipped: [count + 1, run] });
    return record.run;
  }

  /** Evicts the jobs that have not run within the retention time. */
  prune(time: number): void {
    for (const [job, { at }] of this.#jobs) {
      if (at > time - RETENTION_MS) return;
      this.#jobs.delete(job);
    }
  }
}
