import type { EncodedOutcome } from '../encoding/outcome.js';
import type { CallId } from './commands.js';

/** The store's record of a call: its outcome, or else the same list as `StoredMessage.reruns`. */
export type CallRecord = EncodedOutcome | readonly string[];

const BUCKET_MS = 1000;
/** The approximate memory that a record needs besides its strings. */
const RECORD_OVERHEAD_BYTES = 64;

const sizeOfRecord = (id: string, record: CallRecord | undefined): number =>
  record === undefined ? 0 : RECORD_OVERHEAD_BYTES + id.length + record.length;

/** Returns the end of the bucket that holds a deadline. */
const bucketOf = (expiresAt: number): number => Math.ceil(expiresAt / BUCKET_MS) * BUCKET_MS;

/** The records that deduplicate calls. They are grouped by deadline, so that they expire a whole group at a time. */
export class CallOutcomeTable {
  bytes = 0;
  readonly buckets = new Map<number, { bytes: number; readonly records: Map<string, CallRecord> }>();
  #firstBucket = Number.POSITIVE_INFINITY;

  /** The log time from which `expire` removes a record, or Infinity if there is none. */
  get nextExpiry(): number {
    return this.#firstBucket + 1;
  }

  get({ id, expiresAt }: CallId): CallRecord | undefined {
    return this.buckets.get(bucketOf(expiresAt))?.records.get(id);
  }

  set({ id, expiresAt }: CallId, record: CallRecord): void {
    const end = bucketOf(expiresAt);
    const bucket = this.buckets.getOrInsertComputed(end, () => ({ bytes: 0, records: new Map() }));
    const growth = sizeOfRecord(id, record) - sizeOfRecord(id, bucket.records.get(id));
    bucket.records.set(id, record);
    bucket.bytes += growth;
    this.bytes += growth;
    this.#firstBucket = Math.min(this.#firstBucket, end);
  }

  expire(time: number): void {
    // Spec rule "forget: the call has expired"
    if (time <= this.#firstBucket) return;
    for (const [end, { bytes }] of this.buckets) if (end < time && this.buckets.delete(end)) this.bytes -= bytes;
    this.#firstBucket = Math.min(...this.buckets.keys());
  }
}
