/**
 * Max total bytes of large values whose hashing may be deferred until the state's digest is read. It bounds the time that the read takes.
 * A key counts as frequently overwritten if fewer bytes than this were written to large values of its database since its own last write.
 */
export const MAX_UNHASHED_BYTES = 32 << 20;

let isNeeded = true;

/** False within `withoutDigest`. */
export const isDigestNeeded = (): boolean => isNeeded;

/**
 * Runs `read`, which reads the node's status but does not use the state's current digest. That digest is omitted if values would have to be
 * hashed for it. The call is synchronous, so one global variable serves all replicas of a process.
 */
export const withoutDigest = <T>(read: () => T): T => {
  const outer = isNeeded;
  isNeeded = false;
  try {
    return read();
  } finally {
    isNeeded = outer;
  }
};
