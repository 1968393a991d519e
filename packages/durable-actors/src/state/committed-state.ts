import type { QueryOptions } from '@synod/core';
import { firstValueFrom } from 'rxjs';
import { constructInTurn, constructPartially } from '../api/durable-actor.js';
import type { RegisteredClass } from '../api/registered-class.js';
import { runIsolated } from '../context/async-context.js';
import type { RuntimeContext } from '../context/runtime-context.js';
import { TurnScope } from '../context/turn-scope.js';
import { type ActorId, keyOf } from '../encoding/actor-id.js';
import type { ActorAnswer } from '../store/queries.js';
import { LoadedState } from './loaded-state.js';
import { freezeShared } from './read-only-objects.js';

export type StateRecord = Pick<ActorAnswer, 'actor' | 'state' | 'classRecord'>;

export const readRecord = (context: RuntimeContext, actor: ActorId, options?: QueryOptions): Promise<ActorAnswer> =>
  TurnScope.runOutside(() => firstValueFrom(context.store.query$(['actor', actor, null], options))) as Promise<ActorAnswer>;

/** Returns the state in a record, as the actor's next turn would see it. */
export const decodeState = (context: RuntimeContext, actorClass: RegisteredClass, { actor, state, classRecord }: StateRecord): unknown => {
  if (state === undefined) return undefined;
  const refusal = actorClass.checkStateVersion(state, classRecord);
  if (refusal !== undefined) throw refusal;
  return runIsolated(() => {
    const instance = createForReading(context, actorClass, keyOf(actor));
    return new LoadedState(actorClass, classRecord, state, actorClass.getStateField(instance)).state;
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
export const createForReading = (context: RuntimeContext, actorClass: RegisteredClass, key: string): object => {
  try {
    return constructInTurn(key, () => context.createActor(actorClass));
  } catch {
    return constructPartially(actorClass.type, key);
  }
};
