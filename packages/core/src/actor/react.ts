import { Observable } from 'rxjs';
import type { Actor } from './actor.js';
import { type Effect, Effects } from './effect.js';
import type { Message } from './envelope.js';
import type { Handler, RoleFactory } from './role.js';

/**
 * Turns a role, an object with one handler method per message kind, into an actor. An error that a handler throws becomes the error of the
 * effect stream immediately, so that the node halts before another message is handled. RxJS would otherwise swallow it and rethrow it later
 * from a timer. `docs/guide/actors.md` quotes this function.
 */
export const react =
  <In extends Message, Out extends Message = Message>(create: RoleFactory<In, Out>): Actor<In, Out> =>
  (mailbox$, context) =>
    new Observable((subscriber) => {
      const role = create(context, new Effects<Out>((effect) => subscriber.next(effect as Effect<Out>)));
      // If a method returns a promise, its rejection fails the actor instead of the process.
      const watch = (result: unknown): void => {
        if (result !== undefined && result instanceof Promise) result.catch((error) => subscriber.error(error));
      };
      watch(role.start?.());
      const handlers = role as Record<string, Handler>;
      return mailbox$.subscribe({
        next({ message, from }) {
          try {
            watch((handlers[message.kind] as Handler)(message, from));
          } catch (error) {
            const isHandled = typeof handlers[message.kind] === 'function';
            subscriber.error(
              isHandled ? error : new Error(`the role ${context.self.role} has no method ${message.kind} to handle that message`),
            );
          }
        },
        error: (error) => subscriber.error(error),
        complete: () => subscriber.complete(),
      });
    });
