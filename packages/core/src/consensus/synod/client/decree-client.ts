import { firstValueFrom, Observable } from 'rxjs';
import { inSubscriberContext } from '../../../actor/async-context.js';
import { OverloadedError, RefusedError } from '../../../errors.js';
import type { Codec } from '../../../replication/codec.js';
import { checkCallOptions } from '../../../text/typo-detector.js';
import { CountedCalls } from '../../../wiring/call-memory.js';
import type { ClientPort } from '../../../wiring/protocol.js';
import { withCallMetrics } from '../../call-meter.js';
import { callDeadline } from '../../call-options.js';
import { outcome$, resolveWith, type Settle, settleOf } from '../../calls/call-completion.js';
import { type InDoubtOperation, unknownOutcome } from '../../calls/unknown-outcome.js';
import { StopErrors, withUnavailableReason } from '../../stop-errors.js';
import type { ClientMessage, Learn, Propose, WatchDecision } from '../messages.js';
import type { SynodOptions } from '../options.js';
import { Call } from './call.js';

/** Options of `propose`. */
export interface ProposeOptions {
  /** Time in ms after which the call ends with the outcome known by then. Defaults to 5,000. */
  readonly deadline?: number;
}

/** Options of `learn`. */
export interface LearnOptions<Value> extends ProposeOptions {
  /**
   * The fallback if querying the acceptors yields no decision within the deployment's `timeout`. The first and the last choice may preempt
   * an active proposer:
   * - `finish` (the default): have a proposer complete a value that an acceptor has voted for; if there is no vote, nothing is proposed;
   * - `nothing`: keep querying the acceptors;
   * - `{ propose: value }`: have a proposer complete a value that an acceptor has voted for, or propose `value` if there is no vote.
   */
  readonly lastResort?: 'finish' | 'nothing' | { readonly propose: Value };
}

/** The client that `node.of(group)` returns for a single-decree group, which decides one value permanently. */
export interface SynodClient<Value> {
  /**
   * Proposes `value` and resolves with the decided value, which may be a different one. All callers on all nodes get the same value.
   *
   * Rejects with `RefusedError` if the value was not proposed (`OverloadedError` if too many calls are pending). Rejects with
   * `UnknownOutcomeError` if the value may be decided, now or later; the error's `retry()` proposes it again, which is harmless if it is
   * already decided.
   */
  propose(value: Value, options?: ProposeOptions): Promise<Value>;
  /**
   * Resolves with the decided value. Rejects with `RefusedError` (`UNDECIDED`) if no decision is known by the deadline. If the `lastResort`
   * option makes the call propose a value, it can also reject like `propose`.
   */
  learn(options?: LearnOptions<Value>): Promise<Value>;
  /** Observable form of `propose`. The call starts on subscription. */
  propose$(value: Value, options?: ProposeOptions): Observable<Value>;
  /** Observable form of `learn`. The call starts on subscription. */
  learn$(options?: LearnOptions<Value>): Observable<Value>;
  /**
   * Emits the decided value once this node knows it, with no deadline, and then completes. Completes without a value if the node stops.
   * Subscribing never proposes a new value, but if earlier votes fell short of a decision, it asks a proposer to finish deciding a value
   * that has a vote.
   */
  readonly decided$: Observable<Value>;
}

/** The node services that the single-decree client uses: the clock, status and metrics, and sending calls to the local learner. */
export interface DecreeClientPort extends Pick<ClientPort, 'now' | 'soon' | 'obstacle' | 'failure' | 'meter' | 'callMemory'> {
  send(message: Propose | Learn | WatchDecision): void;
}

interface Watcher {
  decided(value: Uint8Array): void;
  stopped(): void;
}

/** Creates this node's client for a single-decree group. */
export const decreeClient = <Value>(port: ClientPort, options: ClientOptions, codec: Codec<Value>): SynodClient<Value> => {
  const decree = new DecreeClient(port, codec, options);
  port.replies$.subscribe({
    next: (message) => decree.onMessage(message as ClientMessage),
    complete: () => decree.stop(),
  });
  return decree;
};

type ClientOptions = Pick<SynodOptions, 'valueBytes' | 'timeout' | 'callers'>;

/** The single-decree client. Turns calls into messages to the local learner, and the learner's replies into values and typed errors. */
export class DecreeClient<Value> implements SynodClient<Value> {
  readonly #waiting: CountedCalls<Call>;
  readonly #watchers = new Set<Watcher>();
  #decided: Uint8Array | undefined;

  constructor(
    private readonly port: DecreeClientPort,
    private readonly codec: Codec<Value>,
    private readonly options: ClientOptions,
  ) {
    this.#waiting = new CountedCalls(({ value }) => value?.length ?? 0, port.callMemory);
  }

  /** @internal */
  get pendingCalls(): number {
    return this.#waiting.size;
  }

  propose(value: Value, options?: ProposeOptions): Promise<Value> {
    return firstValueFrom(this.propose$(value, options));
  }

  learn(options?: LearnOptions<Value>): Promise<Value> {
    return firstValueFrom(this.learn$(options));
  }

  propose$(value: Value, options?: ProposeOptions): Observable<Value> {
    const deadline = options?.deadline;
    return this.#call('propose', (now, settle) => {
      checkCallOptions(options, ['deadline']);
      return new Call(this.#encode(value), now, callDeadline(now, deadline), settle);
    });
  }

  learn$(options?: LearnOptions<Value>): Observable<Value> {
    const { deadline, lastResort = 'finish' } = options ?? {};
    return this.#call('learn', (now, settle) => {
      checkCallOptions(options, ['deadline', 'lastResort']);
      const value = typeof lastResort === 'object' ? this.#encode(lastResort.propose) : undefined;
      const proposerAt = lastResort === 'nothing' ? Number.POSITIVE_INFINITY : now + this.options.timeout;
      return new Call(value, proposerAt, callDeadline(now, deadline), settle);
    });
  }

  readonly decided$ = new Observable<Value>((subscriber) => {
    const watcher: Watcher = {
      decided: (value) => {
        this.#watchers.delete(watcher);
        this.#resolveWithCopy(value, settleOf(subscriber));
      },
      stopped: () => subscriber.complete(),
    };
    if (this.#decided !== undefined) return watcher.decided(this.#decided);
    this.port.send({ kind: 'watch' });
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }).pipe(inSubscriberContext);

  onMessage(message: ClientMessage): void {
    if (message.kind === 'expired') {
      for (const call of message.calls) if (this.#waiting.delete(call)) call.settle.reject(this.#timeoutError(call));
      return;
    }
    this.#decided ??= message.value;
    for (const call of this.#takeAll()) call.settle.resolve(this.#decided);
    for (const watcher of [...this.#watchers]) watcher.decided(this.#decided);
  }

  /** Rejects all pending calls and completes all watchers, because the node is stopping or has failed. */
  stop(): void {
    const errors = new StopErrors(this.port);
    for (const call of this.#takeAll())
      call.settle.reject(
        call.proposed
          ? errors.unknown('before the decision was known; the value may have been decided')
          : errors.stopped('before it could answer, and the value, if any, was not proposed'),
      );
    for (const watcher of this.#watchers) watcher.stopped();
    this.#watchers.clear();
  }

  #call(kind: 'propose' | 'learn', make: (now: number, settle: Call['settle']) => Call): Observable<Value> {
    return outcome$<Value>((caller) => this.#submit(kind, make, caller));
  }

  #submit(kind: 'propose' | 'learn', make: (now: number, settle: Call['settle']) => Call, caller: Settle<Value>): void {
    const decodingSettle: Call['settle'] = {
      resolve: (bytes) => this.#resolveWithCopy(bytes, caller),
      reject: (error) => caller.reject(error),
    };
    const settle = withCallMetrics(decodingSettle, this.port, kind === 'learn' ? 'read' : 'command');
    const call = make(this.port.now(), settle);
    if (this.#decided !== undefined) return settle.resolve(this.#decided);
    if (this.#waiting.size >= this.options.callers) throw new OverloadedError(`${this.options.callers} calls are pending on this node`);
    this.port.callMemory?.checkRoomFor(call.value?.length ?? 0);
    this.port.send({ kind, call });
    // Track the call until it is decided or times out, even if its caller unsubscribes, because a proposed value cannot be withdrawn.
    this.#waiting.add(call);
  }

  #encode(value: Value): Uint8Array {
    const { valueBytes } = this.options;
    const bytes = this.codec.encode(value, valueBytes);
    if (bytes.length > valueBytes)
      throw new RefusedError('TOO_LARGE', `a value of ${bytes.length} bytes exceeds the limit of ${valueBytes}. It was not proposed`);
    return bytes;
  }

  #timeoutError(call: Call): Error {
    if (call.proposed) return this.#unknownOutcomeError(call);
    const outcome = call.value === undefined ? 'nothing was proposed' : 'this value was not proposed';
    return new RefusedError('UNDECIDED', `${withUnavailableReason('no decision became known in time', this.port)}, and ${outcome}`);
  }

  #unknownOutcomeError({ value }: Call): Error {
    const proposal: InDoubtOperation<Value> = {
      mayBe: 'the value may have been decided, or may be decided later',
      ask: (caller, { deadline } = {}) =>
        this.#submit('propose', (now, settle) => new Call(value, now, callDeadline(now, deadline), settle, true), caller),
    };
    return unknownOutcome('no decision became known in time', proposal, this.port);
  }

  /** Resolves a caller with its own copy of the value, so that mutating it does not affect other callers. */
  #resolveWithCopy(bytes: Uint8Array, caller: Settle<Value>): void {
    resolveWith(caller, this.codec, bytes.slice());
  }

  #takeAll(): readonly Call[] {
    const calls = [...this.#waiting];
    this.#waiting.clear();
    return calls;
  }
}
