import { ConfigurationError, RefusedError } from '@synod/core';
import { type ActorId, actorId } from './actor-id.js';
import type { Binary } from './binary.js';
import { type ActorClass, DurableActor, type Migration } from './durable-actor.js';
import { decode, encode, isPlainObject } from './values.js';

/** A method that callers and messages can invoke. */
export interface ActorMethod {
  readonly name: string;
  readonly run: (this: DurableActor, ...args: unknown[]) => unknown;
  /** True if the method is declared `async`, or has ever returned a promise or an Observable. Undefined until that is known. */
  isAsync: boolean | undefined;
}

/** An actor's state as one version of its class sees it. */
export interface HydratedState {
  /** The fields that the class declares, encoded. */
  readonly own: Binary;
  /** The stored fields that the class does not declare. They belong to newer code, and are written back unchanged. */
  readonly foreign: object | undefined;
}

/** The name under which a client requests a deletion. No method can have it. */
export const DELETE = '';
/** Max length of a key or timer name. */
const MAX_KEY_CHARACTERS = 8192;
/** The max number of migrations, which is limited because the first byte of a stored state is its version. */
const MAX_MIGRATIONS = 255;

const TARGET = Symbol('target');
type Invoke = (method: string, args: unknown[]) => unknown;

export const checkKey = (subject: string, key: unknown): string => {
  if (typeof key !== 'string') throw new RefusedError('BAD_KEY', `${subject} is of type ${typeof key}. Pass a string`);
  if (key.length <= MAX_KEY_CHARACTERS) return key;
  throw new RefusedError('TOO_LARGE', `${subject} has ${key.length} characters, but the limit is ${MAX_KEY_CHARACTERS}. Use a hash of it`);
};

/** An actor class under its stored name: its callable methods, and the conversion of its state to and from the stored form. */
export class ActorKind {
  readonly methods = new Map<string, ActorMethod>();
  readonly #migrations: readonly Migration[];
  readonly #stubPrototype: Record<string, unknown> = Object.create(null);

  /** Throws `ConfigurationError` (`BAD_ACTOR`). */
  constructor(
    readonly name: string,
    readonly type: ActorClass,
  ) {
    if (!(type?.prototype instanceof DurableActor)) throw this.invalid('is not a class that extends DurableActor. Pass the class itself');
    const { migrations = [] } = type;
    if (!Array.isArray(migrations) || migrations.length > MAX_MIGRATIONS || migrations.some((each) => typeof each !== 'function'))
      throw this.invalid(`has invalid migrations. Declare an array of at most ${MAX_MIGRATIONS} functions`);
    this.#migrations = migrations;
    for (let prototype = type.prototype; prototype !== DurableActor.prototype; prototype = Object.getPrototypeOf(prototype))
      for (const [method, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
        if (typeof value === 'function' && method !== 'constructor' && !this.methods.has(method)) this.#addMethod(method, value);
    this.methods.set(DELETE, { name: 'delete', run: Reflect.get(DurableActor.prototype, 'deleteSelf'), isAsync: false });
  }

  invalid(problem: string, cause?: unknown): ConfigurationError {
    return new ConfigurationError('BAD_ACTOR', `actor ${this.name} ${problem}`, { cause });
  }

  id(key: string): ActorId {
    return actorId(this.name, checkKey(`the key of ${this.name}`, key));
  }

  /** Returns an object that has exactly the actor's methods, each of which calls `invoke`. */
  stub(invoke: Invoke): object {
    const stub = Object.create(this.#stubPrototype);
    stub[TARGET] = invoke;
    return stub;
  }

  /** Returns an error if newer code has migrated the stored state, so that this class must not touch it. */
  checkVersion(stored: Binary | undefined): RefusedError | undefined {
    if (stored === undefined || stored.charCodeAt(0) <= this.#migrations.length) return undefined;
    return new RefusedError('NEWER_VERSION', `a newer ${this.name} class has migrated this actor's state. Deploy that class`);
  }

  /** Returns the state of a new instance. */
  initialState(instance: DurableActor): Record<string, unknown> {
    const { state = {} } = instance as { state?: unknown };
    if (isPlainObject(state)) return state;
    throw new RefusedError(
      'NOT_PLAIN_DATA',
      `the state of ${this.name} is not a plain object. Put the value in a field: state = { items: [] }`,
    );
  }

  /** Migrates a stored state, and adds the fields that it lacks from `initial`. */
  hydrate(stored: Binary | undefined, initial: Record<string, unknown>): HydratedState {
    const own = { ...initial };
    const foreign: Record<string, unknown> = {};
    for (const [field, value] of Object.entries(stored === undefined ? {} : this.#migrate(stored)))
      (Object.hasOwn(initial, field) ? own : foreign)[field] = value;
    return { own: encode('state', own, Number.POSITIVE_INFINITY), foreign: Object.keys(foreign).length > 0 ? foreign : undefined };
  }

  /** Returns the stored form of a state. */
  dehydrate({ own, foreign }: HydratedState, maxBytes: number): Binary {
    const isComplete = foreign === undefined && own.length <= maxBytes;
    const fields = isComplete ? own : encode('state', { ...(decode(own) as object), ...foreign }, maxBytes);
    return String.fromCharCode(this.#migrations.length) + fields;
  }

  /**
   * Encodes the state that a turn has left. It gets exactly the declared fields: an undeclared one could not be distinguished from a field
   * of newer code, and a deleted one would return with its default.
   */
  encodeState(instance: DurableActor, declared: Record<string, unknown>): Binary {
    const state = this.initialState(instance);
    for (const field in state)
      if (!Object.hasOwn(declared, field))
        throw new RefusedError(
          'UNDECLARED_FIELD',
          `state.${field} is not in the initial state of ${this.name}. Add it there, if only as undefined`,
        );
    const own: Record<string, unknown> = {};
    for (const field in declared) own[field] = state[field];
    return encode('state', own, Number.POSITIVE_INFINITY);
  }

  #migrate(stored: Binary): Record<string, unknown> {
    let state = decode(stored.slice(1));
    for (let version = stored.charCodeAt(0); version < this.#migrations.length; version++) {
      state = this.#migrations[version]?.(state);
      if (!isPlainObject(state))
        throw new RefusedError(
          'NOT_PLAIN_DATA',
          `migrations[${version}] of ${this.name} did not return a plain object. Return the new state`,
        );
    }
    return state as Record<string, unknown>;
  }

  #addMethod(name: string, run: ActorMethod['run']): void {
    if (name === 'then' || name === DELETE) throw this.invalid(`has a method named "${name}", which cannot be called. Rename it`);
    this.methods.set(name, { name, run, isAsync: Reflect.get(run, Symbol.toStringTag) === 'AsyncFunction' ? true : undefined });
    this.#stubPrototype[name] = function (this: { [TARGET]: Invoke }, ...args: unknown[]) {
      return this[TARGET](name, args);
    };
  }
}
