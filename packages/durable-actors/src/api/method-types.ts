import type { RefusedError } from '@synod/core';
import type { CallHint, IfHint } from '@synod/core/internal';
import type { Observable } from 'rxjs';

type Method = (...args: never[]) => void;

/** The names of an actor's public methods. */
export type MethodName<Actor> = { [Name in keyof Actor]: Actor[Name] extends Method ? Name : never }[keyof Actor] & string;

/** The parameters of a method. */
export type ArgumentsOf<Function> = Function extends (...args: infer Args) => void ? Args : never;

/** The value that the caller of a method receives. */
export type ResultOf<Function> = Function extends (...args: never[]) => infer Result
  ? Result extends Observable<infer Last>
    ? Last
    : Awaited<Result>
  : never;

/** When intersected with the parameters of a method, rejects each call of it unless they and `Result` may be data. */
type OnlyData<Function, Result> = IfHint<Function, CallHint<ArgumentsOf<Function>[number], Result>>;

/** An actor's methods as one-way messages. */
export type Sender<Actor> = {
  readonly [Name in keyof Actor as Actor[Name] extends Method ? Name : never]: (...args: ArgumentsOf<Actor[Name]>) => void;
};

/**
 * One actor's methods, as calls. Each resolves once its turn has committed. It rejects with `RefusedError` if the turn had no effect
 * (`MethodError` if the method threw), and with `UnknownOutcomeError` if the deadline passed first.
 */
export type ActorStub<Actor> = {
  readonly [Name in keyof Actor as Actor[Name] extends Method ? Name : never]: (
    ...args: OnlyData<Actor[Name], ResultOf<Actor[Name]>> & ArgumentsOf<Actor[Name]>
  ) => Promise<ResultOf<Actor[Name]>>;
};

/** Makes TypeScript infer the members of a subclass from `this`. It would leave `Sender<this>` unresolved. */
export type Members<Self> = { [Name in keyof Self]: Self[Name] };

/** The members of an actor without the methods of `DurableActor`, which `Members` also infers. */
export type Own<Self> = Omit<Self, 'send' | 'after' | 'cancelTimer' | 'stateOf' | 'deleteSelf'>;

export type OwnMethodName<Self> = MethodName<Own<Self>>;

/** The error that an `onError` callback receives. It has the `code`, the `message` and the plain properties of the error that was thrown. */
export type ActorError = RefusedError & { readonly [property: string]: unknown };

/** The names of the methods that accept an error and a context. */
export type ErrorCallbackName<Self> = {
  [Name in keyof Own<Self>]: Self[Name] extends (error: ActorError, context: never) => void ? Name : never;
}[keyof Own<Self>] &
  string;

/** The second parameter of a callback. */
type ContextOf<Self, Name> = [Name] extends [never]
  ? unknown
  : Self[Name & keyof Self] extends (value: never, context: infer Context) => void
    ? Context
    : never;

/** Makes `context` required if a callback requires it. */
type ContextOption<Context> = undefined extends Context ? { readonly context?: Context } : { readonly context: Context };

/** Options of a timer, message or task that concern its failure. `context` is passed to the callbacks, as their second argument. */
export type FailureOptions<Self, OnError, OnResult = never> = {
  /** The method of this actor that receives the error after the last attempt. The failure then makes no dead letter. */
  readonly onError?: OnError;
  /** The number of attempts. Default: the option `maxAttempts` of `durableActors`. */
  readonly maxAttempts?: number;
} & NoInfer<ContextOption<ContextOf<Self, OnResult> & ContextOf<Self, OnError>>>;

/** Options of a message. */
export type MessageOptions<Self, OnResult, OnError> = FailureOptions<Self, OnError, OnResult> & {
  /** The method of this actor that receives the result. */
  readonly onResult?: OnResult;
};

/** The methods of `Actor` as messages. Only those can be called whose result the method `OnResult` of `Self` accepts. */
export type Requester<Actor, Self, OnResult> = [OnResult] extends [never]
  ? Sender<Actor>
  : {
      readonly [Name in keyof Actor as Actor[Name] extends Method ? Name : never]: Self[OnResult & keyof Self] extends (
        result: ResultOf<Actor[Name]>,
        context: never,
      ) => void
        ? (...args: ArgumentsOf<Actor[Name]>) => void
        : { readonly 'onResult does not accept the result of this method': ResultOf<Actor[Name]> };
    };
