import { ByteReader, ByteWriter } from '../encoding/byte-reader-writer.js';
import * as fields from '../encoding/field-codecs.js';
import type { StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { CallSessions, type LoggedCalls } from './calls/call-sessions.js';
import { type BatchDigest, CommandExecutor } from './command-executor.js';

/**
 * The position in the log that a snapshot corresponds to: the number of entries executed (`length`), and a `hash` that the protocol
 * supplies, for example of those entries.
 */
export interface LogPlace {
  readonly length: number;
  readonly hash: number;
}

/** A snapshot of a `LogExecutor`: the state after the first `length` log entries, as chunks. */
export interface FrozenLog extends LogPlace {
  readonly pieces: Iterable<Uint8Array>;
}

/** A log entry: a batch of calls, or the command that upgrades the state machine to data format 8 (`CommandExecutor.upgrade`). */
export interface LoggedEntry extends Omit<LoggedCalls, 'type'> {
  readonly type: LoggedCalls['type'] | 'upgrade';
}

/** Called after each batch of commands that has a digest. `describe` names its slot and commands. */
export type DigestListener = (slot: number, digest: BatchDigest, describe: () => string) => void;

const headField = fields.structure<LogPlace & { readonly time: number }>({
  length: fields.index,
  hash: fields.index,
  time: fields.index,
});

/** Reads from a snapshot's first chunk how many log entries the snapshot includes, and their hash. Throws `MalformedError`. */
export const placeOfLog = (chunk: Uint8Array): LogPlace => headField.read(new ByteReader(chunk));

/**
 * Executes a log of batches in order, for protocols that agree on a log by their own means. Its state consists of the state machine and a
 * session per proposer, so a batch executes once even if the log contains duplicates.
 */
export class LogExecutor {
  readonly sessions = new CallSessions();
  #length = 0;
  /** The highest timestamp of any command executed so far. It is part of the replicated state, and is saved in snapshots. */
  #time = 0;
  readonly #executor: CommandExecutor;
  /** Collects a rollback function for each command while a batch is executed speculatively; otherwise undefined. */
  #undos: (() => void)[] | undefined;

  constructor(
    machine: StateMachine,
    codecs: StateMachineCodecs,
    /** Max total size of a batch's results, because a message cannot carry more. */
    private readonly resultBytes: number,
    private readonly onDigest?: DigestListener,
  ) {
    this.#executor = new CommandExecutor(machine, codecs, 'slot', machine.undo && ((command) => this.#prepareUndo(machine, command)));
  }

  /** True once a log entry has upgraded the state machine to data format 8, which has lossless encoding and transactional commands. */
  get isUpgraded(): boolean {
    return this.#executor.isUpgraded;
  }

  /** See `CommandExecutor.format`. */
  get format(): number {
    return this.#executor.format;
  }

  /** Number of log entries executed so far. */
  get length(): number {
    return this.#length;
  }

  /** Executes the next batch. Throws `ExecutionError`. */
  run(calls: LoggedEntry): void {
    const { type, payloads } = calls;
    if (type === 'upgrade') return void this.#upgradeDataFormat(payloads);
    const index = this.#length;
    const time = Math.max(this.#time, calls.time);
    this.#time = time;
    this.sessions.run(calls, index, () => {
      const outcomes = this.#executor.run({ type, payloads }, { index, time }, this.resultBytes);
      const digest = type === 'command' ? this.#executor.digest : undefined;
      if (digest !== undefined) this.onDigest?.(index, digest, () => this.#executor.describe(payloads, index));
      return outcomes;
    });
    this.#length++;
  }

  /**
   * Executes the next batch speculatively; requires a state machine with `undo`. Returns a function that rolls it back, once all later
   * commands have been rolled back.
   */
  runSpeculatively(calls: LoggedEntry): () => void {
    if (calls.type === 'upgrade') return this.#upgradeDataFormat(calls.payloads);
    const [time, undoSessions] = [this.#time, this.sessions.undo(calls)];
    const undos: (() => void)[] = [];
    this.#undos = undos;
    this.run(calls);
    this.#undos = undefined;
    return () => {
      for (const undo of undos.reverse()) undo();
      undoSessions();
      this.#time = time;
      this.#length--;
    };
  }

  /** Takes a snapshot of the state machine and the deduplication sessions, which later batches do not change. `hash` is stored with it. */
  freeze(hash = 0): FrozenLog {
    const head = { length: this.#length, hash, time: this.#time };
    const writer = new ByteWriter(headField.size(head));
    headField.write(head, writer);
    return { length: this.#length, hash, pieces: this.#executor.snapshot(() => writer.bytes, this.sessions.freeze()) };
  }

  /** Closes a snapshot that will not be read, so that later commands no longer keep copies of the values that they overwrite. */
  release({ pieces }: FrozenLog): void {
    this.#executor.release(pieces);
  }

  /** Replaces the state with a snapshot from `freeze`, and returns which log prefix it covers. Throws `MalformedError`. */
  restore(frozen: Iterable<Uint8Array>): LogPlace {
    let head = { length: 0, hash: 0, time: 0 };
    this.#executor.restore(
      frozen,
      (reader) => (head = headField.read(reader)),
      (reader) => this.sessions.read(reader),
    );
    this.#length = head.length;
    this.#time = head.time;
    return head;
  }

  /** Executes the entry that upgrades the state machine's data format, and returns a function that rolls it back. */
  #upgradeDataFormat(payloads: readonly Uint8Array[]): () => void {
    const revert = this.#executor.upgrade(payloads, this.#length === 0);
    this.#length++;
    return () => {
      revert();
      this.#length--;
    };
  }

  /** During speculative execution, gets from the state machine a function that rolls back the command about to run, and stores it. */
  #prepareUndo(machine: StateMachine, command: unknown): void {
    if (this.#undos === undefined) return;
    const undo = machine.undo?.(command);
    if (typeof undo !== 'function') throw new TypeError('its "undo" must return a function that rolls the command back');
    this.#undos.push(undo);
  }
}
