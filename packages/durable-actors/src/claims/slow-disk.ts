import type { RuntimeContext } from '../context/runtime-context.js';
import { STALL_TIMEOUT_MS } from './host-session.js';

/** A record waits for the sync in progress, and then for its own. */
const SYNCS_PER_RECORD = 2;

/**
 * Returns true if this host's disk is slow enough to stall it, and another host's is not. A replica follows the leader without its disk,
 * but waits for it after any lost proposal. Calls that leave the host before then do not wait for the stall to be detected.
 */
export const isOutpacedOnDisk = ({ self, directory, slowSyncMs }: RuntimeContext): boolean => {
  const isSlow = (node: string): boolean => SYNCS_PER_RECORD * (slowSyncMs?.(node) ?? 0) >= STALL_TIMEOUT_MS;
  return isSlow(self) && directory.hosts.some((host) => host !== self && !slowSyncMs?.(host));
};
