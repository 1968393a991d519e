import { type Acquire, nodeOf } from './lock-commands.js';

const DAY_MS = 86_400_000;
/** Time in ms for which a scheduled job's last completed run is remembered. A run that was due longer ago than this is not started. */
export const RETENTION_MS = 7 * DAY_MS;
/** Max clock error in ms that scheduled jobs tolerate. A larger difference is treated as a sign that a machine's date is wrong. */
export const CLOCK_TOLERANCE_MS = 60_000;
/**
 * Number of runs that a job skips because a run in the far future is recorded as done, before that record is dropped as the result of a
 * wrong date. One skip is not enough evidence: the caller's clock may be the wrong one, and another instance may still run the job.
 */
const MAX_SKIPPED_RUNS = 2;

/** The newest completed run of a job. */
export interface CompletedRun {
  /** The time at which the run was due. */
  readonly run: number;
  /** When the run completed, in log time (the leader's timestamp on the log entry). */
  readonly at: number;
  /** The node that completed the run. Absent in records of earlier versions. */
  readonly node?: string;
  /**
   * How many runs of the job were skipped because they were due before this completed run, and the due time of the last one. Used to detect
   * that this run was recorded under a wrong date.
   */
  readonly skipped?: readonly [count: number, last: number];
}

/**
 * Records the newest completed run of each scheduled job, so that no run completes twice. Due times are compared only with each other,
 * never with the log's timestamps, which may be wrong.
 */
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

  markCompleted(job: string, run: number, holder: string, time: number): void {
    this.#jobs.delete(job);
    this.#jobs.set(job, { run, at: time, node: nodeOf(holder) });
  }

  /**
   * Handles a request to run a job whose last completed run is in the future by the caller's clock. If that run appears to have been
   * recorded under a wrong date, drops the record so that the job can run again. Otherwise the caller's clock is taken to be slow, and the
   * recorded run's due time is returned.
   */
  reconcileFutureRun({ lock: job, holder, run, now }: Acquire, isRunning: boolean): number | undefined {
    const record = this.#jobs.get(job);
    if (record === undefined || run === undefined || now === undefined) return undefined;
    if (record.run <= Math.max(run, now + CLOCK_TOLERANCE_MS)) return undefined;
    const [count, last] = record.skipped ?? [0, Number.NEGATIVE_INFINITY];
    const isUnattended = !isRunning && record.run > now + DAY_MS && run > last;
    const wasClockSetBack = record.node === nodeOf(holder);
    if (wasClockSetBack || (isUnattended && count >= MAX_SKIPPED_RUNS)) {
      this.#jobs.delete(job);
      return undefined;
    }
    if (isUnattended) this.#jobs.set(job, { ...record, skipped: [count + 1, run] });
    return record.run;
  }

  /** Forgets the jobs whose last run completed `RETENTION_MS` or more before `time`. */
  prune(time: number): void {
    for (const [job, { at }] of this.#jobs) {
      if (at > time - RETENTION_MS) return;
      this.#jobs.delete(job);
    }
  }
}
