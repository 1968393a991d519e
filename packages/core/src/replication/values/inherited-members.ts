type Method = (this: unknown, ...args: unknown[]) => unknown;

/**
 * What the records and arrays of a value, or of an actor's state, inherit. No key leads from them to an object of the program, such as
 * `Object.prototype`. A record inherits only `toString` and `hasOwnProperty`. These, and the methods of arrays, are stand-ins that can be
 * called and nothing else.
 *
 * `valueOf` has no stand-in, because fast-deep-equal would take one for an override, and silently compare records by identity.
 */
export class InheritedMembers {
  /**
   * The temporary prototype of a record that the running code has stored, and may use before it has a proxy, as in
   * `(value.carts[user] ??= {})[item] ??= 0`. The record still passes `instanceof Object` and lodash's `isPlainObject`.
   */
  readonly recordPrototype: object;
  readonly #standIns = new WeakMap<object, Method>();
  readonly #standInPrototype: object;
  readonly #recordMembers: Record<PropertyKey, unknown> = Object.create(null);
  /** Libraries copy an array with `new items.constructor(length)`. */
  readonly #arrayConstructor: object;

  /** `refuse` throws for a method that is used as data. `onAssign` is called when a record with `recordPrototype` gets a new key. */
  constructor(refuse: () => never, onAssign: (record: object, value: unknown, key: string | symbol) => void) {
    const members: Record<PropertyKey, unknown> = Object.create(null);
    this.#standInPrototype = new Proxy(members, { set: refuse });
    members[Symbol.toPrimitive] = refuse;
    for (const name of ['call', 'apply', 'bind'] as const) members[name] = this.standInFor(Function.prototype[name]);
    for (const name of ['toString', 'hasOwnProperty']) this.#recordMembers[name] = this.standInFor(Reflect.get(Object.prototype, name));
    this.#arrayConstructor = this.#seal(Array.bind(undefined), 'Array');
    this.recordPrototype = new Proxy(
      {},
      {
        has: () => false,
        getOwnPropertyDescriptor: (_, key) => (key === 'constructor' ? { value: Object, configurable: true } : undefined),
        get: (_, key, receiver) => (key === 'constructor' && receiver === this.recordPrototype ? Object : this.#recordMembers[key]),
        set(_, key, value, receiver) {
          onAssign(receiver, value, key);
          return Reflect.defineProperty(receiver, key, { value, writable: true, enumerable: true, configurable: true });
        },
      },
    );
  }

  /** Returns what a program gets for a key under which the record or array `raw` inherits `member`. */
  get(raw: object, key: string, member: unknown): unknown {
    if (!Array.isArray(raw)) return this.#recordMembers[key];
    return key === '__proto__' ? undefined : key === 'constructor' ? this.#arrayConstructor : this.standInFor(member as object);
  }

  standInFor(method: object): Method {
    let standIn = this.#standIns.get(method);
    if (standIn !== undefined) return standIn;
    // Unlike a function expression, a method has no property `prototype`.
    ({ standIn } = {
      standIn(this: unknown, ...args: unknown[]): unknown {
        return Reflect.apply(method as Method, this, args);
      },
    });
    this.#standIns.set(method, this.#seal(standIn));
    return standIn;
  }

  isStandIn(value: unknown): boolean {
    return typeof value === 'function' && Object.getPrototypeOf(value) === this.#standInPrototype;
  }

  #seal<Sealed extends object>(method: Sealed, name?: string): Sealed {
    for (const key of Reflect.ownKeys(method)) Reflect.deleteProperty(method, key);
    if (name !== undefined) Object.defineProperty(method, 'name', { value: name });
    return Object.preventExtensions(Object.setPrototypeOf(method, this.#standInPrototype));
  }
}
