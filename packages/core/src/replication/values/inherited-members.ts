import { type BuiltInAccess, isComparedMember } from './built-in-access.js';

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** The methods that read the `constructor` of an array before they run any callback, and only call it. */
const SPECIES_METHODS = new Set<unknown>(
  (['concat', 'filter', 'flat', 'flatMap', 'map', 'slice', 'splice'] as const).map((name) => Array.prototype[name]),
);

/**
 * What the records and arrays of a value, or of an actor's state, inherit. A call with `BuiltInAccess` gets the real `constructor`,
 * `valueOf` and `toString`. No other key leads to an object of the program, such as `Object.prototype`: a record inherits only `toString`
 * and `hasOwnProperty`. These, and the methods of arrays, are stand-ins that can be called and nothing else.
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
  #isSpeciesNext = false;

  /**
   * `refuse` throws for a method that is used as data. `onAssign` is called when a record with `recordPrototype` gets a new key, and
   * `accessOf` returns the access of the call that has stored such a record.
   */
  constructor(
    private readonly refuse: () => never,
    onAssign: (record: object, value: unknown, key: string | symbol) => void,
    accessOf: (record: object) => BuiltInAccess | undefined,
  ) {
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
        get: (_, key, receiver) => {
          if (receiver === this.recordPrototype) return key === 'constructor' ? Object : this.#recordMembers[key];
          return isComparedMember(key) && accessOf(receiver)?.request() ? Reflect.get(Object.prototype, key) : this.#recordMembers[key];
        },
        set: (_, key, value, receiver) => {
          this.checkAssignment(key, value, accessOf(receiver));
          onAssign(receiver, value, key);
          return Reflect.defineProperty(receiver, key, { value, writable: true, enumerable: true, configurable: true });
        },
      },
    );
  }

  /** Returns what a program gets for a key under which the record or array `raw` inherits `member`. */
  get(raw: object, key: string, member: unknown, access: BuiltInAccess | undefined): unknown {
    if (this.#isSpeciesNext && key === 'constructor') this.#isSpeciesNext = false;
    else if (isComparedMember(key) && access?.request()) return member;
    if (!Array.isArray(raw)) return this.#recordMembers[key];
    return key === '__proto__' ? undefined : key === 'constructor' ? this.#arrayConstructor : this.standInFor(member as object);
  }

  /** Refuses what an operator has made of a built-in, as in `counts[word] = (counts[word] ?? 0) + 1`. */
  checkAssignment(key: PropertyKey, value: unknown, access: BuiltInAccess | undefined): void {
    if (access?.isGranted !== true || !isComparedMember(key)) return;
    if (Number.isNaN(value) || (typeof value === 'string' && value.includes('[native code]'))) this.refuse();
  }

  standInFor(method: object): Method {
    let standIn = this.#standIns.get(method);
    if (standIn !== undefined) return standIn;
    const call = SPECIES_METHODS.has(method) ? this.#callWithSpecies : Reflect.apply;
    // Unlike a function expression, a method has no property `prototype`.
    ({ standIn } = {
      standIn(this: unknown, ...args: unknown[]): unknown {
        return call(method as Method, this, args);
      },
    });
    this.#standIns.set(method, this.#seal(standIn));
    return standIn;
  }

  /** Spares an ordinary `filter` the checks that follow the request of a built-in. */
  readonly #callWithSpecies = (method: Method, self: unknown, args: unknown[]): unknown => {
    this.#isSpeciesNext = true;
    try {
      return Reflect.apply(method, self, args);
    } finally {
      this.#isSpeciesNext = false;
    }
  };

  isStandIn(value: unknown): boolean {
    return typeof value === 'function' && Object.getPrototypeOf(value) === this.#standInPrototype;
  }

  #seal<Sealed extends object>(method: Sealed, name?: string): Sealed {
    for (const key of Reflect.ownKeys(method)) Reflect.deleteProperty(method, key);
    if (name !== undefined) Object.defineProperty(method, 'name', { value: name });
    return Object.preventExtensions(Object.setPrototypeOf(method, this.#standInPrototype));
  }
}
