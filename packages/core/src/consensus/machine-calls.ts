import { ByteReader, MalformedError } from '../encoding/bytes.js';
import { OverloadedError, SynodError } from '../errors.js';
import { msgpack } from '../replication/codec.js';
import { shortText } from '../replication/first-difference.js';
import { plainData } from '../replication/plain-data.js';
import type { At, StateMachine, StateMachineCodecs } from '../replication/state-machine.js';
import { threwAt } from '../replication/thrown.js';
import { heldBy } from '../replication/versions.js';
import type { ClientPort } from '../wiring/protocol.js';
import { because, type CallOutcome, withinBytes } from './calls/call.js';
import type { LoggedCalls } from './calls/call-sessions.js';

/** Those of the state machine, and for the rest msgpack, which refuses what cannot be sent. */
export const codecsOf = ({ codecs }: StateMachine): StateMachineCodecs => {
  const { command = plainData('command'), result = msgpack(), query = plainData('query'), answer = msgpack() } = codecs ?? {};
  return { command, result, query, answer };
};

/** The codecs for a log without formats. Nothing there shows that all nodes can decode a newer encoding, so none is sent or accepted. */
export const releasedCodecs = (codecs: StateMachineCodecs): StateMachineCodecs => ({
  ...codecs,
  command: codecs.command.olderLogs?.codec ?? codecs.command,
  query: codecs.query.olderLogs?.codec ?? codecs.query,
});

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

/**
 * Executes commands and queries as they were sent, and keeps what a protocol knows of the state in front of it.
 *
 * The log has no formats, so there is no slot at which all replicas could change their rules. A replicated value keeps those of format 7.
 */
export class CalledMachine {
  private readonly codecs: StateMachineCodecs;

  constructor(
    private readonly machine: StateMachine,
    codecs: StateMachineCodecs,
    /** What `At.index` counts. */
    private readonly unit: 'slot' | 'instance' = 'slot',
  ) {
    this.codecs = releasedCodecs(codecs);
    heldBy(machine)?.useLegacyRules();
  }

  /** Throws `ExecutionError` if the state machine throws. */
  apply(payload: Uint8Array, at: At): CallOutcome {
    let command: unknown;
    try {
      command = this.codecs.command.decode(payload);
    } catch {
      return because('invalid', 'the command cannot be decoded');
    }
    try {
      return { outcome: 'done', value: this.codecs.result.encode(this.machine.apply(command, at)).slice() };
    } catch (cause) {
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
    const held = heldBy(this.machine)?.legacy;
    held?.track();
    const outcomes = payloads.map((payload) => this.apply(payload, at));
    const lost = held?.settle(at.index);
    if (lost !== undefined) held?.tell(lost);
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
    // A machine with versions has a new value now.
    heldBy(this.machine)?.useLegacyRules();
  }

  query(payload: Uint8Array): CallOutcome {
    try {
      return { outcome: 'done', value: this.codecs.answer.encode(this.machine.query(this.codecs.query.decode(payload))).slice() };
    } catch (error) {
      return because('failed', error instanceof Error ? error.message : String(error));
    }
  }
}
