import { ConfigurationError, RefusedError } from '@synod/core';
import type { ActorId } from './actor-id.js';
import { type ActorClass, DurableActor, type Migration } from './durable-actor.js';
import { checkSize, decodeValue, type EncodedValue, encodeValue, isPlainObject } from './values.js';

/** A method that callers and messages can invoke. */
export interface ActorMethod {
  readonly name: string;
  readonly run: (this: DurableActor, ...args: unknown[]) => unknown;
  readonly isDeclaredAsync: boolean;
}

/** The stored form of a state: the number of migrations that it has passed, a colon, and the encoded fields. */
export type StoredState = string;

/** An actor's state as one version of its class sees it. */
export interface LoadedState {
  /** The fields that the class declares. They share no object with any other state. */
  readonly state: object;
  /** The encoding of `state`, from before a turn changed it. */
  readonly encoded: EncodedValue;
  /** The stored fields that the class does not declare. They belong to newer code, and are written back unchanged. */
  readonly unknownFields: object | undefined;
}

/** The name under which a client requests a deletion. No method can have it. */
export const DELETE_METHOD = '';
/** Max length of a key or timer name. */
const MAX_KEY_CHARACTERS = 8192;

const INVOKE_KEY = Symbol('target');
type InvokeMethod = (method: string, args: unknown[]) => unknown;

export const checkKey = (subject: string, key: unknown): string => {
  if (typeof key !== 'string') throw new RefusedError('BAD_KEY', `${subject} is of type ${typeof key}. Pass a string`);
  if (key.length <= MAX_KEY_CHARACTERS) return key;
  throw new RefusedError('TOO_LARGE', `${subject} has ${key.length} characters, but the limit is ${MAX_KEY_CHARACTERS}. Use a hash of it`);
};

const hasSameKeys = (a: object, b: object): boolean => {
  const [keys, others] = [Object.keys(a), Object.keys(b)];
  return keys.length === others.length && keys.every((key, i) => key === others[i]);
};

/** An actor class under its stored name: its callable methods, and the conversion of its state to and from the stored form. */
export class RegisteredClass {
  readonly methods = new Map<string, ActorMethod>();
  readonly #migrations: readonly Migration[];
  readonly #stubPrototype: Record<string, unknown> = Object.create(null);

  /** Throws `ConfigurationError` (`BAD_ACTOR`). */
  constructor(
    readonly name: string,
    readonly type: ActorClass,
  ) {
    if (!(type?.prototype instanceof DurableActor))
      throw this.definitionError('is not a class that extends DurableActor. Pass the class itself');
    const { migrations = [] } = type;
    if (!Array.isArray(migrations) || migrations.some((each) => typeof each !== 'function'))
      throw this.definitionError('has invalid migrations. Declare an array of functions');
    this.#migrations = migrations;
    for (let prototype = type.prototype; prototype !== DurableActor.prototype; prototype = Object.getPrototypeOf(prototype))
      for (const [method, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
        if (typeof value === 'function' && method !== 'constructor' && !this.methods.has(method)) this.#addMethod(method, value);
    this.methods.set(DELETE_METHOD, { name: 'delete', run: Reflect.get(DurableActor.prototype, 'deleteSelf'), isDeclaredAsync: false });
  }

  definitionError(problem: string, cause?: unknown): ConfigurationError {
    return new ConfigurationError('BAD_ACTOR', `actor ${this.name} ${problem}`, { cause });
  }

  actorId(key: string): ActorId {
    return `${this.name}/${checkKey('the key of an actor', key)}`;
  }

  /** Returns an object that has exactly the actor's methods, each of which calls `invoke`. */
  createStub(invoke: InvokeMethod): object {
    const stub = Object.create(this.#stubPrototype);
    stub[INVOKE_KEY] = invoke;
    return stub;
  }

  /** Returns an error if newer code has migrated the stored state, so that this class must not touch it. */
  checkStateVersion(stored: StoredState | undefined): RefusedError | undefined {
    if (stored === undefined || Number.parseInt(stored, 10) <= this.#migrations.length) return undefined;
    return new RefusedError('NEWER_VERSION', `a newer ${this.name} class has migrated this actor's state. Deploy that class`);
  }

  getStateField(instance: DurableActor): Record<string, unknown> {
    const { state = {} } = instance as { state?: unknown };
    if (isPlainObject(state)) return state;
    throw new RefusedError(
      'NOT_PLAIN_DATA',
      `the state of ${this.name} is not a plain object. Put the value in a field: state = { items: [] }`,
    );
  }

  /** Migrates a stored state, and adds the fields that it lacks from `initial`. */
  loadState(stored: StoredState | undefined, initial: Record<string, unknown>): LoadedState {
    const version = stored === undefined ? this.#migrations.length : Number.parseInt(stored, 10);
    const storedFields = stored?.slice(stored.indexOf(':') + 1) ?? '{}';
    const fields = this.#migrate(decodeValue(storedFields), version);
    if (version === this.#migrations.length && hasSameKeys(fields, initial))
      return { state: fields, encoded: storedFields, unknownFields: undefined };
    const own = { ...initial };
    const unknownFields: Record<string, unknown> = {};
    for (const [field, value] of Object.entries(fields)) (Object.hasOwn(initial, field) ? own : unknownFields)[field] = value;
    const encoded = encodeValue('state', own);
    return {
      state: decodeValue(encoded) as object,
      encoded,
      unknownFields: Object.keys(unknownFields).length > 0 ? unknownFields : undefined,
    };
  }

  /** Returns the stored form of a state. */
  toStoredState(encoded: EncodedValue, unknownFields: object | undefined, maxBytes: number): StoredState {
    const fields = unknownFields === undefined ? encoded : encodeValue('state', { ...(decodeValue(encoded) as object), ...unknownFields });
    return `${this.#migrations.length}:${checkSize('state', fields, maxBytes)}`;
  }

  /**
   * Encodes the state that a turn has left. It gets exactly the declared fields: an undeclared one could not be distinguished from a field
   * of newer code, and a deleted one would return with its default.
   */
  encodeState(instance: DurableActor, declared: Record<string, unknown>): EncodedValue {
    const state = this.getStateField(instance);
    if (hasSameKeys(state, declared)) return encodeValue('state', state);
    const field = Object.keys(state).find((each) => !Object.hasOwn(declared, each));
    if (field === undefined) return encodeValue('state', Object.fromEntries(Object.keys(declared).map((each) => [each, state[each]])));
    throw new RefusedError(
      'UNDECLARED_FIELD',
      `state.${field} is not in the initial state of ${this.name}. Add it there, if only as undefined`,
    );
  }

  #migrate(stored: unknown, from: number): object {
    let state = stored;
    for (let version = from; version < this.#migrations.length; version++) {
      state = this.#migrations[version]?.(state as never);
      if (!isPlainObject(state))
        throw new RefusedError(
          'NOT_PLAIN_DATA',
          `migrations[${version}] of ${this.name} did not return a plain object. Return the new state`,
        );
    }
    return state as object;
  }

  #addMethod(name: string, run: ActorMethod['run']): void {
    if (name === 'then' || name === DELETE_METHOD)
      throw this.definitionError(`has a method named "${name}", which cannot be called. Rename it`);
    this.methods.set(name, { name, run, isDeclaredAsync: Reflect.get(run, Symbol.toStringTag) === 'AsyncFunction' });
    this.#stubPrototype[name] = function (this: { [INVOKE_KEY]: InvokeMethod }, ...args: unknown[]) {
      return this[INVOKE_KEY](name, args);
    };
  }
}
