/** Identifies an actor in the store: the stored name of its class, and its key, as in `Order/o-17`. */
export type ActorId = string;

export const classNameOf = (actor: ActorId): string => actor.slice(0, actor.indexOf('/'));

export const keyOf = (actor: ActorId): string => actor.slice(actor.indexOf('/') + 1);
