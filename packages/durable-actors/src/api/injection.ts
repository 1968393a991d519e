import { errorFrom } from '@synod/core';
import type { Newable, ResolutionContext } from 'inversify';
import { EMPTY, type ObservableInput } from 'rxjs';
import { ObjectSurvey } from '../encoding/object-survey.js';
import { isPlainObject } from '../encoding/plain-object.js';
import { encodeValue, MAX_VALUE_BYTES } from '../encoding/values.js';
import type { DurableActor } from './durable-actor.js';
import { History } from './history.js';
import type { RegisteredClass } from './registered-class.js';

type Resolver = Pick<ResolutionContext, 'get' | 'getAsync'>;

const AUTOBIND = { autobind: true };

/** Creates an actor through a container, which injects its services. The application may bind the class, but need not. */
export const createActor = (actorClass: RegisteredClass, container: Resolver): DurableActor =>
  container.get(actorClass.type as Newable<DurableActor>, AUTOBIND);

const checkInstantiation = (actorClass: RegisteredClass, container: Resolver): void => {
  const instance = createActor(actorClass, container);
  encodeValue('state', actorClass.getStateField(instance), MAX_VALUE_BYTES);
  const state = actorClass.getStateField(instance);
  new ObjectSurvey([state]).refuseGetters(state);
  const { migrations } = instance as { migrations?: unknown };
  if ((Array.isArray(migrations) || isPlainObject(migrations)) && typeof Object.values(migrations)[0] === 'function')
    throw new Error('its migrations are an instance field, and would never run. Declare them static');
  // Clients name a history by its field.
  for (const [field, value] of Object.entries(instance))
    if (value instanceof History && value.name !== field)
      throw new Error(`its field ${field} has the history ${value.name}, but both need the same name`);
  if (createActor(actorClass, container) === instance) throw new Error('it is a singleton, and each turn needs a new instance');
};

/**
 * Creates an instance of each class, so that a missing service or an invalid initial state fails the start of the node instead of a turn.
 * Needs a promise only if a service is async. Fails with `ConfigurationError` (`BAD_ACTOR`).
 */
export const validateActorClasses = (classes: Iterable<RegisteredClass>, container: Resolver): ObservableInput<unknown> => {
  const unprepared = [...classes].filter((actorClass) => {
    try {
      checkInstantiation(actorClass, container);
      return false;
    } catch {
      return true;
    }
  });
  if (unprepared.length === 0) return EMPTY;
  return Promise.all(
    unprepared.map(async (actorClass) => {
      try {
        await container.getAsync(actorClass.type as Newable<DurableActor>, AUTOBIND);
        checkInstantiation(actorClass, container);
      } catch (cause) {
        const remedy = 'Check its initial state, and that the class and its services are bound; async services must be singletons';
        throw actorClass.definitionError(`cannot be created: ${errorFrom(cause).message}. ${remedy}`, cause);
      }
    }),
  );
};
