import { DurableActor } from './durable-actor.js';
import { RegisteredClass } from './registered-class.js';

/** True unless the language itself looks the name up, as `await`, `JSON.stringify` and `String` do. */
const isOrdinaryName = (name: string | symbol): name is string =>
  typeof name === 'string' && name !== 'then' && name !== 'toJSON' && !(name in Object.prototype);

/** Returns an object that creates each of its members at the first access. */
export const membersOnDemand = (create: (name: string) => unknown): object =>
  new Proxy(Object.create(null), { get: (known, name) => (isOrdinaryName(name) ? (known[name] ??= create(name)) : undefined) });

/** Takes the place of the code that a client does not have. */
export class PlaceholderActor extends DurableActor {}

/** An actor class of which only the name is known. The actor's owner checks that a method exists. */
export class RemoteClass extends RegisteredClass {
  constructor(name: string) {
    super(name, PlaceholderActor);
  }

  override declares(method: unknown): method is string {
    return typeof method === 'string' && !this.methods.has(method);
  }

  override createStub(invoke: (method: string, args: unknown[]) => unknown): object {
    return membersOnDemand((method) => (this.declares(method) ? (...args: unknown[]) => invoke(method, args) : undefined));
  }
}
