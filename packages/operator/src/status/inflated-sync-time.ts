/** Typical mean event-loop lag in ms of a lightly loaded process. */
const TYPICAL_LAG_MS = 10;
/**
 * Number of asynchronous steps that it takes to write and sync a log record. Event-loop lag can delay each of them, which inflates the
 * measured sync time.
 */
const ASYNC_STEPS_PER_SYNC = 4;

/**
 * True if event-loop lag is so high that the measured sync time does not reflect the disk: a busy process notices late that the disk has
 * finished. Both arguments are means in ms.
 */
export const isSyncInflatedByLag = (sync: number, lag: number): boolean => lag > TYPICAL_LAG_MS && ASYNC_STEPS_PER_SYNC * lag > sync;
