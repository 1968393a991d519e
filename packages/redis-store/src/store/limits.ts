/**
 * Limits that all replicas must agree on, because they affect the results of commands. Changing one changes the state machine, and must
 * happen on all nodes at once.
 */

/** Number of Redis databases, which are numbered from 0. */
export const DATABASE_COUNT = 16;

/** Max bytes of a value, including one grown by APPEND. */
export const MAX_VALUE_BYTES = 4 << 20;

/**
 * Max total bytes of the replies to one batch of pipelined requests. Once it is reached, the batch's remaining requests are not executed,
 * and the server sends them again.
 */
export const MAX_REPLY_BYTES = 4 << 20;

/** Max elements of a script's reply. Lua's memory holds fewer, so only a reply that repeats a table can exceed it. */
export const MAX_SCRIPT_REPLY_ELEMENTS = 1_000_000;

/** Max total bytes of the strings that a script passes to one command or library function. */
export const MAX_COPIED_BYTES = 32 << 20;

/** Size in bytes at which one reply of SCAN, HSCAN, SSCAN or ZSCAN is cut off, leaving the rest for the next cursor. */
export const MAX_PAGE_BYTES = 1 << 20;

/** Max number of keys that one SCAN examines, regardless of its COUNT: about 2 ms of work. */
export const MAX_SCAN_COUNT = 10_000;

/**
 * Max steps (Lua instructions, or equivalent other work) for the scripts of one request: about a second. That is long enough to trigger an
 * election, but with a lower limit a job queue that removes its history in one script would fail permanently.
 */
export const MAX_SCRIPT_STEPS = 50_000_000;

/**
 * Max work, in steps (roughly Lua instructions), for scripts in the first two versions of the Lua sandbox. Also the work after which a
 * batch of requests stops, so that its remaining requests are sent again.
 */
export const SHORT_SCRIPT_STEPS = 5_000_000;

/** Max number of elements that one command may visit when it combines several keys, as SUNION does: several seconds of work. */
export const MAX_COMMAND_ELEMENTS = 10_000_000;
/** Max total bytes of the elements that one command may visit when it combines several keys, as SUNION does. */
export const MAX_COMMAND_BYTES = 1 << 30;

/**
 * Max work for one MULTI … EXEC transaction, in steps of about 20 ns (`work-counter.ts`). Its scripts and its most expensive command are
 * not counted.
 */
export const MAX_TRANSACTION_STEPS = 50_000_000;

/** Max total bytes of the scripts that are cached for EVALSHA. */
export const MAX_SCRIPT_CACHE_BYTES = 8 << 20;

/** Time in ms, on the replicated clock, for which a key stays watched after its last WATCH. After that, EXEC treats the key as changed. */
export const WATCH_TTL_MS = 300_000;

/** Max number of watched keys per database. Beyond it, the least recently watched keys count as changed. */
export const MAX_WATCHED_KEYS = 100_000;

/**
 * Max number of expired keys that a database removes each time its clock advances: about 5 ms on a slow machine. An expired key is already
 * invisible to commands, so removal is only cleanup.
 */
export const MAX_EXPIRED_KEYS_PER_ADVANCE = 1_000;
