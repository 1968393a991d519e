import { RefusedError } from '@synod/core';
import { ignoreUnhandledLateErrors, lateErrors } from '@synod/core/internal';
import { fromEvent, race, take, timer } from 'rxjs';
import { throwNotInTurn } from '../api/durable-actor.js';
import type { CallResolver, NewCall } from '../context/new-call.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { TurnScope } from '../context/turn-scope.js';
import { MethodError } from '../encoding/outcome.js';
import { isPermanent, markPermanent } from '../encoding/permanent-error.js';
import { isAsyncMethod } from './turn-policy.js';

const LOAD_CODES: readonly string[] = ['STORE_FULL', 'INBOX_FULL', 'OVERLOADED'];
/** Max time for which a call waits for another turn to shrink its actor's state. */
const MAX_FULL_STATE_WAIT_MS = 60_000;

/** Returns the delay before the next attempt of one call, or undefined if the call fails. */
type Backoff = (error: Error) => number | undefined;

/** Returns the code with which Synod itself has refused a call. A method may throw any code. */
const refusalOf = (error: Error): string => (error instanceof RefusedError && !(error instanceof MethodError) ? error.code : '');

const markHandled = (promise: Promise<unknown>): void => void Promise.prototype.then.call(promise, undefined, () => {});

/** The promise of a call, or one that is chained to it. It records whether the task has awaited it or attached a handler. */
class CallPromise extends Promise<unknown> {
  isObserved = false;

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise
  override then<A = unknown, B = never>(
    onValue?: ((value: unknown) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isObserved = true;
    const chained = super.then(onValue, onError);
    // Stopping a task must not end the process through a chain such as `ctx.call.add(chunk).then(() => stream.resume())`.
    super.then(undefined, (error) => {
      if (!lateErrors.has(error)) return;
      markHandled(chained);
      ignoreUnhandledLateErrors();
    });
    return chained;
  }
}

/**
 * The calls that one start of a task makes to its actor. A call that is refused for load is repeated until the task is aborted, unless its
 * method is async and has run. That would repeat its outside effects under a new `turnId`. A call that finds the state full is repeated
 * only a few times, because the state may never shrink.
 */
export class TaskCalls {
  #pending = 0;
  #delayed = 0;
  /** True once a call has waited in vain. A task that continues handles a full state itself, and further waits would use up its time. */
  #hasStateStayedFull = false;
  /** Called when the last pending call ends. It is a callback, because a simulation may settle no promises. */
  #onIdle: (() => void) | undefined;
  /** The errors of the calls that were not observed when they failed. */
  readonly #failures: { readonly calling: CallPromise; readonly error: Error }[] = [];

  constructor(
    private readonly context: RuntimeContext,
    private readonly signal: AbortSignal,
    private readonly taskDeadline: number,
    private readonly isRunning: () => boolean,
  ) {}

  /** True while a call waits for its next attempt. */
  get isBackingOff(): boolean {
    return this.#delayed > 0;
  }

  /** The first error of a call that the task has neither awaited nor handled. */
  get unobservedError(): Error | undefined {
    return this.#failures.find(({ calling }) => !calling.isObserved)?.error;
  }

  /** Calls `onEnd` once no call is pending. */
  whenIdle(onEnd: () => void): void {
    if (this.#pending === 0) onEnd();
    else this.#onIdle = onEnd;
  }

  start(call: NewCall): Promise<unknown> {
    this.#pending++;
    let resolver!: CallResolver;
    const calling = new CallPromise((resolve, reject) => (resolver = { resolve, reject }));
    // The failure of a call that the task has not awaited must not end the process.
    markHandled(calling);
    this.#attempt({ ...call, keepsWaiting: this.isRunning }, this.#newBackoff(), {
      resolve: (value) => {
        resolver.resolve(value);
        this.#onCallEnd(calling);
      },
      reject: (error) => {
        // The task has run already, so it stops as an async method does whose own state is too large.
        if (refusalOf(error) === 'TOO_LARGE') markPermanent(error);
        if (refusalOf(error) === 'TASK_ENDED' || !this.isRunning()) lateErrors.add(error);
        if (!calling.isObserved) this.#failures.push({ calling, error });
        resolver.reject(error);
        this.#onCallEnd(calling);
      },
    });
    return calling;
  }

  #newBackoff(): Backoff {
    const { options, scheduler } = this.context;
    let [nextMs, attemptsLeft] = [options.minBackoff, options.maxAttempts];
    let givesUpAt: number | undefined;
    return (error) => {
      const [delayMs, now] = [nextMs, scheduler.now()];
      nextMs = Math.min(2 * nextMs, options.maxBackoff);
      if (LOAD_CODES.includes(refusalOf(error))) return delayMs;
      if (refusalOf(error) !== 'TOO_LARGE' || isPermanent(error)) return undefined;
      // The call must fail before the task times out, which would start the task again.
      givesUpAt ??= now + Math.min(MAX_FULL_STATE_WAIT_MS, Math.floor((this.taskDeadline - now) / 2));
      this.#hasStateStayedFull ||= --attemptsLeft <= 0 || now >= givesUpAt;
      return this.#hasStateStayedFull ? undefined : Math.min(delayMs, Math.ceil(givesUpAt - now));
    };
  }

  #attempt(call: NewCall, backoff: Backoff, resolver: CallResolver): void {
    const { startCall } = this.context;
    const reject = (error: Error, mayRepeat: boolean): void => {
      const delayMs = mayRepeat ? backoff(error) : undefined;
      if (delayMs === undefined) resolver.reject(error);
      else this.#afterDelayOrAbort(delayMs, () => this.#attempt(call, backoff, resolver));
    };
    const onRefusal = (error: Error): void => reject(error, !isAsyncMethod(this.context, call.actorClass.methods.get(call.method)));
    try {
      this.signal.throwIfAborted();
      if (!this.isRunning()) throwNotInTurn();
      TurnScope.runOutside(() => startCall(call, undefined, { resolve: resolver.resolve, reject: onRefusal }));
    } catch (error) {
      reject(error as Error, true);
    }
  }

  #onCallEnd({ isObserved }: CallPromise): void {
    const release = (): void => {
      if (--this.#pending === 0) this.#onIdle?.();
    };
    // The handlers of the promise run first, because they may start further calls. A tick that a microtask requests follows all other
    // microtasks. A timer would too, but a simulation cannot order that.
    if (isObserved) queueMicrotask(() => process.nextTick(release));
    else release();
  }

  #afterDelayOrAbort(delayMs: number, proceed: () => void): void {
    if (this.signal.aborted) return proceed();
    this.#delayed++;
    race(timer(delayMs, this.context.scheduler), fromEvent(this.signal, 'abort').pipe(take(1))).subscribe(() => {
      this.#delayed--;
      proceed();
    });
  }
}
