/** Identifies an actor in the store: its kind and its key, as in `Order/o-17`. */
export type ActorId = string;

const LONE_SURROGATE = /\p{Surrogate}/u;

/** UTF-8 cannot hold a lone surrogate, so a key that has one is stored as JSON, after a different separator. */
export const actorId = (kind: string, key: string): ActorId =>
  LONE_SURROGATE.test(key) ? `${kind}#${JSON.stringify(key)}` : `${kind}/${key}`;

export const kindOf = (actor: ActorId): string => actor.slice(0, actor.search(/[/#]/));

export const keyOf = (actor: ActorId): string => {
  const separator = actor.search(/[/#]/);
  const key = actor.slice(separator + 1);
  return actor[separator] === '#' ? JSON.parse(key) : key;
};
