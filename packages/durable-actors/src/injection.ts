import { errorFrom } from '@synod/core';
import type { Newable, ResolutionContext } from 'inversify';
import { EMPTY, type ObservableInput } from 'rxjs';
import type { ActorKind } from './actor-kind.js';
import type { DurableActor } from './durable-actor.js';
import { encode, MAX_VALUE_BYTES } from './values.js';

type Resolver = Pick<ResolutionContext, 'get' | 'getAsync'>;

const AUTOBIND = { autobind: true };

/** Creates an actor through a container, which injects its services. The application may bind the class, but need not. */
export const createActor = (kind: ActorKind, container: Resolver): DurableActor =>
  container.get(kind.type as Newable<DurableActor>, AUTOBIND);

const check = (kind: ActorKind, container: Resolver): void => {
  const instance = createActor(kind, container);
  encode('state', kind.stateOf(instance), MAX_VALUE_BYTES);
  if (createActor(kind, container) === instance) throw new Error('it is a singleton, and each turn needs a new instance');
};

/**
 * Creates an instance of each class, so that a missing service or an invalid initial state fails the start of the node instead of a turn.
 * Needs a promise only if a service is async. Fails with `ConfigurationError` (`BAD_ACTOR`).
 */
export const prepareActors = (kinds: Iterable<ActorKind>, container: Resolver): ObservableInput<unknown> => {
  const unprepared = [...kinds].filter((kind) => {
    try {
      check(kind, container);
      return false;
    } catch {
      return true;
    }
  });
  if (unprepared.length === 0) return EMPTY;
  return Promise.all(
    unprepared.map(async (kind) => {
      try {
        await container.getAsync(kind.type as Newable<DurableActor>, AUTOBIND);
        check(kind, container);
      } catch (cause) {
        const remedy = 'Check its initial state, and that its services are bound; async services must be singletons';
        throw kind.invalid(`cannot be created: ${errorFrom(cause).message}. ${remedy}`, cause);
      }
    }),
  );
};
