import { ContainerModule, type ServiceIdentifier } from 'inversify';
import type { Observable } from 'rxjs';
import type { Actor, ActorDecorator, NodeActorContext } from '../actor/actor.js';
import type { Effect } from '../actor/effect.js';
import type { Envelope } from '../actor/envelope.js';
import { withKind } from './inherited-parts.js';

export interface DecoratedRole {
  readonly role: string;
  readonly decorator: ActorDecorator;
}

export const ACTOR_DECORATOR = Symbol.for('@synod/core/actor-decorator') as ServiceIdentifier<DecoratedRole>;

/**
 * Creates a part (a module of a node or group) that wraps the actors of a role, or of every role if `role` is `*`, to tap, delay, filter or
 * meter them without changing them. Passed to a node it applies to every group, and passed to a group only to that group. With several
 * decorators, the first is the innermost.
 */
export const decorate = (
  role: string,
  decorator: (actor: Actor) => (mailbox$: Observable<Envelope>, context: NodeActorContext) => Observable<Effect>,
): ContainerModule =>
  withKind(
    { name: `decorator of ${role}` },
    new ContainerModule(({ bind }) => void bind(ACTOR_DECORATOR).toConstantValue({ role, decorator: decorator as ActorDecorator })),
  );
