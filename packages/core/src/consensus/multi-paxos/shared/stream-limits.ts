/** The limits that the leader and the learners share when they batch a sustained stream of small commands. */

/** Max time in ms from one slot of a stream to the next. At lower rates, batching saves less than its timers cost. */
export const MAX_STREAM_GAP_MS = 10;
/** The number of consecutive close slots that start a stream. */
export const MIN_STREAM_SLOTS = 128;
/** Time in ms for which a replica counts as awaited after something has waited for it. It is long, so that even rare reads stay fast. */
const AWAITED_MS = 600_000;
/**
 * A single proposal below this size in bytes, with no other in flight, counts as a lone caller's. A larger one batches many callers, so
 * acceptors that are not needed for a quorum may get it later.
 */
export const MIN_DEFERRED_PROPOSAL_BYTES = 1024;
/** Interval in ms at which a learner renews its `FollowerPermitsLag`. */
export const LAG_PERMIT_INTERVAL_MS = 1000;
/** Time in ms for which `FollowerPermitsLag` is valid. It bounds an awaited replica's lag if the revocation is lost, or its node restarts. */
export const LAG_PERMIT_TTL_MS = 2 * LAG_PERMIT_INTERVAL_MS;

/** The thresholds that decide when batching starts. They affect only performance. */
export interface StreamThresholds {
  readonly maxGapMs: number;
  readonly minSlots: number;
  readonly awaitedMs: number;
}

export const DEFAULT_STREAM_THRESHOLDS: StreamThresholds = {
  maxGapMs: MAX_STREAM_GAP_MS,
  minSlots: MIN_STREAM_SLOTS,
  awaitedMs: AWAITED_MS,
};

/** The key under which the simulator puts lower thresholds into a role's context, because its histories are too slow for the defaults. */
export const STREAM_THRESHOLDS = Symbol.for('@synod/core/stream-thresholds');

export const streamThresholdsOf = (context: object): StreamThresholds =>
  (context as { readonly [STREAM_THRESHOLDS]?: StreamThresholds })[STREAM_THRESHOLDS] ?? DEFAULT_STREAM_THRESHOLDS;
