import { readFileSync } from 'node:fs';

/**
 * Limits on the connections that other Synod nodes may open to this node's peer port: a fraction of the process's file descriptors, and an
 * absolute max.
 */
const [PEER_DESCRIPTOR_FRACTION, MAX_PEER_CONNECTIONS] = [1 / 8, 1_024];
/** File descriptors reserved for operator connections, the log, and any other files that a node opens. */
const RESERVED_DESCRIPTORS = 150;

/**
 * Returns this process's limit on open files, which Node has already raised as far as it can; `Infinity` if the system does not report it.
 */
const openFileLimit = (): number => {
  try {
    return Number(/^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
};

/** Returns the max number of connections at the peer port, so that unauthenticated connections cannot use up all file descriptors. */
export const maxPeerConnections = (files = openFileLimit()): number =>
  Math.max(16, Math.min(MAX_PEER_CONNECTIONS, Math.floor(files * PEER_DESCRIPTOR_FRACTION)));

/**
 * Returns the max number of Redis clients: `wanted`, capped by the limit on open files, since each client needs a file descriptor. If the
 * cap applies, `why` explains it.
 */
export const effectiveMaxClients = (wanted: number, files = openFileLimit()): { readonly maxclients: number; readonly why?: string } => {
  const max = files - Math.min(maxPeerConnections(files) + RESERVED_DESCRIPTORS, Math.ceil(files / 2));
  if (!(max < wanted)) return { maxclients: wanted };
  return {
    maxclients: max,
    why: `${max} instead of ${wanted}, since this process may open only ${files} files. Raise the limit with "ulimit -n"`,
  };
};
