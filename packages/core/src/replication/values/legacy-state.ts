import type { NotPlainError } from './plain-data.js';

/**
 * A value under the rules of log formats 1 to 7. Commands mutate it directly, and may store anything: objects that the program also
 * references, class instances, frozen constants. Format 7 normalizes ("settles") the value at the same slots on every replica, by replacing
 * it with the result of a snapshot round trip.
 */
export interface LegacyState<State> {
  /** The application's state, which commands mutate in place. */
  readonly value: State;
  /**
   * Starts tracking which parts of the value commands may change, so that `settle` can normalize them. From then on, `settle` must be
   * called after every slot.
   */
  track(): void;
  /** True if the value is small enough to be normalized (replaced by what a snapshot would restore) after every slot. */
  readonly isSmall: boolean;
  /**
   * Replaces a large value now by what a snapshot would restore, and turns off the periodic normalization in `settle` until
   * `resumeNormalizing`. Must be called at the same slots on every replica.
   */
  normalizeNow(): void;
  /** Lets `settle` again replace a large value periodically by what a snapshot would restore. `normalizeNow` turns that off. */
  resumeNormalizing(): void;
  /**
   * Normalizes the value after the commands of a slot: replaces it by what a snapshot would restore. Returns an error if this slot stored
   * data that snapshots cannot preserve; the caller then rolls the slot back.
   */
  settle(slot: number): NotPlainError | undefined;
  /**
   * Warns the operator that data was dropped because snapshots cannot preserve it. Called with the error from `settle` if the slot is not
   * rolled back.
   */
  warnLost(lost: NotPlainError): void;
  /** An error that describes data in the value that snapshots cannot preserve, as `settle` would return it. Reading it changes nothing. */
  readonly lost: NotPlainError | undefined;
  /** Runs a read. `name` identifies the read in the report if it tries to write. */
  runQuery<Answer>(query: (state: State) => Answer, name: () => string): Answer;
  snapshot(): Iterable<Uint8Array>;
  restore(pieces: Iterable<Uint8Array>): void;
  copy(): State;
  /** Returns a digest of the state, or undefined if the state is large. */
  digest(): string | undefined;
}
