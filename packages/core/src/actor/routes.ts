import type { Address } from './address.js';
import type { Message } from './envelope.js';

type Handler<In> = (message: In, from: Address) => void;

/** The names of the methods of `Owner` that can handle `In`. */
type HandlerName<Owner, In> = {
  [Name in keyof Owner & `on${string}`]: Owner[Name] extends Handler<In> ? Name : never;
}[keyof Owner & `on${string}`];

/** Names a component of a role and one of its methods, as in `activeLeader.onAccepted`. A route therefore cannot hold logic. */
type Route<Components, In> = {
  [Owner in keyof Components & string]: `${Owner}.${HandlerName<NonNullable<Components[Owner]>, In>}`;
}[keyof Components & string];

/**
 * A role's routing table: the route of each kind of message, or several in the order in which they are called. `[]` ignores the kind. A
 * component that is undefined, such as the active leader on a follower, receives nothing.
 */
export type Routes<Components, In extends Message> = {
  readonly [Each in In as Each['kind']]: Route<Components, Each> | readonly Route<Components, Each>[];
};

/** The key under which a role holds its components. A string could collide with the kind of a message. */
export const COMPONENTS = Symbol('components');

interface RoutedRole {
  readonly [COMPONENTS]: object;
}
type Owners = Readonly<Record<string, Readonly<Record<string, Handler<Message>>> | undefined>>;

/** Gives a role's class one method per kind of message, as `Role` requires. All instances share them, and a subclass can override them. */
export const addRoutedMethods = (
  role: { readonly prototype: RoutedRole },
  routes: Readonly<Record<string, string | readonly string[]>>,
): void => {
  for (const [kind, route] of Object.entries(routes)) {
    const targets = [route].flat().map((each) => {
      const [owner = '', handler = ''] = each.split('.');
      return { owner, handler };
    });
    const value = function (this: RoutedRole, message: Message, from: Address): void {
      for (const { owner, handler } of targets) (this[COMPONENTS] as Owners)[owner]?.[handler]?.(message, from);
    };
    Object.defineProperty(value, 'name', { value: kind });
    Object.defineProperty(role.prototype, kind, { value, writable: true, configurable: true });
  }
};
