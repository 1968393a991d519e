import { firstValueFrom, type Observable } from 'rxjs';
import { errorFrom } from '../../errors.js';
import type { QueryOptions, ReplicatedClient, SubmitOptions } from '../../replication/client.js';
import type { StateMachineCodecs } from '../../replication/state-machine.js';
import type { ClientPort } from '../../wiring/protocol.js';
import { withCallMetrics } from '../call-meter.js';
import { callDeadline, consistencyOf, positionOf } from '../call-options.js';
import { StopErrors } from '../stop-errors.js';
import type { AskAgain, Call, CallAnswer, CallSettled, LocalRead, SubmitCall } from './call.js';
import { losslessResultOf } from './lossless-outcome.js';
import { encodeWithinLimit, errorOf, outcome$, resolveAs, resolveWith, type Settle } from './settle.js';
import { type InDoubtOperation, unknownOutcome } from './unknown-outcome.js';

const utf8 = new TextDecoder();

/** The call number used for a call whose outcome is no longer recorded anywhere. */
const EVICTED_CALL_NUMBER = 0;

/** The node interface that a `CallClient` needs. */
export interface NodePort<Details> extends Pick<ClientPort, 'now' | 'soon' | 'obstacle' | 'failure' | 'meter'> {
  send(message: SubmitCall<Details> | AskAgain<Details> | LocalRead<Details>): void;
}

/** The protocol-specific settings of a `CallClient`. */
export interface CallRules<Details> {
  /** Throws if the command must not be sent. */
  validate(command: unknown): void;
  /** Max size in bytes of an encoded command or query. */
  readonly commandBytes: number;
  /** Returns the protocol-specific metadata of a command or query. */
  details(type: Call['type'], value: unknown): Details;
  /** True if this node's state contains only decided commands. Non-linearizable queries then read it directly, with a `LocalRead` message. */
  readonly mayLook: boolean;
}

/** The content of a call, without the caller-specific fields. */
type CallContent<Details> = Pick<Call<Details>, 'type' | 'details' | 'payload'>;
type Message<Details> = SubmitCall<Details> | AskAgain<Details> | LocalRead<Details>;

/** A client that passes each call individually to the entry role, and turns the answers into results and typed errors. */
export class CallClient<Details = undefined> implements ReplicatedClient {
  readonly #waiting = new Set<Call<Details>>();

  constructor(
    private readonly door: NodePort<Details>,
    private readonly codecs: StateMachineCodecs,
    private readonly rules: CallRules<Details>,
  ) {}

  submit(command: unknown, options?: SubmitOptions): Promise<unknown> {
    return firstValueFrom(this.submit$(command, options));
  }

  query(query: unknown, options?: QueryOptions): Promise<unknown> {
    return firstValueFrom(this.query$(query, options));
  }

  submit$(command: unknown, options?: SubmitOptions): Observable<unknown> {
    return outcome$((settle) => {
      this.rules.validate(command);
      return this.#ask(this.#asked('command', command), settle, options, (call) => ({ kind: 'submit', call }));
    });
  }

  query$(query: unknown, options: QueryOptions = {}): Observable<unknown> {
    return outcome$((settle) => {
      const { consistency = 'linearizable', atLeast } = options;
      // Everything acknowledged to this node's callers has been executed here, or the entry role ensures it, so `sequential` can be served
      // like `local`. That does not hold for a position (`atLeast`) from another node's caller.
      const looks = this.rules.mayLook && consistencyOf(consistency) !== 'linearizable' && positionOf(atLeast) === 0;
      return this.#ask(this.#asked('query', query), settle, options, (call) => ({ kind: looks ? 'look' : 'submit', call }));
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

  #asked(type: Call['type'], value: unknown): CallContent<Details> {
    const bytes = encodeWithinLimit(this.codecs[type], value, this.rules.commandBytes, type);
    // Copy the bytes, because the caller could modify them before the call is executed.
    return { type, details: this.rules.details(type, value), payload: bytes.slice() };
  }

  #ask(
    callContent: CallContent<Details>,
    waiting: Settle,
    { deadline }: SubmitOptions = {},
    message: (call: Call<Details>) => Message<Details>,
  ): () => void {
    const settle = withCallMetrics(waiting, this.door, callContent.type === 'query' ? 'read' : 'command');
    return this.#send(callContent, settle, callDeadline(this.door.now(), deadline), message);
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
      settle: (answer) => {
        if (this.#isTooNew(callContent, answer)) this.#sendAsReleased(callContent, settle, deadline);
        else this.#settle(callContent, answer, settle);
      },
      stopped: () => {
        const errors = new StopErrors(this.door);
        settle.reject(
          isQuery ? errors.stopped('before it could answer') : errors.unknown('before the outcome was known; it may have happened'),
        );
      },
    };
    this.door.send(message(call));
    this.#waiting.add(call);
    // Unsubscribing discards the outcome, but does not cancel the command.
    return () => this.#waiting.delete(call);
  }

  /**
   * Returns true if the replicas could not decode the argument, because their value is not in format 8 yet. The call then had no effect.
   */
  #isTooNew({ type, payload }: CallContent<Details>, { outcome }: CallAnswer): boolean {
    return outcome === (type === 'query' ? 'failed' : 'invalid') && this.codecs[type].olderLogs?.cannotHold(payload) === true;
  }

  /** Resends the argument in the encoding of earlier releases, or rejects it as they did. */
  #sendAsReleased(callContent: CallContent<Details>, settle: Settle, deadline: number): void {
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
    if (answer.outcome === 'overloaded') return settle.reject(errorOf('overloaded', 'too many calls are pending on this node', this.door));
    if (answer.outcome === 'unknown') return settle.reject(this.#unknown(callContent, answer.number));
    const { outcome, value } = answer;
    // Only a command can be in doubt: a query has no effect either way.
    if (outcome === 'lost' && callContent.type === 'command')
      return settle.reject(this.#unknown(callContent, EVICTED_CALL_NUMBER, utf8.decode(value)));
    // tell: it is done only if it happened
    if (outcome === 'done') return resolveWith(settle, callContent.type === 'query' ? this.codecs.answer : this.codecs.result, value);
    if (outcome === 'exact') return resolveAs(settle, () => losslessResultOf(value));
    const why = outcome === 'lost' ? 'refused' : outcome === 'threw' && callContent.type === 'query' ? 'failed' : outcome;
    settle.reject(errorOf(why, utf8.decode(value), this.door));
  }

  #unknown(callContent: CallContent<Details>, number: number, reason = 'no outcome in time'): Error {
    const operation: InDoubtOperation<unknown> = {
      mayBe: 'it may have happened, or may still happen',
      ask: (settle, options) => this.#ask(callContent, settle, options, (call) => ({ kind: 'again', call, number })),
    };
    return unknownOutcome(reason, operation, this.door);
  }
}
