import type { Codec } from '../codec.js';
import { followsFormat12 } from '../format-rules.js';
import type { IdempotencyTable } from '../idempotency/idempotency-table.js';
import type { CommandRecord } from '../idempotency/keyed-commands.js';
import type { Declaration } from '../log/initial-state-assembler.js';
import type { IncrementalRestore } from '../state-machine.js';
import type { CommandEnvironment } from './command-environment.js';
import type { EncodedFields } from './initial-fields.js';
import type { LegacyState } from './legacy-state.js';

/** A transaction over all commands of one slot: their writes are committed or rolled back together. */
export interface SlotTransaction {
  /** A digest of the writes so far, and of the order in which the last command has added keys. */
  readonly digest: number;
  commit(): void;
  rollback(): void;
  /** Marks the start of a command. */
  savepoint(): void;
  /** Undoes the writes since the last savepoint. The transaction continues. */
  rollbackToSavepoint(): void;
}

/** The recording of one batch's writes. */
export interface Recording {
  /** Must be called once, after those of the recordings that began later. */
  end(): void;
  /** Call after `end`. See `DraftTransaction.record`. */
  encode(maxBytes: number): Uint8Array | undefined;
}

/** A transaction that turns the writes of commands into bytes, or performs the writes in such bytes. Its `digest` is 0. */
export interface DraftTransaction extends SlotTransaction {
  /**
   * Calls `run`, which executes commands, and returns their net writes (`write-format.ts`). They build on all earlier writes of the
   * transaction. If they exceed `maxBytes`, it returns undefined. The transaction must then be rolled back, as it must if `run` throws.
   */
  record(run: () => void, maxBytes: number): Uint8Array | undefined;
  /** The first step of `record`, for a transaction that spans several values. */
  beginRecording(): Recording;
  /** Performs writes that `record` has returned. Throws `MalformedError` if they do not fit. The transaction must then be rolled back. */
  applyWrites(bytes: Uint8Array): void;
}

/**
 * The state of a machine created by `state` or `replicated`, with the operations that a replica needs to manage it: transactions, log
 * format changes and digests.
 */
export interface ManagedState<State> {
  /** The application's current state, or a copy of it. Callers must not mutate it. */
  readonly value: State;
  /**
   * The format version of the log whose commands are executed, which selects the execution rules. Undefined if no protocol has set it, as
   * in a copy of the machine.
   */
  readonly format: number | undefined;
  /** The state with the operations that log formats 1 to 7 need, in which writes are not tracked. Undefined from format 8 on. */
  readonly legacy: LegacyState<State> | undefined;
  /** True if the state records each command's writes in an undo log, and rolls them back if the command throws. */
  readonly isTracked: boolean;
  /**
   * True if a user's wrapper surrounds the state machine that owns this state. `legacy` is then undefined, because earlier releases never
   * normalized a wrapped machine's value (replaced it by what a snapshot would restore).
   */
  isWrapped: boolean;
  /**
   * Describes a non-data value that the user's `migrate` function returned and that was dropped, such as `value.users is a Map Iterator`.
   * Undefined after a restore.
   */
  readonly migrationLoss: string | undefined;
  /**
   * True if the value and its results hold the types of `data-types.ts`, and nothing else. It follows `setFormat`, and a protocol without log
   * formats assigns it.
   */
  hasFormat12Types: boolean;
  /** Switches to the execution rules of the given log format. Call it whenever the log's format changes, and after a restore. */
  setFormat(format: number): void;
  /**
   * Executes commands without tracking their writes, as in log format 7, until `upgrade` is called. Used by protocols whose log has no
   * format version.
   */
  useLegacyRules(): void;
  /**
   * Converts the state to log format 8, in which writes are tracked. Returns a function that undoes the conversion by reinstating the
   * previous value, whose objects the conversion does not modify. With `isNewGroup`, the rules of format 11 for keys and instances begin too.
   */
  upgrade(isNewGroup?: boolean): () => void;
  /**
   * Call before a log's first command. Each log format copies the user's `initial` value in its own way; returns true if the state had to
   * be replaced by the copy that this log's format requires.
   */
  prepareInitial(): boolean;
  /**
   * Starts a transaction for one slot, or returns undefined unless `isTracked`. Outside a slot transaction, each command is its own
   * transaction. `slot` is its log position, from which new objects get their ids. The executor of older formats omits it.
   */
  beginSlot(slot?: number): SlotTransaction | undefined;
  /** Starts a transaction for drafts (log format 12), or returns undefined unless `isTracked`. */
  beginDraft(): DraftTransaction | undefined;
  /** True while a transaction of `beginSlot` or `beginDraft` is open. */
  readonly isInSlot?: boolean;
  /** Returns true if `error` is what a command outside a slot transaction threw last, and that command was rolled back. */
  hasRolledBack(error: unknown): boolean;
  /** Returns a snapshot that is equal for equal values, however they were written. Undefined unless the value is the whole state. */
  contents?(): Iterable<Uint8Array> | undefined;
  /**
   * Executes the declaration of a barrier in `slot`. The first one starts the rules of log format 11, and only records its fields. Returns
   * true if a field was added to the value.
   */
  declare?(declaration: Declaration, slot: number): boolean;
  /** Returns the fields of this program's `initial` that the log has not recorded as far as this state knows, if any. */
  newFields?(maxBytes: number): EncodedFields | undefined;
  /** The outcomes of commands by idempotency key. Undefined before the first declaration. */
  readonly idempotency?: IdempotencyTable<CommandRecord> | undefined;
  /** The time and the randomness of commands and migrations. Undefined if they see the real globals. */
  readonly environment?: Pick<CommandEnvironment, 'run' | 'migrate'> | undefined;
  /** Returns a deep copy of the state. */
  copy(): State;
  /**
   * Returns a digest that is equal on all replicas that executed the same commands under the same rules. Undefined if the state is large.
   */
  digest(): string | undefined;
  /** Returns a 32-bit digest of the writes committed since the previous call, or 0 if writes are not tracked. */
  takeWriteDigest(): number;
}

/**
 * Extends `ManagedState` with the operations that the state machine itself calls: running commands and reads, and taking and restoring
 * snapshots.
 */
export interface SingleValue<State> extends ManagedState<State> {
  /** Calls `command` with the state, which it may mutate, and returns its result. `onRollback` gets an error outside a slot. */
  runCommand<Result>(command: (state: State) => Result, onRollback?: (error: unknown) => void): Result;
  /** Runs a read, which leaves the state unchanged. `name` identifies the read in the report if it tries to write. */
  runQuery<Answer>(query: (state: State) => Answer, name: () => string): Answer;
  /** True if any command is known to have written to the state. */
  readonly hasChanged: boolean;
  snapshot(): Iterable<Uint8Array>;
  restoring(): IncrementalRestore;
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
  hasFormat12Types = false;
  format: number | undefined;
  #value: State;

  /** If `isBlank` is true, `initial` is a placeholder until the state is restored, and the codec may not support it. */
  constructor(
    initial: State,
    private readonly codec: Codec<State>,
    isBlank = false,
  ) {
    this.#value = isBlank ? initial : codec.decode(codec.encode(initial));
  }

  get value(): State {
    return this.#value;
  }

  setFormat(format: number): void {
    this.format = format;
    this.hasFormat12Types = followsFormat12(format);
  }

  useLegacyRules(): void {}

  upgrade(): () => void {
    return () => {};
  }

  prepareInitial(): boolean {
    return false;
  }

  beginSlot(): undefined {}

  beginDraft(): undefined {}

  hasRolledBack(): boolean {
    return false;
  }

  runCommand<Result>(command: (state: State) => Result): Result {
    return command(this.#value);
  }

  runQuery<Answer>(query: (state: State) => Answer): Answer {
    return query(this.#value);
  }

  snapshot(): Iterable<Uint8Array> {
    return [this.codec.encode(this.#value)];
  }

  restoring(): IncrementalRestore {
    let first: Uint8Array | undefined;
    return {
      add: (chunk) => {
        first ??= chunk;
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
