/** `@synod/durable-actors`: keyed, replicated actors whose methods are ordinary async TypeScript. */

export type { ActorCollection, ActorStub, DeadLetter, DeadLetters, DurableActorsClient, PageOptions } from './client-types.js';
export { type ActorClass, DurableActor, type Migration, type Sender, type StateOf } from './durable-actor.js';
export { DurableActors, durableActors } from './durable-actors.js';
export type { ActorClasses, DurableActorsOptions } from './options.js';
export { MethodError } from './outcome.js';
export type { DurableActorsStatus } from './runtime/actor-runtime.js';
export type { StoreStats } from './store/queries.js';
