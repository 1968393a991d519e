import type { NotPlainError } from '../values/deep-copy.js';

/**
 * A value under the rules of log formats 1 to 7. Commands mutate it directly, and may store anything: objects that the program also
 * references, class instances, frozen constants. Format 7 normalizes ("settles") the value at the same slots on every replica, by replacing
 * it with the result of a snapshot round trip.
 */
export interface LegacyState<State> {
  /** The value that commands change. */
  readonly value: State;
  /** Announces that `settle` will be called after every slot from this point on. */
  track(): void;
  /** True if the value is small enough to be normalized after every slot. */
  readonly isSmall: boolean;
  /** Normalizes a large value immediately, and stops `settle` from doing so. Must be called at the same slots on every replica. */
  settleHere(): void;
  /** Makes `settle` responsible for normalizing a large value again. */
  settleElsewhere(): void;
  /**
   * Normalizes the value after the commands of a slot. If data was lost that this slot must have stored, returns the error, and the caller
   * rolls the slot back.
   */
  settle(slot: number): NotPlainError | undefined;
  /** Warns about an error returned by `settle`, if the slot is not rolled back. */
  tell(lost: NotPlainError): void;
  /** The error that `settle` would return. */
  readonly lost: NotPlainError | undefined;
  /** Runs a read. `name` identifies the read in the report if it tries to write. */
  ask<Answer>(query: (state: State) => Answer, name: () => string): Answer;
  pieces(): Iterable<Uint8Array>;
  restore(pieces: Iterable<Uint8Array>): void;
  copy(): State;
  /** Returns a digest of the state, or undefined if the state is large. */
  digest(): string | undefined;
}
