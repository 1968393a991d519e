import type { EncodedOutcome } from '../outcome.js';
import type { CallId } from './commands.js';

/** The store's record of a call: its outcome, or else the processes that have started a rerun of it. */
export type CallRecord = EncodedOutcome | readonly string[];

const BUCKET_MS = 1000;

/** Returns the end of the bucket that holds a deadline. */
const bucketOf = (expiresAt: number): number => Math.ceil(expiresAt / BUCKET_MS) * BUCKET_MS;

/** The records that deduplicate calls. They are grouped by deadline, so that they expire a whole group at a time. */
export class CallOutcomeTable {
  readonly buckets = new Map<number, Map<string, CallRecord>>();
  #firstBucket = Number.POSITIVE_INFINITY;

  get({ id, expiresAt }: CallId): CallRecord | undefined {
    return this.buckets.get(bucketOf(expiresAt))?.get(id);
  }

  set({ id, expiresAt }: CallId, record: CallRecord): void {
    const end = bucketOf(expiresAt);
    const bucket = this.buckets.get(end);
    if (bucket === undefined) this.buckets.set(end, new Map([[id, record]]));
    else bucket.set(id, record);
    this.#firstBucket = Math.min(this.#firstBucket, end);
  }

  expire(time: number): void {
    // Spec rule "forget: the call has expired"
    if (time <= this.#firstBucket) return;
    for (const end of this.buckets.keys()) if (end < time) this.buckets.delete(end);
    this.#firstBucket = Math.min(...this.buckets.keys());
  }
}
