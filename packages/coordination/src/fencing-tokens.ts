/**
 * Fencing tokens reserved per ms of wall-clock time, when a restored cluster derives its token counter from the clock. No cluster sustains
 * this grant rate, and the product with a timestamp is a safe integer until the year 2255.
 */
const TOKENS_PER_MS = 1000;
/**
 * Min increase of the token counter at a restore. Keeps tokens increasing if the restoring machine's clock is behind that of an earlier
 * restore.
 */
const MIN_RESTORE_GAP_TOKENS = 2 ** 40;

/**
 * Returns the fencing-token counter for a cluster that is restored from a state with `count`. The old cluster granted an unknown number of
 * tokens after the backup, and the same backup may have been restored before, so only the clock gives a number above all of them.
 */
export const tokenFloorAfterRestore = (count: number): number =>
  Math.max(count + MIN_RESTORE_GAP_TOKENS, Math.floor(Date.now()) * TOKENS_PER_MS);
