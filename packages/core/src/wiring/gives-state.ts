/** A fragment of a point-in-time snapshot of a group's state. */
export interface StateFragment {
  /** The snapshot holds the state after slot `next - 1`. Equal in all fragments of a snapshot. */
  readonly next: number;
  /** The log time of the snapshot, in ms since 1970. */
  readonly logTime: number;
  readonly bytes: Uint8Array;
  /** True if this is the last fragment of a chunk. */
  readonly ends: boolean;
}

/** The client of a group that can stream a full snapshot while it keeps serving. Used by `node.backup`. */
export interface GivesState {
  /** The role whose checkpoint the snapshot becomes when it is restored. */
  readonly stateOf: string;
  /**
   * Returns a log position above every command that was acknowledged to any client before this call. Rejects with `RefusedError`
   * (`UNAVAILABLE`) if the cluster does not answer within `deadline` ms.
   */
  reached(deadline: number): Promise<number>;
  /**
   * Streams the state as of slot `atLeast - 1` or later. Fragments are read on demand while the group keeps running. Fails with
   * `RefusedError` or `StoppedError`.
   */
  state(atLeast: number): AsyncIterable<StateFragment>;
}
