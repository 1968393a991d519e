/** A fragment of a point-in-time snapshot of a group's state. */
export interface StateFragment {
  /** The snapshot holds the state after slot `next - 1`. Equal in all fragments of a snapshot. */
  readonly next: number;
  /** The log's timestamp as of the snapshot, in ms since 1970. */
  readonly logTime: number;
  readonly bytes: Uint8Array;
  /** True if this fragment completes one of the snapshot's chunks. A chunk may be split across several fragments. */
  readonly ends: boolean;
}

/** The client of a group that can stream a full snapshot while it keeps serving. Used by `node.backup`. */
export interface GivesState {
  /** The name of the role that receives the snapshot as its checkpoint when a backup is restored. */
  readonly stateOf: string;
  /**
   * Asks the cluster how far the group's log reaches: returns a position above every command acknowledged to any client before this call.
   * Rejects with `RefusedError` (`UNAVAILABLE`) if the cluster does not answer within `deadline` ms.
   */
  reached(deadline: number): Promise<number>;
  /**
   * Streams the state as of slot `atLeast - 1` or later. Fragments are read on demand while the group keeps running. Fails with
   * `RefusedError` or `StoppedError`.
   */
  state(atLeast: number): AsyncIterable<StateFragment>;
}
