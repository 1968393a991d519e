/** Size in bytes of the entries in one message, at which a new message is started. */
export const CHUNK_BYTES = 64 * 1024;

/**
 * Max number of slots beyond the executed ones for which a learner counts votes. It ignores votes for later slots, and requests those
 * entries when it catches up.
 */
export const MAX_COUNTED_SLOTS = 8192;
