import { LIFECYCLE_HOOKS, possibleProbe } from '@synod/core/internal';
import { MethodError } from '../encoding/outcome.js';
import { DurableActor } from './durable-actor.js';
import { RegisteredClass } from './registered-class.js';

/** Max number of members that an object keeps, because their names may come from requests. */
const MAX_CACHED_MEMBERS = 1000;

type Member = (...args: never[]) => unknown;

/** True unless the language itself looks the name up, as `await`, `JSON.stringify` and `String` do. */
const isOrdinaryName = (name: string | symbol): name is string =>
  typeof name === 'string' && name !== 'then' && name !== 'toJSON' && !(name in Object.prototype);

/**
 * Fastify's `decorate` installs a method `getter` as an accessor, which must return `owner`. A class or method may have that name too, but
 * is not called on another object.
 */
const withAccessorSupport = (member: Member, owner: object): Member =>
  new Proxy(member, {
    apply: (target, receiver, args) => (args.length === 0 && (receiver ?? owner) !== owner ? owner : Reflect.apply(target, receiver, args)),
  });

/** Returns an object that creates each of its members at the first access. */
export const membersOnDemand = (create: (name: string) => Member | undefined): object => {
  let cached = 0;
  return new Proxy(Object.create(null), {
    get(known, name, owner) {
      if (!isOrdinaryName(name)) return undefined;
      if (name in known) return known[name];
      const created = create(name);
      const member = created && name === 'getter' ? withAccessorSupport(created, owner) : created;
      if (member !== undefined && cached++ < MAX_CACHED_MEMBERS) Reflect.set(known, name, member);
      return member;
    },
  });
};

/** Takes the place of the code that a client does not have. */
export class PlaceholderActor extends DurableActor {}

/** An actor class of which only the name is known. The actor's owner checks that a method exists. */
export class RemoteClass extends RegisteredClass {
  /** The methods that have returned or thrown. A call of any other name may be a probe. */
  readonly #confirmed = new Set<string>();

  constructor(name: string) {
    super(name, PlaceholderActor);
  }

  override declares(method: unknown): method is string {
    return typeof method === 'string' && !this.methods.has(method);
  }

  override createStub(invoke: (method: string, args: unknown[]) => unknown): object {
    return membersOnDemand((method) =>
      this.declares(method) ? (...args: unknown[]) => this.#track(method, invoke(method, args) as Promise<unknown>) : undefined,
    );
  }

  #track(method: string, calling: Promise<unknown>): Promise<unknown> {
    if (this.#confirmed.has(method)) return calling;
    const tracked = calling.then(
      (result) => {
        this.#confirmed.add(method);
        return result;
      },
      (error) => {
        if (error instanceof MethodError) this.#confirmed.add(method);
        else if (error?.code === 'NO_SUCH_METHOD' && LIFECYCLE_HOOKS.includes(method)) return undefined;
        throw error;
      },
    );
    return possibleProbe(method, tracked, () => this.#confirmed.has(method));
  }
}
