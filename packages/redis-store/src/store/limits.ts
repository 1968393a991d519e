/**
 * Limits that all replicas must agree on, because they affect the results of commands. Changing one changes the state machine, and must
 * happen on all nodes at once.
 */

/** Number of Redis databases, which are numbered from 0. */
export const DATABASE_COUNT = 16;

/** Max bytes of a value, including one grown by APPEND. */
export const MAX_VALUE_BYTES = 4 << 20;

/** Max reply bytes for a batch of requests. Beyond it, the remaining requests are not executed, and are sent again. */
export const MAX_REPLY_BYTES = 4 << 20;

/** Bytes after which a page of SCAN, HSCAN, SSCAN or ZSCAN ends. */
export const MAX_PAGE_BYTES = 1 << 20;

/** Max number of keys that one SCAN examines, regardless of its COUNT: about 2 ms of work. */
export const MAX_SCAN_COUNT = 10_000;

/**
 * Max steps (Lua instructions, or equivalent other work) for the scripts of one request: about a second. That is long enough to trigger an
 * election, but with a lower limit a job queue that removes its history in one script would fail permanently.
 */
export const MAX_SCRIPT_STEPS = 50_000_000;

/**
 * The script step limit of the first two editions. Also the number of steps after which a batch stops, and its remaining requests are sent
 * again.
 */
export const SHORT_SCRIPT_STEPS = 5_000_000;

/** Max number of elements that a command which combines keys may visit: several seconds of work. */
export const MAX_COMMAND_ELEMENTS = 10_000_000;
/** Max total bytes of the elements that a command which combines keys may visit. */
export const MAX_COMMAND_BYTES = 1 << 30;

/** Max steps (`work.ts`) for the commands of a transaction, not counting its most expensive command and its scripts. */
export const MAX_TRANSACTION_STEPS = 50_000_000;

/** Max total bytes of the scripts that are cached for EVALSHA. */
export const MAX_SCRIPT_CACHE_BYTES = 8 << 20;

/** Log time in ms for which a key stays watched after its last WATCH. After that, EXEC treats the key as changed. */
export const WATCH_TTL_MS = 300_000;

/** Max number of watched keys per database. Beyond it, the least recently watched keys count as changed. */
export const MAX_WATCHED_KEYS = 100_000;

/**
 * Max number of expired keys that one `advance` removes: about 5 ms on a slow machine. An expired key is already invisible to commands, so
 * removal is only cleanup.
 */
export const MAX_EXPIRED_KEYS_PER_ADVANCE = 1_000;
