/** Interval in ms between a learner's progress reports. */
export const PROGRESS_REPORT_INTERVAL_MS = 2000;
/** Time in ms after which a joining node's announcement expires, because the node may be gone. */
export const ANNOUNCEMENT_TTL_MS = 5000;
/** Time in ms after which a leader's notice of a full witness expires, unless the leader repeats it. */
export const SHORTAGE_NOTICE_TTL_MS = 2000;
/** Max time in ms that a long poll is held. The reader then gets an empty page, which shows that this learner is alive. */
export const LONG_POLL_TIMEOUT_MS = 1000;
