import { ByteReader, MalformedError } from '../encoding/bytes.js';
import { OverloadedError, SynodError } from '../errors.js';
import { msgpack } from '../replication/codec.js';
import { isNotPlain } from '../replication/copied-data.js';
import { shortText } from '../replication/first-difference.js';
import { plainData } from '../replication/plain-data.js';
import type { At, StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { noEffect, threwAt } from '../replication/thrown.js';
import { wasRolledBack } from '../replication/value-state.js';
import type { ClientPort } from '../wiring/protocol.js';
import { because, type CallOutcome, withinBytes } from './calls/call.js';
import type { LoggedCalls } from './calls/call-sessions.js';
import { outcomeOfResult } from './calls/result-outcome.js';

/** Those of the state machine, and for the rest msgpack, which refuses what cannot be sent. */
export const codecsOf = ({ codecs }: StateMachine): StateMachineCodecs => {
  const { command = plainData('command'), result = msgpack(), query = plainData('query'), answer = msgpack() } = codecs ?? {};
  return { command, result, query, answer };
};

/** Throws on a command that must not be sent: it is not valid, or may add to the state while memory is short. `now`: as the port tells it. */
export const checkOf =
  (port: Pick<ClientPort, 'isShortOfMemory' | 'now'>, machine: StateMachine) =>
  (command: unknown, now = port.now()): void => {
    machine.validate?.(command);
    if (port.isShortOfMemory(now) && !machine.removes?.(command))
      throw new OverloadedError('this process has hardly any memory left: give it more, or store less (docs/performance.md)');
  };

/** The state machine could not do what the others did: the node stops. */
export class ExecutionError extends SynodError {
  override readonly name = 'ExecutionError';
}

/** Executes commands and queries as they were sent, and keeps what a protocol knows of the state in front of it. */
export class CalledMachine {
  constructor(
    private readonly machine: StateMachine,
    private readonly codecs: StateMachineCodecs,
    /** What `At.index` counts. */
    private readonly unit: 'slot' | 'instance' = 'slot',
  ) {}

  /** A replicated value rolls back a command that throws. Throws `ExecutionError` if any other state machine throws. */
  apply(payload: Uint8Array, at: At): CallOutcome {
    let command: unknown;
    try {
      command = this.codecs.command.decode(payload);
    } catch {
      return because('invalid', 'the command cannot be decoded');
    }
    try {
      return outcomeOfResult(this.codecs.result, this.machine.apply(command, at), 'command', command);
    } catch (cause) {
      if (wasRolledBack(cause))
        return isNotPlain(cause) ? because('unkept', cause.message) : because('threw', noEffect(`its ${this.unit}`));
      throw new ExecutionError('APPLY_FAILED', threwAt(`${this.unit} ${at.index} (${shortText(command)})`, cause), { cause });
    }
  }

  /** Executes a batch. `resultBytes`: of all results; what has no room is withheld. Throws `ExecutionError`. */
  run({ type, payloads }: Pick<LoggedCalls, 'type' | 'payloads'>, at: At, resultBytes = Number.POSITIVE_INFINITY): readonly CallOutcome[] {
    if (type === 'query')
      return withinBytes(
        payloads.map((payload) => this.query(payload)),
        resultBytes,
      );
    const outcomes = payloads.map((payload) => this.apply(payload, at));
    return withinBytes(outcomes, resultBytes);
  }

  /** The present state, as a view that later commands do not change: first each of the heads, then the pieces of the state machine. */
  snapshot(...heads: readonly (() => Uint8Array)[]): Iterable<Uint8Array> {
    const pieces = this.machine.snapshot();
    return (function* () {
      for (const head of heads) yield head();
      yield* pieces;
    })();
  }

  /** Replaces the state by such a one, whose heads are read first. Throws `MalformedError`. */
  restore(snapshot: Iterable<Uint8Array>, ...heads: readonly ((reader: ByteReader) => void)[]): void {
    const pieces = snapshot[Symbol.iterator]();
    for (const read of heads) {
      const head = pieces.next();
      if (head.done) throw new MalformedError('a snapshot that is not whole');
      read(new ByteReader(head.value));
    }
    this.machine.restore({ [Symbol.iterator]: () => pieces });
  }

  query(payload: Uint8Array): CallOutcome {
    try {
      const query = this.codecs.query.decode(payload);
      return outcomeOfResult(this.codecs.answer, this.machine.query(query), 'query', query);
    } catch (error) {
      return because('failed', error instanceof Error ? error.message : String(error));
    }
  }
}
