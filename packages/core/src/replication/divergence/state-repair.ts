/** A scan that computes a digest of a state's whole contents, as they were when the scan began. */
export interface ContentScan {
  /** Does a few ms of work. Returns the digest once the scan is complete. If it throws, the scan is abandoned. */
  step(): string | undefined;
  /** Releases the scan's resources. Called once after the last step, whether or not the scan is complete. */
  close(): void;
}

/**
 * Hooks for a state that can be damaged, under Multi-Paxos. Replicas then compare their whole contents periodically, and a damaged one
 * copies the state of the majority, as any outvoted replica does. If no state has a majority, none is replaced.
 */
export interface StateRepair {
  /**
   * Returns the error that has made an on-disk state unusable, if a copy from another node would remove its cause. Must be cheap, because
   * it is called for every query.
   */
  damage(): Error | undefined;
  /**
   * Called when this replica's state is known to be wrong. The next `restore` replaces that state, and should keep a copy for inspection.
   */
  setAside(): void;
  /**
   * Starts computing a digest of the whole state, for comparison with other replicas; called between two slots. Returns undefined after a
   * restart, while the state on disk is still ahead of the commands being replayed.
   */
  scan(): ContentScan | undefined;
}
