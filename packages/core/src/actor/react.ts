import { Observable } from 'rxjs';
import type { Actor, ActorContext } from './actor.js';
import type { Address } from './address.js';
import { type Effect, Effects } from './effect.js';
import type { Message } from './envelope.js';

/** The rules of a role: one method a message, named as its `kind`. A plain class; tested by calling it. */
export type Role<In extends Message> = {
  readonly [Kind in In['kind']]: (message: Extract<In, { readonly kind: Kind }>, from: Address) => void;
} & {
  /** Called once, before the first message. */
  start?(): void;
};

type Handler = (message: Message, from: Address) => void;
type Methods = Record<string, Handler>;

/**
 * Adds messages to a role: those that `more` has a method for go to `more`, which may call `role` itself; all others go to `role`. So a
 * protocol extends the roles of another without knowing what is in them. `start` is called on both, on `role` first.
 */
export const extended = <In extends Message, More extends Message>(role: Role<In>, more: Role<More>): Role<In | More> => {
  const [ofRole, ofMore] = [ownerOfMethods(role), ownerOfMethods(more)];
  let known = classes.get(ofRole);
  if (known === undefined) classes.set(ofRole, (known = new WeakMap()));
  let Both = known.get(ofMore);
  if (Both === undefined) known.set(ofMore, (Both = classOf(role, more)));
  return new Both(role, more) as unknown as Role<In | More>;
};

/** Not names: a message may have any, and its method must not be hidden. */
const ROLE = Symbol('role');
const MORE = Symbol('more');

/** A role and what was added to it. The methods are those of its subclasses. */
class Extended {
  readonly [ROLE]: object;
  readonly [MORE]: object;

  constructor(role: object, more: object) {
    this[ROLE] = role;
    this[MORE] = more;
  }

  start(): void {
    (this[ROLE] as Role<Message>).start?.();
    (this[MORE] as Role<Message>).start?.();
  }
}

/** One for each pair of classes: a node may have thousands of such roles, whose methods are the same. */
const classes = new WeakMap<object, WeakMap<object, typeof Extended>>();

/** What all roles have in common that have the same methods: their class, or nothing but the role itself. */
const ownerOfMethods = (role: object): object => {
  const prototype = Object.getPrototypeOf(role);
  return prototype === Object.prototype ? role : prototype;
};

const classOf = (role: object, more: object): typeof Extended => {
  class Both extends Extended {}
  const methods = Both.prototype as unknown as Methods;
  for (const [name, method] of methodsOf(role))
    methods[name] = function (this: unknown, message, from) {
      method.call((this as Extended)[ROLE], message, from);
    };
  for (const [name, method] of methodsOf(more))
    methods[name] = function (this: unknown, message, from) {
      method.call((this as Extended)[MORE], message, from);
    };
  return Both;
};

const methodsOf = (role: object): ReadonlyMap<string, Handler> => {
  const methods = new Map<string, Handler>();
  for (let level = role; level !== Object.prototype; level = Object.getPrototypeOf(level))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(level)))
      if (typeof value === 'function' && !methods.has(name)) methods.set(name, level === role ? ownMethod(name) : value);
  for (const name of ['constructor', 'start']) methods.delete(name);
  return methods;
};

/** Each object may have another function of that name. */
const ownMethod = (name: string): Handler =>
  function (this: unknown, message, from) {
    ((this as Methods)[name] as Handler)(message, from);
  };

/** Makes the rules of a role. */
export type RoleOf<In extends Message, Out extends Message = Message> = (context: ActorContext, effects: Effects<Out>) => Role<In>;

/**
 * Makes an actor of a role's rules. RxJS swallows what a `next` handler throws and rethrows it later from a timer;
 * here it becomes the error of the effect stream at once, so that the node halts before another message is handled.
 */
export const react =
  <In extends Message, Out extends Message = Message>(create: RoleOf<In, Out>): Actor<In, Out> =>
  (mailbox$, context) =>
    new Observable((subscriber) => {
      const role = create(context, new Effects<Out>((effect) => subscriber.next(effect as Effect<Out>)));
      /** The rejection of an async method must fail the actor, not the process. */
      const watch = (result: unknown): void => {
        if (result instanceof Promise) result.catch((error) => subscriber.error(error));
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
              isHandled ? error : new Error(`the role ${context.self.role} has no method ${message.kind} for what it is sent`),
            );
          }
        },
        error: (error) => subscriber.error(error),
        complete: () => subscriber.complete(),
      });
    });
