import { firstValueFrom, type Observable } from 'rxjs';
import { errorFrom, MemoryFullError } from '../../errors.js';
import { withLinkedFrames } from '../../replication/bug-stacks.js';
import type { QueryOptions, ReplicatedClient, SubmitOptions } from '../../replication/client-types-and-errors.js';
import { keysUnsupportedError } from '../../replication/idempotency/keyed-outcomes.js';
import type { StateMachineCodecs } from '../../replication/state-machine.js';
import { commandThrewError } from '../../replication/thrown-errors.js';
import { checkCallOptions } from '../../text/typo-detector.js';
import { CountedCalls } from '../../wiring/call-memory.js';
import type { ClientPort } from '../../wiring/protocol.js';
import { withCallMetrics } from '../call-meter.js';
import { CALL_OPTION_NAMES, callDeadline, consistencyOf, positionOf } from '../call-options.js';
import { StopErrors } from '../stop-errors.js';
import { AbortableSettle, withSignal } from './abortable-settle.js';
import type { CallTooLate } from './batched-calls.js';
import { encodeWithinLimit, errorOf, outcome$, resolveAs, resolveWith, type Settle } from './call-completion.js';
import type { Call, CallAnswer, CallSettled, LocalRead, RetryCall, SubmitCall } from './call-messages.js';
import { losslessResultOf } from './lossless-outcome.js';
import { ReplicaMemoryCheck } from './replica-memory-check.js';
import { type InDoubtOperation, unknownOutcome } from './unknown-outcome.js';

const utf8 = new TextDecoder();

/** A placeholder call number for retrying a command whose outcome the replicas no longer record. Real call numbers start at 1. */
const EVICTED_CALL_NUMBER = 0;

/** The node interface that a `CallClient` needs. */
export interface NodePort<Details> extends Pick<ClientPort, 'now' | 'soon' | 'obstacle' | 'failure' | 'meter' | 'replicas' | 'callMemory'> {
  send(message: SubmitCall<Details> | RetryCall<Details> | LocalRead<Details> | CallTooLate): void;
}

/** The protocol-specific settings of a `CallClient`. */
export interface CallRules<Details> {
  /** Checks a command before the client sends it to the group, and throws if the command is not acceptable. */
  validate(command: unknown): void;
  /** Max size in bytes of an encoded command or query. */
  readonly commandBytes: number;
  /** Computes extra data that the protocol attaches to a command or query, such as the keys that it touches in EPaxos. */
  details(type: Call['type'], value: unknown): Details;
  /**
   * Enables local reads: non-linearizable queries read this node's state directly (`LocalRead`). Set it only if that state contains nothing
   * but decided commands.
   */
  readonly mayLook: boolean;
}

/** The content of a call, without the caller-specific fields. */
type CallContent<Details> = Pick<Call<Details>, 'type' | 'details' | 'payload'>;
type Message<Details> = SubmitCall<Details> | RetryCall<Details> | LocalRead<Details>;

/**
 * A client that passes each call individually to the protocol's entry role (the local actor that accepts calls), and turns the answers into
 * results and typed errors.
 */
export class CallClient<Details = undefined> implements ReplicatedClient {
  readonly #waiting: CountedCalls<Call<Details>>;
  readonly #memoryCheck: ReplicaMemoryCheck | undefined;

  constructor(
    private readonly port: NodePort<Details>,
    private readonly codecs: StateMachineCodecs,
    private readonly rules: CallRules<Details>,
  ) {
    this.#waiting = new CountedCalls(({ payload }) => payload.length, port.callMemory);
    this.#memoryCheck = port.replicas && new ReplicaMemoryCheck(port.replicas, codecs.command, (command) => rules.validate(command));
  }

  /** @internal */
  get pendingCalls(): number {
    return this.#waiting.size;
  }

  submit(command: unknown, options?: SubmitOptions): Promise<unknown> {
    return firstValueFrom(this.submit$(command, options));
  }

  query(query: unknown, options?: QueryOptions): Promise<unknown> {
    return firstValueFrom(this.query$(query, options));
  }

  submit$(command: unknown, options?: SubmitOptions): Observable<unknown> {
    return outcome$((settle) => {
      checkCallOptions(options, CALL_OPTION_NAMES);
      if (options?.idempotencyKey !== undefined) throw keysUnsupportedError();
      this.rules.validate(command);
      return this.#startCall(this.#encodeCall('command', command), settle, options, (call) => ({ kind: 'submit', call }));
    });
  }

  query$(query: unknown, options?: QueryOptions): Observable<unknown> {
    return outcome$((settle) => {
      checkCallOptions(options, CALL_OPTION_NAMES);
      const { consistency = 'linearizable', atLeast } = options ?? {};
      // Serve a non-linearizable read from this node's state, which the protocol keeps up to date with every command acknowledged to this
      // node's callers. The exception is a read with a min log position (`atLeast`), since this node may not have reached that position.
      const isLocalRead = this.rules.mayLook && consistencyOf(consistency) !== 'linearizable' && positionOf(atLeast) === 0;
      return this.#startCall(this.#encodeCall('query', query), settle, options, (call) => ({
        kind: isLocalRead ? 'look' : 'submit',
        call,
      }));
    });
  }

  settled({ call, answer }: CallSettled<Details>): void {
    if (this.#waiting.delete(call)) call.settle(answer);
  }

  /** Fails all pending calls, because the node is stopping or has failed. */
  stop(): void {
    const calls = [...this.#waiting];
    this.#waiting.clear();
    for (const call of calls) call.stopped();
  }

  #encodeCall(type: Call['type'], value: unknown): CallContent<Details> {
    const bytes = encodeWithinLimit(this.codecs[type], value, this.rules.commandBytes, type);
    this.port.callMemory?.checkRoomFor(bytes.length);
    // Copy the bytes, because the caller could modify them before the call is executed.
    return { type, details: this.rules.details(type, value), payload: bytes.slice() };
  }

  #startCall(
    callContent: CallContent<Details>,
    waiting: Settle,
    options: SubmitOptions | undefined,
    message: (call: Call<Details>) => Message<Details>,
  ): () => void {
    const settle = withSignal(withCallMetrics(waiting, this.port, callContent.type === 'query' ? 'read' : 'command'), options?.signal);
    return this.#send(callContent, settle, callDeadline(this.port.now(), options?.deadline), message);
  }

  #send(
    callContent: CallContent<Details>,
    settle: Settle,
    deadline: number,
    message: (call: Call<Details>) => Message<Details>,
  ): () => void {
    const isQuery = callContent.type === 'query';
    const call: Call<Details> = {
      ...callContent,
      deadline,
      memoryCheck: isQuery ? undefined : this.#memoryCheck,
      settle: (answer) => {
        if (this.#isTooNew(callContent, answer)) this.#resendInLegacyEncoding(callContent, settle, deadline);
        else this.#settle(callContent, answer, settle);
      },
      stopped: () => {
        const errors = new StopErrors(this.port);
        settle.reject(
          isQuery ? errors.stopped('before it could answer') : errors.unknown('before the outcome was known; it may have happened'),
        );
      },
    };
    this.port.send(message(call));
    this.#waiting.add(call);
    const abortable = settle instanceof AbortableSettle ? settle : undefined;
    abortable?.listen(() => this.#expire(call));
    // Unsubscribing discards the outcome, but does not cancel the command.
    return () => {
      this.#waiting.delete(call);
      abortable?.release();
    };
  }

  /** Moves the deadline of a call to the present. */
  #expire(call: Call<Details>): void {
    call.deadline = Math.min(call.deadline, this.port.now());
    try {
      this.port.send({ kind: 'tooLate' });
    } catch {
      // The queue is full, or the node is stopping. The call ends at the next check of the deadlines.
    }
  }

  /**
   * Returns true if the replicas could not decode the call's argument, because it needs the lossless encoding of data format 8 and their
   * state machine is not upgraded to that format yet. The call then had no effect.
   */
  #isTooNew({ type, payload }: CallContent<Details>, { outcome }: CallAnswer): boolean {
    return outcome === (type === 'query' ? 'failed' : 'invalid') && this.codecs[type].olderLogs?.cannotHold(payload) === true;
  }

  /** Rejects the call if the encoding used before data format 8 cannot hold its argument. */
  #resendInLegacyEncoding(callContent: CallContent<Details>, settle: Settle, deadline: number): void {
    const codec = this.codecs[callContent.type];
    try {
      const bytes = encodeWithinLimit(
        codec.olderLogs?.codec ?? codec,
        codec.decode(callContent.payload),
        this.rules.commandBytes,
        callContent.type,
      );
      this.#send({ ...callContent, payload: bytes.slice() }, settle, deadline, (call) => ({ kind: 'submit', call }));
    } catch (error) {
      settle.reject(errorFrom(error));
    }
  }

  #settle(callContent: CallContent<Details>, answer: CallAnswer, settle: Settle): void {
    if (answer.outcome === 'overloaded' && answer.fullNodes !== undefined) return settle.reject(new MemoryFullError(answer.fullNodes));
    if (answer.outcome === 'overloaded') return settle.reject(errorOf('overloaded', 'too many calls are pending on this node', this.port));
    if (answer.outcome === 'unknown') return settle.reject(this.#unknownOutcomeError(callContent, answer.number));
    const { outcome, value } = answer;
    // Only a command can be in doubt: a query has no effect either way.
    if (outcome === 'lost' && callContent.type === 'command')
      return settle.reject(this.#unknownOutcomeError(callContent, EVICTED_CALL_NUMBER, utf8.decode(value)));
    // Resolve the call only with a result that a replica got by executing it.
    // Spec rule "tell: it is done only if it happened"
    if (outcome === 'done') return resolveWith(settle, callContent.type === 'query' ? this.codecs.answer : this.codecs.result, value);
    if (outcome === 'exact') return resolveAs(settle, () => losslessResultOf(value));
    if (outcome === 'threw' && callContent.type === 'command') return settle.reject(commandThrewError(value));
    const why = outcome === 'lost' ? 'refused' : outcome === 'threw' ? 'failed' : outcome;
    settle.reject(withLinkedFrames(errorOf(why, utf8.decode(value), this.port), value));
  }

  #unknownOutcomeError(callContent: CallContent<Details>, number: number, reason = 'no outcome in time'): Error {
    const operation: InDoubtOperation<unknown> = {
      mayBe: 'it may have happened, or may still happen',
      ask: (settle, options) => this.#startCall(callContent, settle, options, (call) => ({ kind: 'again', call, number })),
    };
    return unknownOutcome(reason, operation, this.port);
  }
}
