import { isGeneratorFunction } from 'node:util/types';
import { ConfigurationError, RefusedError } from '@synod/core';
import type { ActorId } from '../encoding/actor-id.js';
import { type ClassRecord, findConflict, nameForSource } from '../encoding/class-record.js';
import { markPermanent } from '../encoding/permanent-error.js';
import { isPlainObject } from '../encoding/plain-object.js';
import { type Fields, type StoredState, versionOf } from '../encoding/state-format.js';
import { type ActorClass, DurableActor, type Migration, turnOf } from './durable-actor.js';
import { findAssignedPrivateField } from './private-fields.js';

/** A method that callers and messages can invoke. */
export interface ActorMethod {
  readonly name: string;
  readonly run: (this: DurableActor, ...args: unknown[]) => unknown;
  readonly isDeclaredAsync: boolean;
}

/** The name under which a client requests a deletion. No method can have it. */
export const DELETE_METHOD = '';
/** The method of the timer that enforces the `maxAge` of a history. A class cannot declare a method of this name. */
export const EXPIRE_HISTORY_METHOD = '#expireHistory';
/** Max length of the name of a history or task. */
const MAX_NAME_CHARACTERS = 256;
/** Max length of a key or timer name. */
const MAX_KEY_CHARACTERS = 8192;

const INVOKE_KEY = Symbol('target');
type InvokeMethod = (method: string, args: unknown[]) => unknown;

export const checkKey = (subject: string, key: unknown, maxCharacters = MAX_KEY_CHARACTERS): string => {
  if (typeof key !== 'string') throw markPermanent(new RefusedError('BAD_KEY', `${subject} is of type ${typeof key}. Pass a string`));
  if (key.length <= maxCharacters) return key;
  const problem = `${subject} has ${key.length} characters, but the limit is ${maxCharacters}`;
  throw markPermanent(new RefusedError('TOO_LARGE', `${problem}. Use a hash of it`));
};

export const noSuchMethod = (className: string, method: unknown): RefusedError =>
  new RefusedError('NO_SUCH_METHOD', `${className} has no method ${JSON.stringify(method)}. Call a method that its class declares`);

export const checkName = (subject: string, name: unknown): string => checkKey(subject, name, MAX_NAME_CHARACTERS);

function expireHistory(this: DurableActor, name: unknown): void {
  turnOf(this).histories.expire(name as string);
}

/** An actor class under its stored name: its callable methods and its migrations. */
export class RegisteredClass {
  readonly methods = new Map<string, ActorMethod>();
  readonly migrations: readonly Migration[];
  readonly migrationNames: readonly string[];
  /** For each `LoadedState.derivation` that has been checked, whether two loads have always agreed. */
  readonly repeatableLoads = new Map<string, boolean>();
  readonly #stubPrototype: Record<string, unknown> = Object.create(null);

  /** Throws `ConfigurationError` (`BAD_ACTOR`). */
  constructor(
    readonly name: string,
    readonly type: ActorClass,
  ) {
    if (!(type?.prototype instanceof DurableActor))
      throw this.definitionError('is not a class that extends DurableActor. Pass the class itself');
    const { migrations = [] } = type;
    if (!(Array.isArray(migrations) || isPlainObject(migrations)) || Object.values(migrations).some((each) => typeof each !== 'function'))
      throw this.definitionError('has invalid migrations. Declare an object that maps names to functions');
    this.migrations = Object.values(migrations) as Migration[];
    this.migrationNames = Array.isArray(migrations)
      ? this.migrations.map((migration) => migration.name || nameForSource(String(migration)))
      : Object.keys(migrations);
    for (let prototype = type.prototype; prototype !== DurableActor.prototype; prototype = Object.getPrototypeOf(prototype)) {
      const field = findAssignedPrivateField(Function.prototype.toString.call(prototype.constructor));
      if (field !== undefined)
        throw this.definitionError(
          `assigns ${field} outside its constructor, but each turn has a new instance, so the change would be lost. Keep the value in state, or in a local variable`,
        );
      for (const [method, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
        if (typeof value === 'function' && method !== 'constructor' && !this.methods.has(method)) this.#addMethod(method, value);
    }
    this.methods.set(DELETE_METHOD, { name: 'delete', run: Reflect.get(DurableActor.prototype, 'deleteSelf'), isDeclaredAsync: false });
    this.methods.set(EXPIRE_HISTORY_METHOD, { name: EXPIRE_HISTORY_METHOD, run: expireHistory, isDeclaredAsync: false });
  }

  declares(method: unknown): method is string {
    return typeof method === 'string' && method in this.#stubPrototype;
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

  /** Describes the conflict, if neither this class's migrations nor the recorded ones are a prefix of the others. */
  describeConflict(record: ClassRecord | undefined): string | undefined {
    const position = record === undefined ? -1 : findConflict(record.migrations, this.migrationNames);
    if (position < 0) return undefined;
    const problem = `has ${this.migrationNames[position]} as migration ${position + 1}, but the cluster has recorded ${record?.migrations.join(', ')}`;
    return `${problem}. Restore their names and their order, and append new migrations after them`;
  }

  /** Returns an error if this class must not touch the stored state, because its migrations conflict, or newer code has migrated it. */
  checkStateVersion(stored: StoredState | undefined, record: ClassRecord | undefined): RefusedError | undefined {
    const conflict = this.describeConflict(record);
    if (conflict !== undefined) return new RefusedError('BAD_ACTOR', `actor ${this.name} ${conflict}`);
    if (stored === undefined || versionOf(stored) <= this.migrations.length) return undefined;
    return new RefusedError('NEWER_VERSION', `a newer ${this.name} class has migrated this actor's state. Deploy that class`);
  }

  getStateField(instance: object): Fields {
    const { state = {} } = instance as { state?: unknown };
    if (isPlainObject(state)) return state;
    const problem = `the state of ${this.name} is not a plain object`;
    throw markPermanent(new RefusedError('NOT_PLAIN_DATA', `${problem}. Put the value in a field: state = { items: [] }`));
  }

  #addMethod(name: string, run: ActorMethod['run']): void {
    if (name === 'then' || name === DELETE_METHOD)
      throw this.definitionError(`has a method named "${name}", which cannot be called. Rename it`);
    if (isGeneratorFunction(run))
      throw this.definitionError(
        `has the generator method ${name}, whose body a call or message would never run. Use an ordinary or async method, or name a helper #${name}`,
      );
    this.methods.set(name, { name, run, isDeclaredAsync: Reflect.get(run, Symbol.toStringTag) === 'AsyncFunction' });
    this.#stubPrototype[name] = function (this: { [INVOKE_KEY]: InvokeMethod }, ...args: unknown[]) {
      return this[INVOKE_KEY](name, args);
    };
  }
}
