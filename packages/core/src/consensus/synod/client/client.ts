import { firstValueFrom, Observable } from 'rxjs';
import { OverloadedError, RefusedError } from '../../../errors.js';
import type { Codec } from '../../../replication/codec.js';
import type { ClientPort } from '../../../wiring/protocol.js';
import { withCallMetrics } from '../../call-meter.js';
import { callDeadline } from '../../call-options.js';
import { outcome$, resolveWith, type Settle, settleOf } from '../../calls/settle.js';
import { type InDoubtOperation, unknownOutcome } from '../../calls/unknown-outcome.js';
import { StopErrors, withUnavailableReason } from '../../stop-errors.js';
import type { ClientMessage, Learn, Propose, Watch } from '../messages.js';
import type { SynodOptions } from '../options.js';
import { Call } from './calls.js';

/** Options of `propose`. */
export interface ProposeOptions {
  /** Time in ms after which the call ends with the outcome known by then. Defaults to 5,000. */
  readonly deadline?: number;
}

/** Options of `learn`. */
export interface LearnOptions<Value> extends ProposeOptions {
  /**
   * The fallback if querying the acceptors yields no decision within the deployment's `patience`. The first and the last choice may preempt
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
   * Resolves with the decided value. Rejects with `RefusedError` (`UNDECIDED`) if no decision is known by the deadline. If `lastResort`
   * proposes a value, it can also reject like `propose`.
   */
  learn(options?: LearnOptions<Value>): Promise<Value>;
  /** Observable form of `propose`. The call starts on subscription. */
  propose$(value: Value, options?: ProposeOptions): Observable<Value>;
  /** Observable form of `learn`. The call starts on subscription. */
  learn$(options?: LearnOptions<Value>): Observable<Value>;
  /**
   * Emits the decided value once this node knows it, with no deadline, and then completes. Completes without a value if the node stops. It
   * proposes no value of its own, but if the votes are inconclusive, it has a proposer complete a value that already has a vote.
   */
  readonly decided$: Observable<Value>;
}

/** The client's interface to its node. */
export interface DecreeClientPort extends Pick<ClientPort, 'now' | 'soon' | 'obstacle' | 'failure' | 'meter'> {
  send(message: Propose | Learn | Watch): void;
}

interface Watcher {
  decided(value: Uint8Array): void;
  stopped(): void;
}

/** Creates this node's client for a single-decree group. */
export const decreeClient = <Value>(port: ClientPort, options: ClientOptions, codec: Codec<Value>): SynodClient<Value> => {
  const decree = new DecreeClient(port, codec, options);
  port.replies$.subscribe({
    next: (message) => decree.told(message as ClientMessage),
    complete: () => decree.stop(),
  });
  return decree;
};

type ClientOptions = Pick<SynodOptions, 'valueBytes' | 'patience' | 'callers'>;

/** The single-decree client. Turns calls into messages to the local learner, and the learner's replies into values and typed errors. */
export class DecreeClient<Value> implements SynodClient<Value> {
  readonly #waiting = new Set<Call>();
  readonly #watching = new Set<Watcher>();
  #decided: Uint8Array | undefined;

  constructor(
    private readonly decreeClientPort: DecreeClientPort,
    private readonly codec: Codec<Value>,
    private readonly options: ClientOptions,
  ) {}

  propose(value: Value, options?: ProposeOptions): Promise<Value> {
    return firstValueFrom(this.propose$(value, options));
  }

  learn(options?: LearnOptions<Value>): Promise<Value> {
    return firstValueFrom(this.learn$(options));
  }

  propose$(value: Value, { deadline }: ProposeOptions = {}): Observable<Value> {
    return this.#call('propose', (now, settle) => new Call(this.#encoded(value), now, callDeadline(now, deadline), settle));
  }

  learn$({ deadline, lastResort = 'finish' }: LearnOptions<Value> = {}): Observable<Value> {
    return this.#call('learn', (now, settle) => {
      const value = typeof lastResort === 'object' ? this.#encoded(lastResort.propose) : undefined;
      const proposerAt = lastResort === 'nothing' ? Number.POSITIVE_INFINITY : now + this.options.patience;
      return new Call(value, proposerAt, callDeadline(now, deadline), settle);
    });
  }

  readonly decided$ = new Observable<Value>((subscriber) => {
    const watcher: Watcher = {
      decided: (value) => {
        this.#watching.delete(watcher);
        this.#hand(value, settleOf(subscriber));
      },
      stopped: () => subscriber.complete(),
    };
    if (this.#decided !== undefined) return watcher.decided(this.#decided);
    this.decreeClientPort.send({ kind: 'watch' });
    this.#watching.add(watcher);
    return () => this.#watching.delete(watcher);
  });

  /** Handles a message from the local learner. */
  told(message: ClientMessage): void {
    if (message.kind === 'expired') {
      for (const call of message.calls) if (this.#waiting.delete(call)) call.settle.reject(this.#tooLate(call));
      return;
    }
    this.#decided ??= message.value;
    for (const call of this.#takeAll()) call.settle.resolve(this.#decided);
    for (const watcher of [...this.#watching]) watcher.decided(this.#decided);
  }

  /** Rejects all pending calls and completes all watchers, because the node is stopping or has failed. */
  stop(): void {
    const errors = new StopErrors(this.decreeClientPort);
    for (const call of this.#takeAll())
      call.settle.reject(
        call.proposed
          ? errors.unknown('before the decision was known; the value may have been decided')
          : errors.stopped('before it could answer, and the value, if any, was not proposed'),
      );
    for (const watcher of this.#watching) watcher.stopped();
    this.#watching.clear();
  }

  #call(kind: 'propose' | 'learn', make: (now: number, settle: Call['settle']) => Call): Observable<Value> {
    return outcome$<Value>((caller) => this.#ask(kind, make, caller));
  }

  #ask(kind: 'propose' | 'learn', make: (now: number, settle: Call['settle']) => Call, caller: Settle<Value>): void {
    const tell: Call['settle'] = { resolve: (bytes) => this.#hand(bytes, caller), reject: (error) => caller.reject(error) };
    const settle = withCallMetrics(tell, this.decreeClientPort, kind === 'learn' ? 'read' : 'command');
    const call = make(this.decreeClientPort.now(), settle);
    if (this.#decided !== undefined) return settle.resolve(this.#decided);
    if (this.#waiting.size >= this.options.callers) throw new OverloadedError(`${this.options.callers} calls are pending on this node`);
    this.decreeClientPort.send({ kind, call });
    // Unsubscribing discards the result but does not withdraw the value, so the call stays pending until its deadline.
    this.#waiting.add(call);
  }

  #encoded(value: Value): Uint8Array {
    const { valueBytes } = this.options;
    const bytes = this.codec.encode(value, valueBytes);
    if (bytes.length > valueBytes)
      throw new RefusedError('TOO_LARGE', `a value of ${bytes.length} bytes exceeds the limit of ${valueBytes}. It was not proposed`);
    return bytes;
  }

  #tooLate(call: Call): Error {
    if (call.proposed) return this.#unknown(call);
    const what = call.value === undefined ? 'nothing was proposed' : 'this value was not proposed';
    return new RefusedError(
      'UNDECIDED',
      `${withUnavailableReason('no decision became known in time', this.decreeClientPort)}, and ${what}`,
    );
  }

  #unknown({ value }: Call): Error {
    const proposal: InDoubtOperation<Value> = {
      mayBe: 'the value may have been decided, or may be decided later',
      ask: (caller, { deadline } = {}) =>
        this.#ask('propose', (now, settle) => new Call(value, now, callDeadline(now, deadline), settle, true), caller),
    };
    return unknownOutcome('no decision became known in time', proposal, this.decreeClientPort);
  }

  /** Resolves a caller with its own copy of the value, so that mutating it does not affect other callers. */
  #hand(bytes: Uint8Array, caller: Settle<Value>): void {
    resolveWith(caller, this.codec, bytes.slice());
  }

  #takeAll(): readonly Call[] {
    const calls = [...this.#waiting];
    this.#waiting.clear();
    return calls;
  }
}
