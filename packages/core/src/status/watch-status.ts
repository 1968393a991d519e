/** The watches that clients have parked on a replica. */
export interface WatchStatus {
  /** The number of parked reads. The identical watches of one client count once. */
  readonly parked: number;
  readonly clients: number;
  /** The estimated memory of this group's watches. */
  readonly bytes: number;
  /** The limit on the sum of `bytes` over the groups in this thread. */
  readonly maxBytes: number;
  /** The fraction of the thread's time that this group's parked reads have used recently. */
  readonly load: number;
}
