import { OverloadedError, RefusedError, randomHex, StoppedError, type SubmitOptions, UnknownOutcomeError } from '@synod/core';
import { callDeadline } from '@synod/core/consensus';
import { Observable, type Subscription } from 'rxjs';
import type { ActorId } from '../actor-id.js';
import { errorOf, isSuccess, type Outcome, resultOf } from '../outcome.js';
import { MAX_CALL_LIFETIME_MS } from '../store/actor-store.js';
import { decode, type Encoded } from '../values.js';
import type { Environment } from './environment.js';
import type { HostDirectory } from './host-directory.js';
import { CALLER_ID_CHARACTERS, type Reply, type Request } from './packets.js';
import type { StoreClient } from './store-client.js';

/** Receives the end of a call. */
export interface Settle {
  resolve(value: unknown): void;
  reject(error: Error): void;
}

interface Call {
  readonly id: string;
  readonly actor: ActorId;
  readonly method: string;
  readonly args: Encoded;
  /** The time for which the method may still run, if its turn starts just before the deadline. */
  readonly runMs: number;
  /** The callers. There are several if `retry` is called again while it is pending. */
  settles: readonly Settle[];
  /** The time at which the caller stops waiting, on the scheduler's clock. */
  deadline: number;
  expiresAt: number;
  /** True once an attempt has ended without a definite result. All later attempts are retries. */
  isInDoubt: boolean;
  /** The attempt that awaits a reply. */
  sent: { readonly host: string; readonly request: Request; ticks: number } | undefined;
  /** The hosts whose code cannot handle the call. */
  skipped: readonly string[] | undefined;
  /** The reason why the last attempt was declined. */
  reason: Outcome | undefined;
  outcome: Outcome | undefined;
}

/** The approximate memory that a pending call needs besides its key and arguments. */
const CALL_OVERHEAD_BYTES = 1024;
/** Time after the caller's deadline during which `UnknownOutcomeError.retry` can still find the outcome. */
const RETRY_WINDOW_MS = 10_000;
const MAX_TIMEOUT_MS = MAX_CALL_LIFETIME_MS / 2;
const MAX_RUN_MS = MAX_CALL_LIFETIME_MS / 4;
/** The interval at which an unanswered attempt is sent again, in case it or its reply was lost. */
const RESEND_TICKS = 5;

export const sizeOfCall = ({ actor, args }: Pick<Request, 'actor' | 'args'>): number => CALL_OVERHEAD_BYTES + actor.length + args.length;

/** The part of the runtime that `CallRouter` uses. */
interface RouterRuntime {
  readonly environment: Environment;
  readonly store: StoreClient;
  readonly directory: HostDirectory;
  incarnationOf(host: string): string | undefined;
  send(node: string, request: Request): void;
  wake(): void;
}

/** The caller's side of calls: sends each to its actor's owner, and retries it until it has an outcome or its deadline passes. */
export class CallRouter {
  /** Call ids are random, because a counter would repeat after a restore from a backup. */
  readonly #callerId: string;
  readonly #pending = new Map<string, Call>();
  #pendingBytes = 0;
  #calls = 0;
  #attempts = 0;
  #timer: Subscription | undefined;
  #timerDeadline = Number.POSITIVE_INFINITY;
  #isStopped = false;

  constructor(private readonly runtime: RouterRuntime) {
    this.#callerId = randomHex(runtime.environment.random, CALLER_ID_CHARACTERS / 2);
  }

  get isIdle(): boolean {
    return this.#pending.size === 0;
  }

  /** Starts a call of a method that may run for `runMs`. Throws if it cannot be started. */
  call(actor: ActorId, method: string, args: Encoded, runMs: number, options: SubmitOptions | undefined, settle: Settle): void {
    const call: Call = {
      id: this.#callerId + (this.#calls++).toString(36),
      actor,
      method,
      args,
      runMs: Math.min(runMs, MAX_RUN_MS),
      settles: [],
      deadline: 0,
      expiresAt: 0,
      isInDoubt: false,
      sent: undefined,
      skipped: undefined,
      reason: undefined,
      outcome: undefined,
    };
    if (this.#pendingBytes + sizeOfCall(call) > this.runtime.environment.maxPendingBytes)
      throw new OverloadedError(`${this.#pending.size} calls are waiting for actors`);
    this.#await(call, options, settle);
  }

  received({ id, attempt, status, outcome }: Reply): void {
    const call = this.#pending.get(id);
    if (call === undefined) return;
    if (status === 'logged') return this.#settle(call, outcome as Outcome);
    // Any other reply is about one attempt, and a later attempt may have a different outcome.
    // Spec rule "reply: the caller has not retried"
    if (call.sent?.request.attempt !== attempt) return;
    if (status === 'unlogged') return this.#settle(call, outcome as Outcome);
    const { host } = call.sent;
    const isFirstDoubt = status === 'unknown' && !call.isInDoubt;
    call.sent = undefined;
    if (status === 'unknown') call.isInDoubt = true;
    else call.reason = outcome;
    if (status === 'unsupported') call.skipped = [...(call.skipped ?? []), host];
    // A conflict returns here, because this node may have chosen the wrong owner, which could lose every commit against the right one.
    // In all other cases, the next tick tries again.
    if (isFirstDoubt || status === 'unsupported' || status === 'conflict') this.#attempt(call);
  }

  /** Sends the calls that have no live host, after the hosts have changed. */
  reroute(): void {
    for (const call of this.#pending.values()) {
      if (call.sent !== undefined && !this.runtime.directory.isDown(call.sent.host)) continue;
      call.isInDoubt ||= call.sent !== undefined;
      call.sent = undefined;
      this.#attempt(call);
    }
  }

  tick(): void {
    for (const call of this.#pending.values()) {
      const { sent } = call;
      if (sent === undefined) call.skipped = undefined;
      else if (++sent.ticks % RESEND_TICKS === 0) this.runtime.send(sent.host, sent.request);
    }
    this.reroute();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.unsubscribe();
    for (const call of [...this.#pending.values()]) this.#giveUp(call, 'this node stopped', () => this.#stoppedError());
  }

  #await(call: Call, options: SubmitOptions | undefined, settle: Settle): void {
    if (this.#isStopped) throw this.#stoppedError();
    const now = this.runtime.environment.scheduler.now();
    call.deadline = Math.min(callDeadline(now, options?.deadline), now + MAX_TIMEOUT_MS);
    call.settles = [...call.settles, settle];
    this.#armTimer(call.deadline, now);
    if (this.#pending.has(call.id)) return;
    this.runtime.wake();
    this.#pending.set(call.id, call);
    this.#pendingBytes += sizeOfCall(call);
    this.#attempt(call, now);
  }

  #attempt(call: Call, now = this.runtime.environment.scheduler.now()): void {
    const { id, actor, method, args, isInDoubt } = call;
    const host = this.runtime.directory.ownerOf(actor, call.skipped);
    const incarnation = host && this.runtime.incarnationOf(host);
    if (host === undefined || incarnation === undefined) return;
    const timeoutMs = Math.max(0, Math.ceil(call.deadline - now));
    // The deadline in log time must not move while an attempt may commit, or the store could forget the outcome before a retry arrives.
    if (!isInDoubt) call.expiresAt = this.runtime.store.time + timeoutMs + call.runMs + RETRY_WINDOW_MS;
    const request: Request = {
      kind: 'request',
      id,
      expiresAt: call.expiresAt,
      attempt: ++this.#attempts,
      incarnation: isInDoubt ? undefined : incarnation,
      actor,
      method,
      args,
      timeoutMs,
    };
    call.sent = { host, request, ticks: 0 };
    this.runtime.send(host, request);
  }

  #armTimer(deadline: number, now: number): void {
    if (deadline >= this.#timerDeadline) return;
    this.#timerDeadline = deadline;
    this.#timer?.unsubscribe();
    this.#timer = this.runtime.environment.scheduler.schedule(() => this.#timeOut(), Math.max(1, deadline - now));
  }

  #timeOut(): void {
    const now = this.runtime.environment.scheduler.now();
    const late: Call[] = [];
    let next = Number.POSITIVE_INFINITY;
    for (const call of this.#pending.values())
      if (call.deadline <= now) late.push(call);
      else next = Math.min(next, call.deadline);
    this.#timerDeadline = Number.POSITIVE_INFINITY;
    this.#armTimer(next, now);
    const unavailable = (): Error =>
      new RefusedError(
        'UNAVAILABLE',
        'no node could run the actor in time; nothing happened. Check that a majority of the nodes is running',
      );
    for (const call of late)
      this.#giveUp(call, 'the deadline passed', () => (call.reason === undefined ? unavailable() : errorOf(call.reason)));
  }

  /** Rejects a call without an outcome. It is refused only if no attempt can have committed. */
  #giveUp(call: Call, why: string, refusal: () => Error): void {
    call.isInDoubt ||= call.sent !== undefined;
    const retry$ = (options?: SubmitOptions): Observable<unknown> =>
      outcome$((settle) => (call.outcome === undefined ? this.#await(call, options, settle) : deliver(call.outcome, settle)));
    const error = call.isInDoubt
      ? new UnknownOutcomeError(`${why} before ${call.actor} answered; the call may have happened. Call retry() to find out`, retry$)
      : refusal();
    for (const settle of this.#remove(call)) settle.reject(error);
  }

  #settle(call: Call, outcome: Outcome): void {
    call.outcome = outcome;
    for (const settle of this.#remove(call)) deliver(outcome, settle);
  }

  /** Stops tracking a call, and returns its callers. */
  #remove(call: Call): readonly Settle[] {
    const { settles } = call;
    if (this.#pending.delete(call.id)) this.#pendingBytes -= sizeOfCall(call);
    call.sent = undefined;
    call.settles = [];
    return settles;
  }

  #stoppedError(): Error {
    return new StoppedError('STOPPED', `node ${this.runtime.environment.self} has stopped; nothing was sent. Use another node`);
  }
}

const deliver = (outcome: Outcome, settle: Settle): void =>
  isSuccess(outcome) ? settle.resolve(decode(resultOf(outcome))) : settle.reject(errorOf(outcome));

/** Returns an Observable that starts a call on subscription. */
export const outcome$ = (start: (settle: Settle) => void): Observable<unknown> =>
  new Observable((subscriber) =>
    start({
      resolve(value) {
        subscriber.next(value);
        subscriber.complete();
      },
      reject: (error) => subscriber.error(error),
    }),
  );
