import type { QueryOptions } from '@synod/core';
import { firstValueFrom } from 'rxjs';
import { constructInTurn, constructPartially } from '../api/durable-actor.js';
import type { RegisteredClass } from '../api/registered-class.js';
import { runIsolated } from '../context/async-context.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { TurnScope } from '../context/turn-scope.js';
import { type ActorId, keyOf } from '../encoding/actor-id.js';
import type { ActorRecord } from '../store/actor-record.js';
import { LoadedState } from './loaded-state.js';
import { freezeShared } from './read-only-objects.js';

export type StateRecord = Pick<ActorRecord, 'actor' | 'state'>;

export const readRecord = (context: RuntimeContext, actor: ActorId, options?: QueryOptions): Promise<ActorRecord> =>
  TurnScope.runOutside(() => firstValueFrom(context.store.query$(['actor', actor, null], options))) as Promise<ActorRecord>;

/** Returns the state in a record, as the actor's next turn would see it. */
export const decodeState = (context: RuntimeContext, actorClass: RegisteredClass, { actor, state }: StateRecord): unknown => {
  if (state === undefined) return undefined;
  const refusal = actorClass.checkStateVersion(state);
  if (refusal !== undefined) throw refusal;
  return runIsolated(() => {
    const { instance, isComplete } = createForReading(context, actorClass, keyOf(actor));
    return new LoadedState(actorClass, state, actorClass.getStateField(instance), isComplete).state;
  });
};

/** The states that were decoded for streams. All subscribers of a node receive the same record of a change. */
const decoded = new WeakMap<StateRecord, unknown>();

/** Like `decodeState`, but returns a read-only state that all subscribers share. */
export const decodeSharedState = (context: RuntimeContext, actorClass: RegisteredClass, record: StateRecord): unknown => {
  if (!decoded.has(record)) decoded.set(record, freezeShared(decodeState(context, actorClass, record)));
  return decoded.get(record);
};

/** Creates an instance for its initial state. A node that runs no actors need not have their services. */
const createForReading = (context: RuntimeContext, actorClass: RegisteredClass, key: string): ReturnType<typeof constructPartially> => {
  try {
    return { instance: constructInTurn(key, () => context.createActor(actorClass)), isComplete: true };
  } catch {
    return constructPartially(actorClass.type, key);
  }
};
