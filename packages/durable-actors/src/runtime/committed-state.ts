import type { QueryOptions } from '@synod/core';
import { firstValueFrom } from 'rxjs';
import { type ActorId, keyOf } from '../actor-id.js';
import { constructInTurn } from '../durable-actor.js';
import type { RegisteredClass } from '../registered-class.js';
import type { ActorRecord } from '../store/actor-table.js';
import type { RuntimeContext } from './runtime-context.js';

/** Reads an actor's committed state. */
export const readState = async (
  context: RuntimeContext,
  actorClass: RegisteredClass,
  actor: ActorId,
  options?: QueryOptions,
): Promise<unknown> =>
  decodeState(context, actorClass, (await firstValueFrom(context.store.query$(['actor', actor, null], options))) as ActorRecord);

/** Returns the state in a record, as the actor's next turn would see it. */
export const decodeState = (context: RuntimeContext, actorClass: RegisteredClass, { actor, state }: ActorRecord): unknown => {
  if (state === undefined) return undefined;
  const refusal = actorClass.checkStateVersion(state);
  if (refusal !== undefined) throw refusal;
  const instance = constructInTurn(keyOf(actor), () => {
    try {
      return context.createActor(actorClass);
    } catch {
      // A node that runs no actors need not have their services.
      return new actorClass.type();
    }
  });
  return actorClass.loadState(state, actorClass.getStateField(instance)).state;
};
