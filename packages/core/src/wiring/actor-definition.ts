import type { Container, ServiceIdentifier } from 'inversify';
import type { Actor } from '../actor/actor.js';
import { ConfigurationError } from '../errors.js';

/** The group in the address of every user actor. No group of a program can have this name. */
export const ACTORS = '@actors';

/** The definition of an application-defined actor: its `ActorOptions` after validation, with defaults filled in. */
export interface ActorDefinition {
  readonly name: string;
  readonly behavior: Actor;
  readonly supervision: 'fail' | 'restart';
  readonly backoff: { readonly min: number; readonly max: number };
}

export const USER_ACTOR = Symbol.for('@synod/core/user-actor') as ServiceIdentifier<ActorDefinition>;

/** Returns the user actors among the parts of a node. Throws `ConfigurationError` (`OVERLAPPING_PARTS`). */
export const actorsIn = (container: Container): readonly ActorDefinition[] => {
  const definitions = container.isCurrentBound(USER_ACTOR) ? container.getAll(USER_ACTOR) : [];
  const duplicate = definitions.find(({ name }, i) => definitions.findIndex((other) => other.name === name) !== i);
  if (duplicate === undefined) return definitions;
  throw new ConfigurationError('OVERLAPPING_PARTS', `two actors are named ${JSON.stringify(duplicate.name)}; give each its own name`);
};
