/** A state that a repair is about to replace. */
export interface ReplacedState {
  /** The state includes all slots below this one. */
  readonly next: number;
  readonly logTime: number;
  /** Takes the snapshot. */
  chunks(): Iterable<Uint8Array>;
}

/** Keeps the states that repairs replace, for diagnosis. */
export interface StateArchive {
  /** Saves a state in short steps, and returns its location after the last one. A step throws if the state cannot be saved. */
  save(state: ReplacedState, wallClockMs: number): Generator<void, string>;
}
