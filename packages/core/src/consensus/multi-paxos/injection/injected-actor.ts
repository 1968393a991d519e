import { defer, merge, Observable, Subject } from 'rxjs';
import type { Actor, NodeActorContext } from '../../../actor/actor.js';
import type { Effect } from '../../../actor/effect.js';
import type { Envelope, Message } from '../../../actor/envelope.js';
import { InitialEffectBuffer } from '../../../actor/initial-effect-buffer.js';
import { type Role, type RoleFactory, react } from '../../../actor/role-to-actor.js';
import { withSingleSubscription } from '../../../actor/single-subscription.js';
import { ConfigurationError } from '../../../errors.js';
import { VoterAdmission } from '../../enrolment/voter-admission.js';
import type { RoleActor } from './role-tokens.js';

/**
 * Runs an injected actor in place of a built-in role. The messages of the common handlers and of an acceptor's admission bypass it, so
 * that it need not know them.
 */
export const withInjectedActor =
  (injected: RoleActor, createBuiltIn: RoleFactory<never>, createCommon: RoleFactory<never>): Actor =>
  (mailbox$, context) =>
    new Observable<Effect>((subscriber) => {
      const { role, group } = context.self;
      const refuse = (problem: string): never => {
        throw new ConfigurationError('BAD_PART', `the injected role ${role} of group ${group} ${problem}`);
      };
      let common: object = {};
      let isDelegating = false;
      const [common$, admission$, own$] = [new Subject<Envelope>(), new Subject<Envelope>(), new Subject<Envelope>()];

      const commonActor = react<Message>((_, effects) => (common = createCommon(context, effects)) as Role<Message>);
      commonActor(common$, context).subscribe(subscriber);

      const builtIn: Actor = (delegated$) =>
        defer(() => {
          isDelegating = true;
          return react(createBuiltIn as RoleFactory<Message>)(merge(admission$, delegated$), context);
        });
      const buffer = new InitialEffectBuffer();
      buffer.during(() => {
        const effects$ = injected(own$, context as NodeActorContext, withSingleSubscription(buffer.inner(builtIn), 'the injected actor'));
        if (typeof effects$?.subscribe !== 'function')
          refuse('returned no Observable. Bind an actor: (mailbox$, context, builtIn) => effects$');
        effects$.subscribe(subscriber);
      });
      if (role === 'acceptor' && !isDelegating)
        refuse(
          'does not subscribe to builtIn, which decides whether this node may vote, and stores its votes. Merge builtIn(otherMessages$, context) into its effects',
        );

      const recipientOf = (kind: string): Subject<Envelope> =>
        kind in common ? common$ : role === 'acceptor' && kind in VoterAdmission.prototype ? admission$ : own$;
      // Subscribe only once, because the operators that decorators have added to the mailbox run for each subscription.
      return mailbox$.subscribe({
        next: (envelope) => recipientOf(envelope.message.kind).next(envelope),
        error: (error) => subscriber.error(error),
        complete: () => subscriber.complete(),
      });
    });
