import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { extendDigest } from '@synod/core/internal';
import { showsData } from '@synod/core/internal/text';

/**
 * Identifies an actor in the store: the stored name of its class, and its key, as in `Order/o-17`.
 *
 * Each task has an id of its own, which the store and the hosts treat as a further actor, with its own inbox and claims. A task therefore runs
 * beside the turns of its actor, under the same rules. In the id of a task, `TASK_MARK` and the task's encoded name follow the class.
 */
export type ActorId = string;

/** Starts the key of a task's message. The keys of named timers start with a colon. The key of an unnamed message is its id. */
export const TASK_MARK = '!';
/** Starts the key of the timer that removes the old entries of a history. */
export const EXPIRY_MARK = '#';

/** Returns the part of an id before the key. */
const prefixOf = (actor: ActorId): string => actor.slice(0, actor.indexOf('/'));

/** Avoids `lastIndexOf`, which V8 does not compile. */
export const isTask = (actor: ActorId): boolean => {
  const mark = actor.indexOf(TASK_MARK);
  return mark >= 0 && mark < actor.indexOf('/');
};

export const classNameOf = (actor: ActorId): string => {
  const mark = actor.indexOf(TASK_MARK);
  const slash = actor.indexOf('/');
  return actor.slice(0, mark >= 0 && mark < slash ? mark : slash);
};

export const keyOf = (actor: ActorId): string => actor.slice(actor.indexOf('/') + 1);

const KEY_DIGEST_CHARACTERS = 8;

/** Names an actor in a message that may be logged. A key may be a secret, such as a session's token, so only the start of its SHA-256 shows. */
export const describeActor = (actor: ActorId): string => {
  const key = showsData() ? keyOf(actor) : `#${createHash('sha256').update(keyOf(actor)).digest('hex').slice(0, KEY_DIGEST_CHARACTERS)}`;
  return JSON.stringify(`${classNameOf(actor)}/${key}`);
};

/** Returns the id of the actor's task whose message has this key. */
export const taskIdOf = (actor: ActorId, taskKey: string): ActorId =>
  `${prefixOf(actor)}${TASK_MARK}${Buffer.from(taskKey, 'utf16le').toString('base64url')}/${keyOf(actor)}`;

/** Returns the actor to which a task belongs, or the actor itself. */
export const actorOf = (actorOrTask: ActorId): ActorId =>
  isTask(actorOrTask) ? `${classNameOf(actorOrTask)}/${keyOf(actorOrTask)}` : actorOrTask;

/** Returns the rank of a node for an actor in rendezvous hashing, from the digests of their ids. */
export const rankOf = (node: number, actor: number): number => extendDigest(extendDigest(node, actor), actor);
