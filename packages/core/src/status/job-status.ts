/** The outcomes of a scheduled job or a singleton, on all instances. Times are in log time. The status is public, so it has no error. */
export interface JobStatus {
  readonly kind: 'job' | 'singleton';
  readonly name: string;
  /** The instance, a member or a client, that reported the newest outcome. Its log has the error. */
  readonly node: string;
  /** Number of runs that have thrown since the last success. A run with retries counts once. */
  readonly consecutiveFailures: number;
  /** When a run last succeeded, or a singleton last reported that it keeps running. */
  readonly lastSuccessAt?: number;
  readonly lastFailureAt?: number;
  /** When the next outcome is expected at the earliest. The record is dropped a week later. */
  readonly nextDueAt: number;
}
