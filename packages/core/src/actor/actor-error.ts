import { brandClass } from '../duplicate-package-support.js';
import { errorFrom, SynodError } from '../errors.js';
import type { Address } from './address.js';

/** The stream of an actor emitted an error (`ACTOR_FAILED`, with the error as `cause`) or completed (`ACTOR_COMPLETED`). */
export class ActorError extends SynodError {
  static {
    brandClass(ActorError, 'ActorError');
  }

  override readonly name = 'ActorError';
  readonly group: string;
  readonly role: string;

  constructor(code: 'ACTOR_FAILED' | 'ACTOR_COMPLETED', { group, role }: Address, problem: string, options?: { cause?: unknown }) {
    super(code, `role ${role} of group ${group} ${problem}`, options);
    this.group = group;
    this.role = role;
  }
}

/** Returns the error for an actor whose stream completed while its node was running. */
export const actorCompleted = (actor: Address): ActorError =>
  new ActorError(
    'ACTOR_COMPLETED',
    actor,
    'completed its stream while the node was running. An actor must run until its node stops: check it and its decorators for operators that complete, such as take, first or catchError(() => EMPTY)',
  );

/** Returns an error that names the failed actor. A `SynodError` keeps its class and code, because programs switch on them. */
export const actorFailed = (actor: Address, thrown: unknown): SynodError => {
  const cause = errorFrom(thrown);
  if (!(cause instanceof SynodError)) return new ActorError('ACTOR_FAILED', actor, `failed: ${cause.message}`, { cause });
  const location = `role ${actor.role} of group ${actor.group}`;
  if (!cause.message.includes(location)) Reflect.set(cause, 'message', `${cause.message} (${location})`);
  return cause;
};
