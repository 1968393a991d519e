/** Keyspace statistics of this replica, for monitoring. They are not part of the replicated state, and start at 0 with each process. */
export class KeyspaceStats {
  /** True while a query is running. Only queries count hits and misses, because log commands would be counted at every replica. */
  reads = false;
  /** Number of key lookups by queries that found the key. `misses` counts the others. */
  hits = 0;
  misses = 0;
  /** Number of keys that were removed because they expired. */
  expired = 0;

  lookedFor(isThere: boolean): void {
    if (!this.reads) return;
    if (isThere) this.hits++;
    else this.misses++;
  }

  /** Runs `work` as a query, so that its lookups are counted. */
  reading<T>(work: () => T): T {
    this.reads = true;
    try {
      return work();
    } finally {
      this.reads = false;
    }
  }
}
