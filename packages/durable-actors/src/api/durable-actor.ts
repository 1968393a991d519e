import { type DeepReadonly, RefusedError } from '@synod/core';
import { markPermanent } from '../encoding/permanent-error.js';
import { badOption } from './check-options.js';
import type { ErrorCallbackName, FailureOptions, Members, MessageOptions, Own, OwnMethodName, Requester, Sender } from './method-types.js';

/** Converts an actor's stored state to the next version. Its parameter declares the old shape. It may modify and return that. */
export type Migration = (state: never) => object;

/** A class of durable actors. */
export interface ActorClass<Actor extends DurableActor = DurableActor> {
  new (...services: never[]): Actor;
  /** The migrations of the state by name, oldest first. Only ever append to them. In an array, each has the name of its function. */
  readonly migrations?: Readonly<Record<string, Migration>> | readonly Migration[];
}

/** The type of an actor's `state`. */
export type StateOf<Actor> = Actor extends { readonly state: infer State } ? State : unknown;

/** Options of a timer. */
export type TimerOptions<Self, OnError> = FailureOptions<Self, OnError> & {
  /** The timer replaces one of the same name. */
  readonly name?: string;
};

/** The messages, timers and tasks of a turn. It validates all arguments. The methods that return an object return a stub. */
export interface TurnEffectsAccess {
  send(type: ActorClass, key: string, options: unknown): object;
  sendToSelf(options: unknown): object;
  after(when: unknown, nameOrOptions: unknown): object;
  startTask(name: unknown, options: unknown): object;
  cancelTimer(name: unknown): void;
  cancelTask(name: unknown): void;
  deleteSelf(): void;
}

/** The bounds of a history. They apply from its next append on. */
export interface HistoryOptions {
  /** The number of entries to keep. An append removes the oldest ones beyond it. */
  readonly maxEntries?: number;
  /** The time in ms for which entries are kept. A timer removes them. */
  readonly maxAge?: number;
}

/** The histories of an actor as a turn sees them. */
export interface TurnHistoriesAccess {
  declare(name: string, options: HistoryOptions): void;
  rangeOf(name: string): { readonly first: number; readonly next: number };
  append(name: string, entry: unknown, options: HistoryOptions): number;
  read(name: string, from: number, end: number): unknown[];
  trim(name: string, before: number): void;
  expire(name: string): void;
}

/** The turn on whose behalf an instance runs. */
export interface TurnContext {
  readonly key: string;
  readonly id: string;
  readonly now: number;
  readonly attempt: number;
  readonly signal: AbortSignal;
  readonly call: object;
  readonly effects: TurnEffectsAccess;
  readonly histories: TurnHistoriesAccess;
  stateOf(type: ActorClass, key: string): Promise<unknown>;
}

export const throwNotInTurn = (): never => {
  throw markPermanent(
    new RefusedError(
      'NOT_IN_TURN',
      'an actor can use its turn only while its method runs. Await the work in the method, and call actors through node.of(…) or testActors(…)',
    ),
  );
};

let constructing: TurnContext | string = '';
/** Collects the instances whose construction has begun, during `constructPartially`. */
let begun: object[] | undefined;

const beginConstruction = (instance: object): TurnContext | string => {
  begun?.push(instance);
  return constructing;
};

/**
 * Runs `create`, so that the actor that it constructs belongs to `turn`, starting with its field initializers. An instance that only
 * provides the initial state has a key instead of a turn.
 */
export const constructInTurn = <Actor>(turn: TurnContext | string, create: () => Actor): Actor => {
  const outer = constructing;
  constructing = turn;
  try {
    return create();
  } finally {
    constructing = outer;
  }
};

/** The handler of the proxy that stands for each instance that is constructed, during `interceptStateReads`. */
let interceptor: ProxyHandler<object> | undefined;

/** Runs `create`. While the constructor runs, a read of `this.state` returns the result of `onRead` for the declared value. */
export const interceptStateReads = <Actor>(onRead: (declared: unknown) => unknown, create: () => Actor): Actor => {
  const outer = interceptor;
  const handler: ProxyHandler<object> = (interceptor = {
    get(target, key, receiver) {
      const value: unknown = Reflect.get(target, key, receiver);
      return key === 'state' && value !== undefined ? onRead(value) : value;
    },
  });
  try {
    return create();
  } finally {
    interceptor = outer;
    delete handler.get;
  }
};

/** A field's definition bypasses accessors, so only a proxy sees its use. It must come from a base class, to get the private fields. */
class InterceptedInstance {
  constructor() {
    // biome-ignore lint/correctness/noConstructorReturn: the result becomes `this` in the subclasses.
    if (interceptor !== undefined) return new Proxy(this, interceptor);
  }
}

/** Constructs an actor without its services. If that throws, the instance has only the fields that were initialized until then. */
export const constructPartially = (type: ActorClass, key: string): object => {
  const instances: object[] = [];
  begun = instances;
  try {
    return constructInTurn(key, () => new type());
  } catch {
    return instances[0] ?? {};
  } finally {
    begun = undefined;
  }
};

let contextOf: (actor: DurableActor) => TurnContext | string;

/** Returns the turn of an instance, or undefined if it only provides the initial state. */
export const turnIfAny = (actor: DurableActor): TurnContext | undefined => {
  if (!(actor instanceof DurableActor)) throw badOption('the first argument is not an actor. Pass this');
  const context = contextOf(actor);
  return typeof context === 'string' ? undefined : context;
};

export const turnOf = (actor: DurableActor): TurnContext => turnIfAny(actor) ?? throwNotInTurn();

/**
 * The base class of durable actors. Declare the initial state as the field `state`, and the actor's operations as methods:
 *
 * ```ts
 * class Counter extends DurableActor {
 *   state = { count: 0 };
 *   add(by: number) {
 *     return (this.state.count += by);
 *   }
 * }
 * ```
 *
 * One execution of a method is a *turn*. The turns of an actor run one at a time, each on a new instance, so only `state` outlives a turn. A
 * turn commits its state, messages and timers together, or nothing if it throws.
 */
export abstract class DurableActor extends InterceptedInstance {
  static {
    contextOf = (actor) => actor.#context;
  }

  readonly #context = beginConstruction(this);

  get #turn(): TurnContext {
    return typeof this.#context === 'string' ? throwNotInTurn() : this.#context;
  }

  /** The key by which this actor is addressed. */
  protected get key(): string {
    return typeof this.#context === 'string' ? this.#context : this.#context.key;
  }

  /** Identifies this turn. If the method runs again after a failure, it has the same id, so use it as an idempotency key. */
  protected get turnId(): string {
    return this.#turn.id;
  }

  /** Aborts when this turn times out, its task is cancelled, or its node gives it up. The turn can then no longer commit. */
  protected get signal(): AbortSignal {
    return this.#turn.signal;
  }

  /** Sends a message, which takes effect exactly once if this turn commits: `this.send(Account, 'bob').deposit(10)`. */
  protected send<Actor extends DurableActor>(type: ActorClass<Actor>, key: string): Sender<Actor>;
  /** Sends a message whose options can name methods of this actor that receive its result or its final error. */
  protected send<
    Actor extends DurableActor,
    Self,
    OnResult extends OwnMethodName<Self> = never,
    OnError extends ErrorCallbackName<Self> = never,
  >(
    this: DurableActor | Members<Self>,
    type: ActorClass<Actor>,
    key: string,
    options: MessageOptions<Self, OnResult, OnError>,
  ): Requester<Actor, Self, OnResult>;
  // `bind` and `Parameters` see only the last signature.
  protected send<Actor extends DurableActor>(type: ActorClass<Actor>, key: string): Sender<Actor>;
  protected send(type: ActorClass, key: string, options?: unknown): object {
    return this.#turn.effects.send(type, key, options);
  }

  /**
   * Sets a durable timer that calls a method of this actor, after a delay in ms or at a date: `this.after(60_000, 'expiry').expire()`. It
   * replaces a timer of the same name.
   */
  protected after<Self, OnError extends ErrorCallbackName<Self> = never>(
    this: DurableActor | Members<Self>,
    when: number | Date,
    nameOrOptions?: string | TimerOptions<Self, OnError>,
  ): Sender<Own<Self>> {
    return (this as DurableActor).#turn.effects.after(when, nameOrOptions) as Sender<Own<Self>>;
  }

  /** Cancels the timer of this name, if there is one. It never takes effect after this turn, even if it is already due. */
  protected cancelTimer(name: string): void {
    this.#turn.effects.cancelTimer(name);
  }

  /** Reads the committed state of an actor, without waiting for its turns. Resolves with undefined if the actor has no stored state. */
  protected stateOf<Actor extends DurableActor>(type: ActorClass<Actor>, key: string): Promise<DeepReadonly<StateOf<Actor>> | undefined> {
    return this.#turn.stateOf(type, key) as Promise<DeepReadonly<StateOf<Actor>> | undefined>;
  }

  /** Deletes this actor's state, histories, timers and tasks when this turn commits. A later call or message finds the initial state. */
  protected deleteSelf(): void {
    this.#turn.effects.deleteSelf();
  }
}
