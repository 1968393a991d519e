import type { Newable, ServiceIdentifier } from 'inversify';
import type { Observable } from 'rxjs';
import type { Actor, NodeActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effect, Effects } from '../../../actor/effect.js';
import type { Envelope, Message } from '../../../actor/envelope.js';

/** The third argument of each handler of a plug-in or an injected role, and the argument of its `start` method. */
export interface RoleContext {
  readonly context: NodeActorContext;
  /** The role's effects. It cannot persist, because the built-in role reads all of its records at the next start. */
  readonly effects: Pick<Effects, 'stopTimer' | 'notify' | 'trace'> & {
    send<Out extends Message>(to: Address, message: Out): void;
    /** Delivers `message` to this role after `delay` ms. Replaces this role's own timer of the same name, and no built-in one. */
    startTimer<Out extends Message>(name: string, delay: number, message: Out): void;
  };
  /** Passes a message to the earlier plug-ins and the built-in role, which handle it before this function returns, unless one delays it. */
  delegate<In extends Message>(message: In, from: Address): void;
}

/** A role in the form of an RxJS actor. `builtIn` is the protocol's own actor for that role, with the earlier plug-ins. */
export type RoleActor = (mailbox$: Observable<Envelope>, context: NodeActorContext, builtIn: Actor) => Observable<Effect>;

/**
 * An implementation of a role that a group binds to `PROPOSER`, `LEADER`, `ACCEPTOR` or `LEARNER`. It is an actor, or an object with a method
 * `(message, from, role: RoleContext)` for each kind of message that it handles. (`docs/extend/plugins.md`)
 */
export type InjectedRole = RoleActor | object;

const token = (role: string): ServiceIdentifier<InjectedRole> => Symbol.for(`@synod/core/log/${role}`) as ServiceIdentifier<InjectedRole>;

/** Token in a group's container for its own implementation of the proposer (`InjectedRole`). */
export const PROPOSER = token('proposer');
/** Token in a group's container for its own implementation of the leader (`InjectedRole`). */
export const LEADER = token('leader');
/** Token in a group's container for its own implementation of the acceptor (`InjectedRole`). */
export const ACCEPTOR = token('acceptor');
/** Token in a group's container for its own implementation of the learner (`InjectedRole`). */
export const LEARNER = token('learner');

export const ROLE_TOKENS = { proposer: PROPOSER, leader: LEADER, acceptor: ACCEPTOR, learner: LEARNER } as const;

export type RoleName = keyof typeof ROLE_TOKENS;

/** Distinguishes a class from an actor, which is a function too. */
export const isClass = (value: unknown): value is Newable<object> => typeof value === 'function' && /^class\b/.test(String(value));
