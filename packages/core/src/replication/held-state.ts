import type { Codec } from './codec.js';
import type { LegacyState } from './legacy/legacy-state.js';
import type { Restoring } from './state-machine.js';

/** All commands of one slot: their writes are kept or reverted together. */
export interface SlotTransaction {
  commit(): void;
  rollback(): void;
}

/** The state of a machine that `state` or `replicated` made. */
export interface HeldState<State> {
  /** The state, to be read and not changed. It may be a copy. */
  readonly value: State;
  /** The format of the log whose commands are executed. Undefined if no protocol has set it, as in a copy. */
  readonly format: number | undefined;
  /** Defined while the log has a format below 8. */
  readonly legacy: LegacyState<State> | undefined;
  /** Whether a command's writes are tracked, and reverted if it throws. */
  readonly isTracked: boolean;
  /**
   * Whether the replica's machine is a user's wrapper around the machine of this state. Earlier releases never settled such a value, so
   * `legacy` is undefined for it.
   */
  isWrapped: boolean;
  /** What a migration put into the state that is not data, such as `value.users is a Map Iterator`. Undefined after a restore. */
  readonly migrationLoss: string | undefined;
  /** Switches to the rules of this format. Call it whenever the format changes, and after a restore. */
  follow(format: number): void;
  /** Keeps the rules of format 7 until `upgrade`, for a protocol whose log has no formats. */
  useLegacyRules(): void;
  /** Switches to format 8. Returns the function that reinstates the previous value, whose objects the switch leaves unchanged. */
  upgrade(): () => void;
  /** Call it before the first command of a log. Returns whether it replaced the state, because that format copies `initial` differently. */
  prepareInitial(): boolean;
  /** Undefined unless `isTracked`. Outside a slot transaction, each command is a transaction of its own. */
  beginSlot(): SlotTransaction | undefined;
  /** Runs a command. */
  change<Result>(command: (state: State) => Result): Result;
  /** Runs a read, which leaves the state unchanged. `name` names it if it tries to write. */
  ask<Answer>(query: (state: State) => Answer, name: () => string): Answer;
  /** Whether any command is known to have written to the state. */
  readonly hasChanged: boolean;
  pieces(): Iterable<Uint8Array>;
  restoring(): Restoring;
  /** A deep copy of the state. */
  copy(): State;
  /** Equal wherever the same commands were executed by the same rules; undefined if the state is large. */
  digest(): string | undefined;
  /** A 32-bit digest of the writes committed since the previous call; 0 if writes are not tracked. */
  takeWriteDigest(): number;
}

/** Warns the operator, once for each kind of message. */
export type Tell = (kind: string, message: string) => void;

/** A state that only the user's `stateCodec` understands. Its writes cannot be tracked, so it is rolled back like any custom state machine. */
export class CodedState<State> implements HeldState<State> {
  readonly legacy = undefined;
  readonly isTracked = false;
  readonly hasChanged = false;
  readonly migrationLoss = undefined;
  isWrapped = false;
  format: number | undefined;
  #value: State;

  constructor(
    initial: State,
    private readonly codec: Codec<State>,
  ) {
    this.#value = codec.decode(codec.encode(initial));
  }

  get value(): State {
    return this.#value;
  }

  follow(format: number): void {
    this.format = format;
  }

  useLegacyRules(): void {}

  upgrade(): () => void {
    return () => {};
  }

  prepareInitial(): boolean {
    return false;
  }

  beginSlot(): undefined {}

  change<Result>(command: (state: State) => Result): Result {
    return command(this.#value);
  }

  ask<Answer>(query: (state: State) => Answer): Answer {
    return query(this.#value);
  }

  pieces(): Iterable<Uint8Array> {
    return [this.codec.encode(this.#value)];
  }

  restoring(): Restoring {
    let first: Uint8Array | undefined;
    return {
      add: (piece) => {
        first ??= piece;
      },
      finish: () => {
        this.#value = this.codec.decode(first as Uint8Array);
      },
    };
  }

  copy(): State {
    return this.codec.decode(this.codec.encode(this.#value));
  }

  digest(): undefined {}

  takeWriteDigest(): number {
    return 0;
  }
}
