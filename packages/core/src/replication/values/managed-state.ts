import type { Codec } from '../codec.js';
import type { LegacyState } from '../legacy/legacy-state.js';
import type { Restoring } from '../state-machine.js';

/** A transaction over all commands of one slot: their writes are committed or rolled back together. */
export interface SlotTransaction {
  commit(): void;
  rollback(): void;
}

/** The state of a machine created by `state` or `replicated`, as a replica controls it. */
export interface ManagedState<State> {
  /** The state, for reading only. It may be a copy. */
  readonly value: State;
  /** The format of the log whose commands are executed. Undefined if no protocol has set it, as in a copy of the machine. */
  readonly format: number | undefined;
  /** The state under the legacy rules. Defined while the log format is below 8. */
  readonly legacy: LegacyState<State> | undefined;
  /** True if a command's writes are tracked, and rolled back if it throws. */
  readonly isTracked: boolean;
  /**
   * True if the replica's machine is a user's wrapper around the machine that owns this state. Earlier releases never normalized such a
   * value, so `legacy` is undefined for it.
   */
  isWrapped: boolean;
  /**
   * Describes a non-data value that a migration stored in the state, such as `value.users is a Map Iterator`. Undefined after a restore.
   */
  readonly migrationLoss: string | undefined;
  /** Switches to the rules of this format. Call it whenever the format changes, and after a restore. */
  follow(format: number): void;
  /** Keeps the rules of format 7 until `upgrade`, for a protocol whose log has no formats. */
  useLegacyRules(): void;
  /** Switches to format 8. Returns a function that reinstates the previous value, whose objects are not modified by the switch. */
  upgrade(): () => void;
  /**
   * Prepares the initial value; call it before the first command of a log. Returns true if it replaced the state, because the log's format
   * copies `initial` differently.
   */
  prepareInitial(): boolean;
  /**
   * Starts a transaction for one slot, or returns undefined unless `isTracked`. Outside a slot transaction, each command is its own
   * transaction.
   */
  beginSlot(): SlotTransaction | undefined;
  /** Returns a deep copy of the state. */
  copy(): State;
  /**
   * Returns a digest that is equal on all replicas that executed the same commands under the same rules. Undefined if the state is large.
   */
  digest(): string | undefined;
  /** Returns a 32-bit digest of the writes committed since the previous call, or 0 if writes are not tracked. */
  takeWriteDigest(): number;
}

/** A managed state as its own machine uses it. */
export interface SingleValue<State> extends ManagedState<State> {
  /** Runs a command. */
  change<Result>(command: (state: State) => Result): Result;
  /** Runs a read, which leaves the state unchanged. `name` identifies the read in the report if it tries to write. */
  ask<Answer>(query: (state: State) => Answer, name: () => string): Answer;
  /** True if any command is known to have written to the state. */
  readonly hasChanged: boolean;
  pieces(): Iterable<Uint8Array>;
  restoring(): Restoring;
}

/** Warns the operator, once for each kind of message. */
export type WarnOnce = (kind: string, message: string) => void;

/** A state that only the user's `stateCodec` understands. Its writes cannot be tracked, so it is rolled back like any custom state machine. */
export class CustomCodecState<State> implements SingleValue<State> {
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
