import { readFileSync } from 'node:fs';

/**
 * Limit on connections at the peer port, from other nodes and client nodes: as a fraction of all file descriptors, and as an absolute max.
 */
const [PEERS_PART, MOST_PEERS] = [1 / 8, 1_024];
/** File descriptors reserved for operator connections, the log, and any other files that a node opens. */
const RESERVED_DESCRIPTORS = 150;

/**
 * Returns this process's limit on open files, which Node has already raised as far as it can; `Infinity` if the system does not report it.
 */
const openFiles = (): number => {
  try {
    return Number(/^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
};

/** Returns the max number of connections at the peer port, so that unauthenticated connections cannot use up all file descriptors. */
export const maxPeerConnections = (files = openFiles()): number => Math.max(16, Math.min(MOST_PEERS, Math.floor(files * PEERS_PART)));

/**
 * Returns `maxclients` capped by the limit on open files, since each client needs a file descriptor. `why` explains the cap if it is below
 * `wanted`.
 */
export const effectiveMaxClients = (wanted: number, files = openFiles()): { readonly maxclients: number; readonly why?: string } => {
  const most = files - Math.min(maxPeerConnections(files) + RESERVED_DESCRIPTORS, Math.ceil(files / 2));
  if (!(most < wanted)) return { maxclients: wanted };
  return {
    maxclients: most,
    why: `${most} instead of ${wanted}, since this process may open only ${files} files. Raise the limit with "ulimit -n"`,
  };
};
