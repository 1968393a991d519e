import type { ActorContext } from './actor.js';
import type { Address } from './address.js';
import type { Effects } from './effect.js';
import type { Message } from './envelope.js';

/**
 * A participant in a protocol, such as an acceptor: one handler method per message, named after the message's `kind`. A role is a plain
 * class, so tests can call it directly.
 */
export type Role<In extends Message> = {
  readonly [Kind in In['kind']]: (message: Extract<In, { readonly kind: Kind }>, from: Address) => void;
} & {
  /** Called once, before the first message. */
  start?(): void;
};

export type Handler = (message: Message, from: Address) => void;
type Methods = Record<string, Handler>;

/**
 * Extends a role with more message handlers. Messages for which `more` has a method go to `more`, which may call `role` itself; all others
 * go to `role`. This lets a protocol extend another's roles without knowing their internals. `start` is called on both, on `role` first.
 */
export const extended = <In extends Message, More extends Message>(role: Role<In>, more: Role<More>): Role<In | More> => {
  const [roleKey, extensionKey] = [ownerOfMethods(role), ownerOfMethods(more)];
  const byExtension = classes.getOrInsertComputed(roleKey, () => new WeakMap());
  const Both = byExtension.getOrInsertComputed(extensionKey, () => classOf(role, more));
  return new Both(role, more) as unknown as Role<In | More>;
};

/**
 * The keys under which an `ExtendedRole` stores its role and its extension. They are symbols, because a string key could shadow the handler
 * of a message with that `kind`.
 */
const ROLE = Symbol('role');
const EXTENSION = Symbol('more');

/**
 * Holds a role and the object that adds message handlers to it (see `extended`). Generated subclasses forward each message to one of the
 * two.
 */
class ExtendedRole {
  readonly [ROLE]: object;
  readonly [EXTENSION]: object;

  constructor(role: object, more: object) {
    this[ROLE] = role;
    this[EXTENSION] = more;
  }

  start(): void {
    (this[ROLE] as Role<Message>).start?.();
    (this[EXTENSION] as Role<Message>).start?.();
  }
}

/**
 * Cache of the subclasses that `extended` generates, one per pair of role class and extension class. A node may have thousands of roles
 * with the same methods.
 */
const classes = new WeakMap<object, WeakMap<object, typeof ExtendedRole>>();

/**
 * Returns the cache key shared by roles with the same methods: the prototype of a class instance, or the role itself for a plain object.
 */
const ownerOfMethods = (role: object): object => {
  const prototype = Object.getPrototypeOf(role);
  return prototype === Object.prototype ? role : prototype;
};

const classOf = (role: object, more: object): typeof ExtendedRole => {
  class Both extends ExtendedRole {}
  const methods = Both.prototype as unknown as Methods;
  for (const [name, method] of methodsOf(role))
    methods[name] = function (this: unknown, message, from) {
      method.call((this as ExtendedRole)[ROLE], message, from);
    };
  for (const [name, method] of methodsOf(more))
    methods[name] = function (this: unknown, message, from) {
      method.call((this as ExtendedRole)[EXTENSION], message, from);
    };
  return Both;
};

/** Returns the methods of a role by name, including inherited ones, except `start`. */
export const methodsOf = (role: object): ReadonlyMap<string, Handler> => {
  const methods = new Map<string, Handler>();
  for (let level = role; level !== Object.prototype && level !== null; level = Object.getPrototypeOf(level))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(level)))
      if (typeof value === 'function' && !methods.has(name)) methods.set(name, level === role ? ownMethod(name) : value);
  for (const name of ['constructor', 'start']) methods.delete(name);
  return methods;
};

/**
 * Returns a message handler that looks up the method `name` on the instance at each call. Needed for handlers that are instance properties,
 * which may differ between instances of one class.
 */
const ownMethod = (name: string): Handler =>
  function (this: unknown, message, from) {
    ((this as Methods)[name] as Handler)(message, from);
  };

/** Creates a role, the object with one handler method per message kind, from its context and the `Effects` through which it acts. */
export type RoleFactory<In extends Message, Out extends Message = Message> = (context: ActorContext, effects: Effects<Out>) => Role<In>;
