import type { NotPlainError } from '../copied-data.js';

/**
 * A value under the rules of formats 1 to 7. Commands change it directly, and may store anything: objects that the program also keeps,
 * instances of classes, frozen constants. Format 7 *settles* it, that is, replaces it by what a snapshot would make of it, at the same slots
 * on every replica.
 */
export interface LegacyState<State> {
  /** The value that commands change. */
  readonly value: State;
  /** From now on `settle` is called after each slot. */
  track(): void;
  /** Whether it is small enough to be settled after each slot. */
  readonly isSmall: boolean;
  /** Settles a larger value now, and stops `settle` from doing so. Must be called at the same slots on every replica. */
  settleHere(): void;
  /** Makes `settle` handle a larger value again. */
  settleElsewhere(): void;
  /** Called after the commands of a slot. Returns what was lost, if this slot must have stored it; the caller then rolls the slot back. */
  settle(slot: number): NotPlainError | undefined;
  /** Warns about what `settle` returned, if the slot is not rolled back. */
  tell(lost: NotPlainError): void;
  /** What `settle` would return. */
  readonly lost: NotPlainError | undefined;
  /** Runs a read. `name` names it if it is caught writing. */
  ask<Answer>(query: (state: State) => Answer, name: () => string): Answer;
  pieces(): Iterable<Uint8Array>;
  restore(pieces: Iterable<Uint8Array>): void;
  copy(): State;
  /** Undefined if the state is large. */
  digest(): string | undefined;
}
