import { ByteReader, ByteWriter } from '../encoding/bytes.js';
import * as fields from '../encoding/fields.js';
import type { StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { CallSessions, type LoggedCalls } from './calls/call-sessions.js';
import { type BatchDigest, CommandExecutor } from './command-executor.js';

/** Identifies the log that a state corresponds to. `hash` is a number that the protocol stores with it, such as a hash of the log. */
export interface LogPlace {
  readonly length: number;
  readonly hash: number;
}

/** A snapshot: a log that is kept only as its resulting state. */
export interface FrozenLog extends LogPlace {
  readonly pieces: Iterable<Uint8Array>;
}

/** A batch of calls, or the entry that switches a replicated value to format 8 (`CommandExecutor.upgrade`). */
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

/** Reads the `LogPlace` from the first chunk of a frozen log. Throws `MalformedError`. */
export const placeOfLog = (piece: Uint8Array): LogPlace => headField.read(new ByteReader(piece));

/**
 * Executes a log of batches in order, for protocols that agree on a log by their own means. Its state consists of the state machine and a
 * session per proposer, so a batch executes once even if the log contains duplicates.
 */
export class LogExecutor {
  readonly sessions = new CallSessions();
  #length = 0;
  /** The highest timestamp of any command so far. */
  #time = 0;
  readonly #called: CommandExecutor;
  /** The undo functions of the current batch's commands, if the batch may have to be rolled back. */
  #undos: (() => void)[] | undefined;

  constructor(
    machine: StateMachine,
    codecs: StateMachineCodecs,
    /** Max total size of a batch's results, because a message cannot carry more. */
    private readonly resultBytes: number,
    private readonly onDigest?: DigestListener,
  ) {
    this.#called = new CommandExecutor(machine, codecs, 'slot', machine.undo && ((command) => this.#prepareUndo(machine, command)));
  }

  /** True if the machine is a replicated value in format 8. */
  get isUpgraded(): boolean {
    return this.#called.isUpgraded;
  }

  /** Number of log entries executed so far. */
  get length(): number {
    return this.#length;
  }

  /** Executes the next batch. Throws `ExecutionError`. */
  run(calls: LoggedEntry): void {
    const { type, payloads } = calls;
    if (type === 'upgrade') return void this.#upgrade();
    const index = this.#length;
    const time = Math.max(this.#time, calls.time);
    this.#time = time;
    this.sessions.run(calls, index, () => {
      const outcomes = this.#called.run({ type, payloads }, { index, time }, this.resultBytes);
      const digest = type === 'command' ? this.#called.digest : undefined;
      if (digest !== undefined) this.onDigest?.(index, digest, () => this.#called.describe(payloads, index));
      return outcomes;
    });
    this.#length++;
  }

  /**
   * Executes the next batch speculatively; requires a state machine with `undo`. Returns a function that rolls it back, once all later
   * commands have been rolled back.
   */
  runForNow(calls: LoggedEntry): () => void {
    if (calls.type === 'upgrade') return this.#upgrade();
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

  /** Takes a snapshot of the current state, which later batches do not change. */
  freeze(hash = 0): FrozenLog {
    const head = { length: this.#length, hash, time: this.#time };
    const writer = new ByteWriter(headField.size(head));
    headField.write(head, writer);
    return { length: this.#length, hash, pieces: this.#called.snapshot(() => writer.bytes, this.sessions.freeze()) };
  }

  /** Closes a frozen state that will not be read. */
  release({ pieces }: FrozenLog): void {
    this.#called.release(pieces);
  }

  /** Replaces the state with a frozen one. Throws `MalformedError`. */
  restore(frozen: Iterable<Uint8Array>): LogPlace {
    let head = { length: 0, hash: 0, time: 0 };
    this.#called.restore(
      frozen,
      (reader) => (head = headField.read(reader)),
      (reader) => this.sessions.read(reader),
    );
    this.#length = head.length;
    this.#time = head.time;
    return head;
  }

  /** Executes an upgrade entry, and returns a function that rolls it back. */
  #upgrade(): () => void {
    const revert = this.#called.upgrade();
    this.#length++;
    return () => {
      revert();
      this.#length--;
    };
  }

  /** Stores the function that rolls back the next command. */
  #prepareUndo(machine: StateMachine, command: unknown): void {
    if (this.#undos === undefined) return;
    const undo = machine.undo?.(command);
    if (typeof undo !== 'function') throw new TypeError('its "undo" must return a function that rolls the command back');
    this.#undos.push(undo);
  }
}
