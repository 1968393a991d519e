import { defer, merge, NEVER, Observable, Subject } from 'rxjs';
import type { Actor, NodeActorContext } from '../../../actor/actor.js';
import type { Effect } from '../../../actor/effect.js';
import type { Envelope, Message } from '../../../actor/envelope.js';
import { InitialEffectBuffer } from '../../../actor/initial-effect-buffer.js';
import { react } from '../../../actor/react.js';
import type { Role, RoleFactory } from '../../../actor/role.js';
import { withSingleSubscription } from '../../../actor/single-subscription.js';
import { VoterAdmission } from '../../enrolment/voter-admission.js';
import { refuseRole } from './injected-handlers.js';
import type { RoleActor } from './role-tokens.js';

/** Puts `outer` in front of `inner`, which it receives as `builtIn`. The messages that `receives` rejects go directly to `inner`. */
export const inFrontOf =
  (inner: Actor, outer: RoleActor, receives: (envelope: Envelope) => boolean): Actor =>
  (mailbox$, context) =>
    new Observable<Effect>((subscriber) => {
      const [own$, bypass$] = [new Subject<Envelope>(), new Subject<Envelope>()];
      outer(own$, context as NodeActorContext, (delegated$) => inner(merge(bypass$, delegated$), context)).subscribe(subscriber);
      // Subscribe only once, because the operators that decorators have added to the mailbox run for each subscription.
      return mailbox$.subscribe({
        next: (envelope) => (receives(envelope) ? own$ : bypass$).next(envelope),
        error: (error) => subscriber.error(error),
        complete: () => subscriber.complete(),
      });
    });

/** Merges two streams of effects, and ends with either. The second does not start if the first fails at once. */
export const together = (first$: Observable<Effect>, second$: Observable<Effect>): Observable<Effect> =>
  new Observable((subscriber) => {
    first$.subscribe(subscriber);
    if (!subscriber.closed) second$.subscribe(subscriber);
  });

/**
 * Checks how an application's actor uses `builtIn`, which it may omit only if `isOptional`. `plugin` names the actor's plug-in, if it has
 * one. The stream fails with `ConfigurationError` (`BAD_PART`, `LATE_ACTOR`).
 */
export const checkedActor =
  (injected: RoleActor, isOptional: boolean, plugin?: string): RoleActor =>
  (mailbox$, context, builtIn) =>
    new Observable<Effect>((subscriber) => {
      const refuse = (problem: string): never => refuseRole(context.self, plugin, problem);
      let isDelegating = false;
      const watched: Actor = (delegated$) =>
        defer(() => {
          isDelegating = true;
          return builtIn(delegated$, context);
        });
      const buffer = new InitialEffectBuffer();
      const subject = plugin === undefined ? 'the injected actor' : `plug-in ${plugin}`;
      buffer.during(() => {
        const effects$ = injected(mailbox$, context, withSingleSubscription(buffer.inner(watched), subject));
        if (typeof effects$?.subscribe !== 'function')
          refuse('returned no Observable. Bind an actor: (mailbox$, context, builtIn) => effects$');
        effects$.subscribe(subscriber);
      });
      if (isDelegating || isOptional) return;
      const purpose = plugin === undefined ? 'decides whether this node may vote, and stores its votes' : 'runs the protocol';
      refuse(`does not subscribe to builtIn, which ${purpose}. Merge builtIn(otherMessages$, context) into its effects`);
    });

export const isAdmission = ({ to, message }: Envelope): boolean => to.role === 'acceptor' && message.kind in VoterAdmission.prototype;

/**
 * Runs an injected actor in place of a built-in role. The messages of the common handlers and of an acceptor's admission bypass it, so
 * that it need not know them.
 */
export const withInjectedActor =
  (injected: RoleActor, createBuiltIn: RoleFactory<never>, createCommon: RoleFactory<never>): Actor =>
  (mailbox$, context) => {
    const checked = checkedActor(injected, context.self.role !== 'acceptor');
    const role = inFrontOf(react(createBuiltIn as RoleFactory<Message>), checked, (envelope) => !isAdmission(envelope));
    let common: object = {};
    const commonActor = react<Message>((_, effects) => (common = createCommon(context, effects)) as Role<Message>);
    const withCommon: RoleActor = (common$, _, rest) => together(commonActor(common$, context), rest(NEVER, context));
    return inFrontOf(role, withCommon, ({ message }) => message.kind in common)(mailbox$, context);
  };
