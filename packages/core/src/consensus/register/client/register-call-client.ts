import { firstValueFrom, map, type Observable } from 'rxjs';
import { captureContext } from '../../../actor/async-context.js';
import { errorFrom, RefusedError } from '../../../errors.js';
import type { Codec } from '../../../replication/codec.js';
import { plainData } from '../../../replication/values/plain-data-codec.js';
import { checkCallOptions } from '../../../text/typo-detector.js';
import { CountedCalls } from '../../../wiring/call-memory.js';
import type { ClientPort } from '../../../wiring/protocol.js';
import { withCallMetrics } from '../../call-meter.js';
import { callDeadline } from '../../call-options.js';
import { errorOf, outcome$ } from '../../calls/call-completion.js';
import { type InDoubtOperation, unknownOutcome } from '../../calls/unknown-outcome.js';
import { StopErrors } from '../../stop-errors.js';
import { isKey, MAX_KEY_BYTES } from '../key-validation.js';
import type { Settled, Settlement, Submit } from '../messages.js';
import { BUILT_IN, COMPARE_AND_SET, DELETE, READ, SET_ONCE, versionedValue } from '../named-changes.js';
import type { Operation, Rejected } from '../operation.js';
import { type Closures, type NamedFunctions, RegisterCall, type Versioned } from './register-call.js';

/** Options for operations on a register. */
export interface ChangeOptions {
  /** Timeout in ms, after which the call ends with the outcome known by then; 5,000 by default. */
  readonly deadline?: number;
}

/** Options for calling a registered change. */
export interface CallOptions extends ChangeOptions {
  /**
   * The name of one of the group's named queries. It runs on the register's value after the change, and computes what the call returns.
   * Without it, the call returns the value and its version.
   */
  readonly query?: string;
}

/**
 * The client that `node.of(group)` returns for a group of registers, one register per key. Each method has a `$` variant that returns an
 * Observable, which starts on subscription.
 *
 * All methods reject with `RefusedError` if the call had no effect and never will. The code is `REJECTED` if the change returned
 * `reject(reason)` or threw, and `UNAVAILABLE` if no quorum responded in time.
 *
 * All methods except `read` reject with `UnknownOutcomeError` if the change may have been made, may still be made when another change finds
 * a vote for it, or may never be made. To find out, call `read`: if its result does not contain the change, the change will never be made.
 * Alternatively, call the error's `retry()`, which cannot apply the change twice.
 */
export interface RegisterClient<State = unknown> {
  /**
   * Replaces the state with the result of `change`. Returns the result of `query` on the new state, or else the value and version. Both
   * functions must be pure: they run at this node's proposer, possibly several times. Refused on a node without a proposer.
   */
  change(
    key: string,
    change: (state: State | undefined, version: number) => State | undefined | Rejected,
    query?: undefined,
    options?: ChangeOptions,
  ): Promise<Versioned<State>>;
  change<Result>(
    key: string,
    change: (state: State | undefined, version: number) => State | undefined | Rejected,
    query: (state: State | undefined, version: number) => Result,
    options?: ChangeOptions,
  ): Promise<Result>;
  /** Runs a registered change at this node's proposer or, if it has none, at another node's. */
  call(key: string, change: string, argument?: unknown, options?: CallOptions): Promise<unknown>;
  read(key: string, options?: ChangeOptions): Promise<Versioned<State>>;
  /** Writes `value` if the register still has this version. A key that was never written has version 0. */
  compareAndSet(key: string, version: number, value: State, options?: ChangeOptions): Promise<Versioned<State>>;
  /** Writes `value` if the register is empty, and returns the register's resulting value. */
  setOnce(key: string, value: State, options?: ChangeOptions): Promise<Versioned<State>>;
  /** Empties the register. Its tombstone is removed once every proposer and every acceptor is reachable. */
  delete(key: string, options?: ChangeOptions): Promise<void>;

  change$<Result = Versioned<State>>(
    key: string,
    change: (state: State | undefined, version: number) => State | undefined | Rejected,
    query?: (state: State | undefined, version: number) => Result,
    options?: ChangeOptions,
  ): Observable<Result>;
  call$(key: string, change: string, argument?: unknown, options?: CallOptions): Observable<unknown>;
  read$(key: string, options?: ChangeOptions): Observable<Versioned<State>>;
  compareAndSet$(key: string, version: number, value: State, options?: ChangeOptions): Observable<Versioned<State>>;
  setOnce$(key: string, value: State, options?: ChangeOptions): Observable<Versioned<State>>;
  delete$(key: string, options?: ChangeOptions): Observable<void>;
}

/** The functions that the register client needs from its node. */
export interface RegisterClientPort extends Pick<ClientPort, 'now' | 'soon' | 'obstacle' | 'failure' | 'meter' | 'callMemory'> {
  send(message: Submit): void;
}

/**
 * The `RegisterClient` implementation. Turns calls into messages to this node's `caller` role, and that role's responses into results and
 * typed errors.
 */
export class RegisterCallClient implements RegisterClient {
  readonly #waiting: CountedCalls<RegisterCall>;
  readonly #arguments: Codec<unknown> = plainData('argument');
  #unsent: RegisterCall[] = [];

  constructor(
    private readonly port: RegisterClientPort,
    private readonly valueBytes: number,
  ) {
    this.#waiting = new CountedCalls(({ work }) => ('argument' in work ? work.argument.length : 0), port.callMemory);
  }

  /** @internal */
  get pendingCalls(): number {
    return this.#waiting.size;
  }

  change$(key: string, change: Closures['change'], query: Closures['query'] = versionedValue, options?: ChangeOptions): Observable<never> {
    const inCallerContext = (): Closures => {
      const run = captureContext();
      return { change: (...args) => run(() => change(...args)), query: (...args) => run(() => query(...args)) };
    };
    return this.#call$(key, inCallerContext, options) as Observable<never>;
  }

  call$(key: string, change: string, argument?: unknown, options?: CallOptions): Observable<unknown> {
    return this.#call$(key, () => this.#namedOperation(change.startsWith(BUILT_IN) ? '' : change, argument, options?.query), options);
  }

  read$(key: string, options?: ChangeOptions): Observable<Versioned> {
    return this.#builtIn$(key, READ, null, options);
  }

  compareAndSet$(key: string, version: number, value: unknown, options?: ChangeOptions): Observable<Versioned> {
    return this.#builtIn$(key, COMPARE_AND_SET, { version, value }, options);
  }

  setOnce$(key: string, value: unknown, options?: ChangeOptions): Observable<Versioned> {
    return this.#builtIn$(key, SET_ONCE, value, options);
  }

  delete$(key: string, options?: ChangeOptions): Observable<void> {
    return this.#builtIn$(key, DELETE, null, options).pipe(map(() => undefined));
  }

  change(key: string, change: Closures['change'], query?: Closures['query'], options?: ChangeOptions): Promise<never> {
    return firstValueFrom(this.change$(key, change, query, options));
  }
  call(key: string, change: string, argument?: unknown, options?: CallOptions): Promise<unknown> {
    return firstValueFrom(this.call$(key, change, argument, options));
  }
  read(key: string, options?: ChangeOptions): Promise<Versioned> {
    return firstValueFrom(this.read$(key, options));
  }
  compareAndSet(key: string, version: number, value: unknown, options?: ChangeOptions): Promise<Versioned> {
    return firstValueFrom(this.compareAndSet$(key, version, value, options));
  }
  setOnce(key: string, value: unknown, options?: ChangeOptions): Promise<Versioned> {
    return firstValueFrom(this.setOnce$(key, value, options));
  }
  delete(key: string, options?: ChangeOptions): Promise<void> {
    return firstValueFrom(this.delete$(key, options));
  }

  /** Resolves or rejects a call with its outcome. */
  settled({ call, settlement }: Settled): void {
    if (!this.#waiting.delete(call)) return;
    if (settlement.status === 'done') call.settle.resolve(settlement.value);
    else call.settle.reject(this.#errorOf(settlement, call));
  }

  /** Rejects all pending calls, because the node is stopping or has failed. */
  stop(): void {
    const unsent = new Set(this.#unsent);
    this.#unsent = [];
    const errors = new StopErrors(this.port);
    for (const call of this.#waiting)
      call.settle.reject(
        unsent.has(call)
          ? errors.stopped('before anything was sent. Retry on another node')
          : call.work.change === READ
            ? errors.stopped('before it could answer')
            : errors.unknown('before the outcome was known; it may have happened'),
      );
    this.#waiting.clear();
  }

  #builtIn$(key: string, change: string, argument: unknown, options?: ChangeOptions): Observable<Versioned> {
    return this.#call$(key, () => this.#namedOperation(change, argument), options) as Observable<Versioned>;
  }

  #namedOperation(change: string, argument: unknown, query = ''): NamedFunctions {
    const bytes = this.#arguments.encode(argument ?? null, this.valueBytes + ARGUMENT_OVERHEAD_BYTES).slice();
    if (bytes.length > this.valueBytes + ARGUMENT_OVERHEAD_BYTES)
      throw new RefusedError('TOO_LARGE', `an argument of ${bytes.length} bytes exceeds the limit of ${this.valueBytes}. Nothing was sent`);
    this.port.callMemory?.checkRoomFor(bytes.length);
    return { change, query, argument: bytes };
  }

  #call$(key: string, work: () => RegisterCall['work'], options?: ChangeOptions): Observable<unknown> {
    const deadline = options?.deadline;
    return outcome$((waiting) => {
      checkCallOptions(options, ['deadline', 'query']);
      if (!isKey(key))
        throw new RefusedError(
          'BAD_KEY',
          `a key must be a well-formed string of at most ${MAX_KEY_BYTES} bytes in UTF-8. Nothing was sent`,
        );
      const functions = work();
      const settle = withCallMetrics(waiting, this.port, functions.change === READ ? 'read' : 'command');
      const call = new RegisterCall(key, functions, callDeadline(this.port.now(), deadline), settle);
      this.#send(call);
      // Unsubscribing discards the outcome, but does not cancel the change.
      return () => this.#waiting.delete(call);
    });
  }

  /** Queues a call, and sends it once the currently running code has finished, so that calls made together share one message. */
  #send(call: RegisterCall): void {
    if (this.#unsent.length === 0) this.port.soon(() => this.#flush());
    this.#unsent.push(call);
    this.#waiting.add(call);
  }

  #flush(): void {
    const calls = this.#unsent;
    this.#unsent = [];
    try {
      if (calls.length > 0) this.port.send({ kind: 'submit', calls });
    } catch (error) {
      for (const call of calls) if (this.#waiting.delete(call)) call.settle.reject(errorFrom(error));
    }
  }

  #errorOf(settlement: Exclude<Settlement, { readonly status: 'done' }>, call: RegisterCall): Error {
    const { reason } = settlement;
    switch (settlement.status) {
      case 'rejected':
        return new RefusedError('REJECTED', reason);
      case 'refused':
      case 'overloaded':
        return errorOf(settlement.status, reason, this.port);
      case 'unknown':
        return this.#unknownOutcomeError(reason, call, settlement.operation);
    }
  }

  /** Creates the error for an unknown outcome. `operation` is undefined if the outcome can no longer be determined. */
  #unknownOutcomeError(reason: string, { key, work }: RegisterCall, operation: Operation | undefined): Error {
    const change: InDoubtOperation<unknown> = {
      mayBe: 'it may have happened, and may still happen until the key is read',
      ask: (settle, { deadline } = {}) => {
        if (operation === undefined) return this.port.soon(() => settle.reject(unknownOutcome(reason, change, this.port)));
        const retryCall = new RegisterCall(key, work, callDeadline(this.port.now(), deadline), settle, operation);
        this.port.send({ kind: 'submit', calls: [retryCall] });
        this.#waiting.add(retryCall);
        return () => this.#waiting.delete(retryCall);
      },
    };
    return unknownOutcome(reason, change, this.port);
  }
}

/** Extra bytes allowed in an argument in addition to the value that it contains. */
const ARGUMENT_OVERHEAD_BYTES = 64;
