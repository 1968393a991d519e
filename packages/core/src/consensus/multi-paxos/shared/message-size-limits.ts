/** Target size in bytes of a message with entries, votes or snapshot data. The message is closed once it reaches this size. */
export const MESSAGE_CHUNK_BYTES = 256 * 1024;

/** Max bytes in a message other than its last entry, batch or result: earlier items, headers, names and counts. */
export const ENVELOPE_BYTES = MESSAGE_CHUNK_BYTES + 64 * 1024;

/** Approximate max bytes to send over a link in one burst. Much of a larger burst would be dropped. */
export const BURST_BYTES = 4 * 1024 * 1024;
