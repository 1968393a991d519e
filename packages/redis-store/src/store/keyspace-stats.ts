/** Keyspace statistics of this replica, for monitoring. They are not part of the replicated state, and start at 0 with each process. */
export class KeyspaceStats {
  /**
   * True while a read-only query runs at this replica. Key hits and misses are counted only then, because commands from the log would be
   * counted at every replica.
   */
  reads = false;
  hits = 0;
  misses = 0;
  expired = 0;

  recordLookup(isHit: boolean): void {
    if (!this.reads) return;
    if (isHit) this.hits++;
    else this.misses++;
  }

  /** Runs `work` as a query, so that its lookups are counted. */
  asQuery<T>(work: () => T): T {
    this.reads = true;
    try {
      return work();
    } finally {
      this.reads = false;
    }
  }
}
