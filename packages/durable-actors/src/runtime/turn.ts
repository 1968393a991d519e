import { createHash } from 'node:crypto';
import { ConfigurationError, RefusedError } from '@synod/core';
import { isObservable, type Subscription } from 'rxjs';
import { type ActorId, keyOf } from '../actor-id.js';
import { type ActorKind, type ActorMethod, checkKey, DELETE, type HydratedState, type StoredState } from '../actor-kind.js';
import { type ActorClass, constructIn, type DurableActor, notInTurn, type TurnContext } from '../durable-actor.js';
import { encodedSize } from '../format.js';
import type { Settings } from '../options.js';
import { failure, methodError, type Outcome, success } from '../outcome.js';
import type { Posting, TurnEffects } from '../store/commands.js';
import { decode, type Encoded, encode } from '../values.js';
import type { Environment } from './environment.js';
import type { StoreClient } from './store-client.js';
import { TurnScope } from './turn-scope.js';

/** A method to run: the content of a call, message or timer. */
interface Invocation {
  readonly id: string;
  readonly actor: ActorId;
  readonly method: string;
  readonly args: Encoded;
}

/** The part of the runtime that a turn uses. */
export interface TurnRuntime {
  readonly environment: Environment;
  readonly settings: Settings;
  readonly store: StoreClient;
  readonly host: { readonly asyncMethods: Map<ActorMethod, boolean> };
}

/** How a turn ended. */
export interface TurnResult {
  readonly outcome: Outcome;
  /** Undefined if the turn changed nothing. */
  readonly effects: TurnEffects | undefined;
  readonly error?: RefusedError;
}

/** Max size of all messages and timers of a turn, as a multiple of the max size of one value. The commit must fit into one frame. */
const MAX_POSTED_VALUES = 4;
/** An upper bound on the bytes that a message adds to a commit, apart from its recipient, name, method and arguments. */
const POSTING_OVERHEAD_BYTES = 140;
const MAX_DELAY_MS = 1000 * 365 * 86_400_000;
const ID_CHARACTERS = 24;

/** The prefix distinguishes a name from an id. */
const timerKey = (name: string): string => `:${checkKey('the name of a timer', name)}`;

const isThenable = (value: unknown): value is PromiseLike<unknown> =>
  typeof (value as PromiseLike<unknown> | undefined)?.then === 'function';

/** One execution of a method, on a new instance. It collects the method's effects, and reports them exactly once. */
export class Turn implements TurnContext {
  readonly key: string;
  readonly id: string;
  #phase: 'constructing' | 'running' | 'ended' = 'constructing';
  #postings: Posting[] = [];
  readonly #cancels: string[] = [];
  #deletes = false;
  #postedCount = 0;
  #postedBytes = 0;
  #abort: AbortController | undefined;
  /** The timeout, and the subscription to the method's Observable. */
  #waiting: Subscription | undefined;

  constructor(
    private readonly runtime: TurnRuntime,
    private readonly kind: ActorKind,
    private readonly invocation: Invocation,
    private readonly stored: StoredState | undefined,
    private readonly onEnd: (result: TurnResult) => void,
  ) {
    this.key = keyOf(invocation.actor);
    this.id = invocation.id;
  }

  /** Without a caller, the method's result is ignored. */
  run(method: ActorMethod, hasCaller: boolean): void {
    const { kind, invocation } = this;
    let instance: DurableActor;
    let declared: Record<string, unknown>;
    let before: HydratedState;
    try {
      instance = constructIn(this, () => this.runtime.environment.create(kind));
      declared = kind.stateOf(instance);
      // A deletion needs no state, so it also works if a migration throws.
      before = kind.hydrate(invocation.method === DELETE ? undefined : this.stored, declared);
      (instance as { state?: unknown }).state = before.state;
    } catch (thrown) {
      return this.#fail(methodError(thrown));
    }

    this.#phase = 'running';
    const { asyncMethods } = this.runtime.host;
    const scope = new TurnScope(asyncMethods.get(method) !== false);
    let isAsync = false;
    const onReturn = (value: unknown): void => {
      scope.close(isAsync);
      this.#succeed(hasCaller ? value : undefined, instance, declared, before);
    };
    const onThrow = (thrown: unknown): void => {
      scope.close(isAsync);
      this.#fail(methodError(thrown));
    };
    let returned: unknown;
    try {
      returned = scope.run(() => method.run.apply(instance, decode(invocation.args) as unknown[]));
      isAsync = isThenable(returned) || isObservable(returned);
    } catch (thrown) {
      return onThrow(thrown);
    }
    if (!asyncMethods.get(method)) asyncMethods.set(method, isAsync);
    if (!isAsync) return onReturn(returned);

    const { environment, settings } = this.runtime;
    const problem = `${kind.name}.${method.name} did not finish within ${settings.turnTimeout} ms. Pass this.signal to slow work, or raise turnTimeout`;
    const waiting = environment.scheduler.schedule(() => this.abandon(new RefusedError('TURN_TIMEOUT', problem)), settings.turnTimeout);
    this.#waiting = waiting;
    if (!isObservable(returned)) return void Promise.resolve(returned).then(onReturn, onThrow);
    const source$ = returned;
    let last: unknown;
    const observer = { next: (value: unknown) => (last = value), error: onThrow, complete: () => onReturn(last) };
    waiting.add(scope.run(() => source$.subscribe(observer)));
  }

  /** Fails the turn while its method is still running. Whatever the method does later has no effect. */
  abandon(reason: RefusedError): void {
    if (this.#phase === 'ended') return;
    this.#fail(reason);
    (this.#abort ??= new AbortController()).abort(reason);
  }

  // ── the interface of the actor ─────────────────────────────────────────────────────────────────────────────────────

  get signal(): AbortSignal {
    return (this.#abort ??= new AbortController()).signal;
  }

  send(type: ActorClass, key: string): object {
    const kind = this.#kindOf(type);
    const actor = kind.id(key);
    return kind.stub((method, args) => this.#post(actor, method, args));
  }

  after(delayMs: number, name: string | undefined): object {
    if (typeof delayMs !== 'number' || !(delayMs <= MAX_DELAY_MS))
      throw new ConfigurationError('BAD_OPTION', `the delay of a timer is ${String(delayMs)}. Pass a finite number of ms`);
    const key = name === undefined ? undefined : timerKey(name);
    return this.kind.stub((method, args) => this.#post(this.invocation.actor, method, args, Math.max(0, Math.ceil(delayMs)), key));
  }

  cancelTimer(name: string): void {
    const key = timerKey(name);
    this.#reserve(POSTING_OVERHEAD_BYTES + encodedSize(key));
    this.#postings = this.#postings.filter((posting) => posting.key !== key);
    this.#cancels.push(key);
  }

  stateOf(type: ActorClass, key: string): Promise<unknown> {
    const kind = this.#kindOf(type);
    return TurnScope.outside(() => this.runtime.store.readState(kind, kind.id(key)));
  }

  deleteSelf(): void {
    this.#reserve(0);
    this.#postings = this.#postings.filter(({ delayMs }) => delayMs === undefined);
    this.#deletes = true;
  }

  #kindOf(type: ActorClass): ActorKind {
    for (const kind of this.runtime.settings.kinds.values()) if (kind.type === type) return kind;
    if (typeof type !== 'function')
      throw new ConfigurationError(
        'BAD_ACTOR',
        `the actor class is of type ${typeof type}. Pass the class itself, as in this.send(Order, key)`,
      );
    throw new ConfigurationError('BAD_ACTOR', `${type.name} is not one of these durable actors. Add the class to the option actors`);
  }

  #post(actor: ActorId, method: string, values: unknown[], delayMs?: number, key?: string): void {
    const args = encode('arguments', values, this.runtime.environment.maxValueBytes);
    this.#reserve(POSTING_OVERHEAD_BYTES + encodedSize(actor + method + (key ?? '') + args));
    // A rerun derives the same id, even after a restore from a backup, so outside services can recognize the message's turn.
    const origin = JSON.stringify([this.id, this.#postedCount++, actor, method]);
    const id = createHash('sha256').update(origin).digest('hex').slice(0, ID_CHARACTERS);
    this.#postings.push({ key: key ?? id, id, actor, method, args, delayMs });
  }

  /** Checks that the turn may have another effect of this size. */
  #reserve(bytes: number): void {
    if (this.#phase !== 'running') notInTurn();
    const maxBytes = MAX_POSTED_VALUES * this.runtime.environment.maxValueBytes;
    if (this.#postedBytes + bytes > maxBytes)
      throw new RefusedError('TOO_LARGE', `the messages and timers of one turn are limited to ${maxBytes} bytes. Continue in another turn`);
    this.#postedBytes += bytes;
  }

  // ── the end of the turn ────────────────────────────────────────────────────────────────────────────────────────────

  #succeed(value: unknown, instance: DurableActor, declared: Record<string, unknown>, before: HydratedState): void {
    if (this.#phase === 'ended') return;
    const { maxValueBytes } = this.runtime.environment;
    let result: TurnResult;
    try {
      const outcome = success(encode('result', value, maxValueBytes));
      const encoded = this.#deletes ? undefined : this.kind.encodeState(instance, declared);
      if (encoded === before.encoded && this.#cancels.length + this.#postings.length === 0) result = { outcome, effects: undefined };
      else {
        const stored = encoded && this.kind.dehydrate(encoded, before.foreign, maxValueBytes);
        const state = stored === this.stored ? undefined : stored;
        result = { outcome, effects: { deletes: this.#deletes, state, cancels: this.#cancels, postings: this.#postings } };
      }
    } catch (thrown) {
      return this.#fail(thrown instanceof RefusedError ? thrown : methodError(thrown));
    }
    this.#end(result);
  }

  #fail(error: RefusedError): void {
    if (this.#phase !== 'ended') this.#end({ outcome: failure(error), effects: undefined, error });
  }

  #end(result: TurnResult): void {
    this.#phase = 'ended';
    this.#waiting?.unsubscribe();
    this.onEnd(result);
  }
}
