import { ByteReader, ByteWriter } from '../encoding/bytes.js';
import * as fields from '../encoding/fields.js';
import type { StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { CallSessions, type LoggedCalls } from './calls/call-sessions.js';
import { type BatchDigest, CalledMachine } from './machine-calls.js';

/** Which log a state is of. `hash`: a number that the protocol keeps with it, such as a hash of the log. */
export interface LogPlace {
  readonly length: number;
  readonly hash: number;
}

/** A log that is only kept as the state that it leads to. */
export interface FrozenLog extends LogPlace {
  readonly pieces: Iterable<Uint8Array>;
}

/** A batch of calls, or the entry that switches a replicated value to format 8 (`CalledMachine.upgrade`). */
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

/** By the first piece of a frozen log. Throws `MalformedError`. */
export const placeOfLog = (piece: Uint8Array): LogPlace => headField.read(new ByteReader(piece));

/**
 * Executes a log of batches, in order: for protocols that decide on one in a way of their own. The state is that of the state machine, and what came of
 * the calls of each proposer, so a batch happens once, however often it is in the log.
 */
export class LogExecutor {
  readonly sessions = new CallSessions();
  #length = 0;
  /** The highest time of a command. */
  #time = 0;
  readonly #called: CalledMachine;
  /** What takes back the commands of the present batch, if that may be necessary. */
  #undos: (() => void)[] | undefined;

  constructor(
    machine: StateMachine,
    codecs: StateMachineCodecs,
    /** Of all results of a batch, since no message can carry more. */
    private readonly resultBytes: number,
    private readonly onDigest?: DigestListener,
  ) {
    this.#called = new CalledMachine(machine, codecs, 'slot', machine.undo && ((command) => this.#prepareUndo(machine, command)));
  }

  /** Whether the machine is a replicated value in format 8. */
  get isUpgraded(): boolean {
    return this.#called.isUpgraded;
  }

  /** How many batches of the log are executed. */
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

  /** The same, where the state machine has `undo`. Returns what takes it back, unless later commands are there still. */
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

  /** The present state, as a view that later batches do not change. */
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

  /** Replaces the state by a frozen one. Throws `MalformedError`. */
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

  /** Returns the function that takes the entry back. */
  #upgrade(): () => void {
    const revert = this.#called.upgrade();
    this.#length++;
    return () => {
      revert();
      this.#length--;
    };
  }

  /** Keeps the function that takes back the next command. */
  #prepareUndo(machine: StateMachine, command: unknown): void {
    if (this.#undos === undefined) return;
    const undo = machine.undo?.(command);
    if (typeof undo !== 'function') throw new TypeError('its "undo" must return a function, which takes the command back');
    this.#undos.push(undo);
  }
}
