/**
 * V8 garbage collection flags for the store's processes. Frames and log records are outside V8's heap but count against its limits, so by
 * default the dead ones trigger a full collection ten times a second under load.
 *
 * With these flags the young generation has 16 MiB from the start, and keeps that size: more would lengthen pauses, and use more
 * memory. The old generation may grow to four times its live size, the largest factor that V8 picks by itself.
 */
export const NODE_FLAGS = ['--min-semi-space-size=16', '--max-semi-space-size=16', '--heap-growing-percent=300'] as const;
