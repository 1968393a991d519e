import { ByteReader, ByteWriter } from '../encoding/bytes.js';
import * as fields from '../encoding/fields.js';
import { wrapMachine } from '../replication/capabilities.js';
import type { StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { heldBy } from '../replication/versions.js';
import { CallSessions, type LoggedCalls } from './calls/call-sessions.js';
import { CalledMachine } from './machine-calls.js';

/** Which log a state is of. `hash`: a number that the protocol keeps with it, such as a hash of the log. */
export interface LogPlace {
  readonly length: number;
  readonly hash: number;
}

/** A log that is only kept as the state that it leads to. */
export interface FrozenLog extends LogPlace {
  readonly pieces: Iterable<Uint8Array>;
}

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
  ) {
    this.#called = new CalledMachine(this.#noting(machine), codecs);
  }

  /** How many batches of the log are executed. */
  get length(): number {
    return this.#length;
  }

  /** Executes the next batch. Throws `ExecutionError`. */
  run(calls: LoggedCalls): void {
    const index = this.#length;
    const time = Math.max(this.#time, calls.time);
    this.#time = time;
    this.sessions.run(calls, index, () => this.#called.run(calls, { index, time }, this.resultBytes));
    this.#length++;
  }

  /** The same, where the state machine has `undo`. Returns what takes it back, unless later commands are there still. */
  runForNow(calls: LoggedCalls): () => void {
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

  /** The machine, which tells how to take back each command before it executes it. */
  #noting(machine: StateMachine): StateMachine {
    if (machine.undo === undefined) return machine;
    // The wrapper hides a replicated value from `CalledMachine`, which must not settle it: undo functions refer to its objects.
    heldBy(machine)?.useLegacyRules();
    return wrapMachine(() => machine, {
      restore: (pieces) => {
        machine.restore(pieces);
        heldBy(machine)?.useLegacyRules();
      },
      apply: (command, at) => {
        const undo = this.#undos && machine.undo?.(command);
        if (this.#undos && typeof undo !== 'function')
          throw new TypeError('its "undo" must return a function, which takes the command back');
        if (undo !== undefined) this.#undos?.push(undo);
        return machine.apply(command, at);
      },
    });
  }
}
