import { nodeProcess } from '../node-process.js';

/**
 * On Windows, a virus scanner or an indexer briefly keeps new files open, which makes renaming or deleting them fail. These functions repeat
 * such an operation for about 2.5 s. Never use them for a sync: a second sync would not report that the first one lost data.
 */

const RETRY_DELAYS_MS = [10, 20, 40, 80, 160, 320, 640, 1280];
/** A directory is not empty while the deletion of one of its files is pending. */
const BLOCKED_CODES: readonly unknown[] = ['EPERM', 'EACCES', 'EBUSY', 'ENOTEMPTY'];

/** Returns the delay before the next attempt, or rethrows `error` if there is none. */
const delayMsAfter = (error: unknown, attempt: number): number => {
  const isWindows = nodeProcess()?.platform === 'win32';
  const delayMs = RETRY_DELAYS_MS[attempt];
  if (isWindows && delayMs !== undefined && BLOCKED_CODES.includes((error as { readonly code?: unknown }).code)) return delayMs;
  throw error;
};

export const retryIfBlocked = async (renameOrDelete: () => Promise<void>): Promise<void> => {
  for (let attempt = 0; ; attempt++)
    try {
      return await renameOrDelete();
    } catch (error) {
      const delayMs = delayMsAfter(error, attempt);
      await new Promise<void>((resolve) => setTimeout(resolve, delayMs));
    }
};

/** Blocks the thread between attempts. */
export const retryIfBlockedSync = (renameOrDelete: () => void): void => {
  for (let attempt = 0; ; attempt++)
    try {
      renameOrDelete();
      return;
    } catch (error) {
      const delayMs = delayMsAfter(error, attempt);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs);
    }
};
