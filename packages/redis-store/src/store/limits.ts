/**
 * Bounds that every replica must agree on, because they decide what a command does. To change one is to change the state machine:
 * all nodes at once.
 */

/** Redis’s databases, numbered from 0. */
export const DATABASES = 16;

/** Bytes of a value, reached by APPEND too. */
export const MAX_VALUE_BYTES = 4 << 20;

/** Bytes after which a batch of requests is answered no further: what is left is not executed, and asked for again. */
export const MAX_REPLY_BYTES = 4 << 20;

/** Bytes after which a page of SCAN, HSCAN, SSCAN or ZSCAN ends. */
export const MAX_PAGE_BYTES = 1 << 20;

/** Keys that one SCAN looks at, whatever its COUNT says: about 2 ms. */
export const MAX_SCAN_COUNT = 10_000;

/**
 * Lua's instructions, and what other work counts as so many, that the scripts of a request may take: about a second. That may cost an election; but a job
 * queue that removes its history in one script would fail for good with less.
 */
export const MAX_SCRIPT_STEPS = 50_000_000;

/** The same of released editions, and what a batch takes before the rest of it is asked for again. */
export const SHORT_SCRIPT_STEPS = 5_000_000;

/** Elements, and their bytes, that a command which combines keys may visit: several seconds of work. */
export const MAX_COMMAND_ELEMENTS = 10_000_000;
export const MAX_COMMAND_BYTES = 1 << 30;

/** Steps (`work.ts`) that the commands of a transaction may take, besides its most expensive one and its scripts. */
export const MAX_TRANSACTION_STEPS = 50_000_000;

/** Bytes of scripts that EVALSHA knows. */
export const MAX_SCRIPT_CACHE_BYTES = 8 << 20;

/** ms of log time for which a watched key is remembered after the last WATCH of it. Later, EXEC answers that it has changed. */
export const WATCH_TIME = 300_000;

/** Watched keys of a database; beyond them, those watched longest ago count as changed. */
export const MAX_WATCHED_KEYS = 100_000;

/** Keys removed by one `advance`: about 5 ms on a slow machine. A key past its deadline is gone for every command; the rest is sweeping up. */
export const MAX_EXPIRED_AT_ONCE = 1_000;
