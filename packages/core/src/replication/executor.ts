import type { CommandFailure } from './apply-errors.js';
import type { BatchCodec } from './codec.js';
import type { Outcome } from './log/batch-encoding.js';
import type { MachineCall } from './machine-call.js';
import type { RollbackLog } from './rollback-log.js';
import type { LogPosition, StateMachine, StateMachineCodecs } from './state-machine.js';

/** The batch codecs for commands and for their results. */
export interface CommandBatches {
  readonly commands: BatchCodec<unknown>;
  readonly results: BatchCodec<unknown>;
}

/** The objects that a replica shares with its successive executors. */
export interface ExecutorParts {
  readonly machine: StateMachine;
  readonly codecs: StateMachineCodecs;
  readonly batches: CommandBatches;
  /** Max total size of a batch's results. */
  readonly resultBytes: number;
  readonly history: RollbackLog;
}

/** The outcome of executing a batch. */
export interface BatchOutcome {
  /** The results of the batch's commands, encoded as they are sent to the callers. Never a view of a larger buffer. */
  readonly results: Uint8Array;
  /** The encoded results that the slot's digest covers. They omit thrown errors, whose messages differ between JavaScript engines. */
  readonly digested: Uint8Array;
  /** For a tracked value: the running digest after each command, of what the commands wrote and of which ones threw. Signed, for speed. */
  readonly writes?: readonly number[] | undefined;
  /** The commands whose result is the error that they threw. */
  readonly threw?: readonly CommandFailure[];
  /** Before log format 7, the encoded results that replicas compare, which include mutations by later commands of the batch. */
  readonly compared?: Uint8Array;
}

/** The execution rules of a log format. A replica replaces its executor at the slot where the format changes, and after a restore. */
export interface Executor {
  /** Call before each slot. */
  prepare(): void;
  /**
   * Executes a batch without the commands in `skipped`. If the replicas must first agree that some commands threw, rolls the state back to
   * before the slot, and returns these commands. Throws `ApplyError` if the state cannot be rolled back.
   */
  execute(payload: Uint8Array, at: LogPosition, skipped: ReadonlySet<number> | undefined): BatchOutcome | readonly CommandFailure[];
  /** Executes a recorded batch again, after an earlier copy of the state was restored. */
  replay(payload: Uint8Array, call: MachineCall): void;
  /** Answers an encoded query. Propagates the query's error. */
  query(bytes: Uint8Array): Outcome;
  /** Returns a snapshot of the state machine. With `since`, it holds an earlier state, and `since` encodes the calls made after it. */
  snapshot(): { readonly chunks: Iterable<Uint8Array>; readonly since?: Uint8Array };
  /** Call before a log's first batch, or when `format` replaces this executor's before any batch. Only for logs that record no initial state. */
  prepareInitial?(format?: number): void;
  /** Completes the restore of a snapshot that has `since`. Throws `MalformedError`. */
  replaySince?(since: Uint8Array): void;
}
