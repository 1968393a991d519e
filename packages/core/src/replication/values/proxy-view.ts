import { RAW, rawOf, type Tracker } from './owned-object.js';
import { NotPlainError } from './plain-data.js';
import { ANY_KEY, readTracking } from './read-set.js';
import { runningAccess, runningCall, VALUE_MEMBERS } from './record-guard.js';
import { activeTransaction } from './transaction.js';

/** Node's custom inspection hook. `console.log` inspects a proxy's target, and calls this method on it with the proxy as `this`. */
export const INSPECT = Symbol.for('nodejs.util.inspect.custom');

/**
 * Makes the placeholders of a class printable by `console.dir`, which bypasses both the traps and `INSPECT`. It does read the target's
 * `Symbol.toStringTag` before it lists the keys, so that getter fills the placeholder with the current contents.
 */
export const fillWhenPrinted = <Placeholder extends object>(
  prototype: Placeholder,
  proxyOf: (placeholder: Placeholder) => object,
): void => {
  // Without a constructor of its own, a placeholder is printed as a plain object or array.
  Reflect.deleteProperty(prototype, 'constructor');
  Object.defineProperty(prototype, Symbol.toStringTag, {
    get(this: Placeholder): undefined {
      if (this === prototype) return;
      const proxy = proxyOf(this);
      empty(this);
      for (const key of Object.keys(proxy))
        Object.defineProperty(this, key, { value: Reflect.get(proxy, key), writable: true, enumerable: true, configurable: true });
      if (Array.isArray(this)) this.length = (proxy as unknown[]).length;
    },
  });
};

const empty = (placeholder: object): void => {
  if (Array.isArray(placeholder)) placeholder.length = 0;
  for (const key of Object.keys(placeholder)) Reflect.deleteProperty(placeholder, key);
};

/**
 * The proxy through which commands see a record or an array.
 *
 * Its target is an empty placeholder, not the raw object, because `Object.freeze` irreversibly freezes the target. Freezing, sealing or
 * `defineProperty` turns the placeholder into a *mirror*: a real copy that answers reads and enforces attributes, while writes also go to the
 * raw object. When the command ends, the object gets a new proxy, so it is mutable again, as it would be after a restart.
 */
export abstract class ProxyView<Raw extends object> implements ProxyHandler<object>, Tracker {
  /**
   * The empty object that is the current proxy's target. A trap that receives any other target is working on a real copy of the object
   * (mirror), made by freezing, sealing or `defineProperty`.
   */
  #placeholder: object | undefined;
  #proxy: object;

  constructor(readonly raw: Raw) {
    // V8 looks up a trap on every access, without an inline cache. Own properties make a tracked write a fifth faster than inherited ones.
    const { get, set } = this;
    this.get = get;
    this.set = set;
    this.#placeholder = this.createPlaceholder();
    this.#proxy = new Proxy(this.#placeholder, this);
  }

  protected abstract createPlaceholder(): object;
  /** Returns the value of an own or inherited property as commands see it, with its writes tracked. */
  protected abstract read(key: string | symbol): unknown;
  protected abstract write(key: string, raw: unknown): void;
  protected abstract remove(key: string): void;
  protected abstract hasOwn(key: string | symbol): boolean;
  protected abstract keys(): string[];

  expose(): object {
    // A write to an array can move all its items, so a read depends on the array as a whole.
    if (readTracking.recording !== undefined && Array.isArray(this.raw)) readTracking.recording.add(this.raw, ANY_KEY);
    return this.#proxy;
  }

  get(target: object, key: string | symbol, receiver: unknown): unknown {
    if (key === RAW) return receiver === this.#proxy ? this.raw : undefined;
    const value = target === this.#placeholder ? this.read(key) : Reflect.get(target, key);
    return typeof value === 'function' || key === '__proto__' ? this.#hideInherited(key, value) : value;
  }

  #hideInherited(key: string | symbol, value: unknown): unknown {
    const isShown = typeof key === 'symbol' || activeTransaction()?.hidesInherited !== true || this.hasOwn(key);
    return isShown ? value : VALUE_MEMBERS.get(this.raw, key, value, runningAccess());
  }

  set(target: object, key: string | symbol, value: unknown, receiver: object): boolean {
    if (typeof key === 'symbol') throw new NotPlainError(' would have a symbol as a key');
    if (runningCall.access !== undefined) VALUE_MEMBERS.checkAssignment(key, value, runningCall.access);
    if (target !== this.#placeholder) {
      if (!Reflect.set(target, key, value)) return false;
    } else if (receiver !== this.#proxy)
      // The assignment is to an object that has this proxy as a prototype. Define the property on that object, and leave the replicated
      // value unchanged.
      return Reflect.defineProperty(receiver, key, { value, writable: true, enumerable: true, configurable: true });
    this.write(key, rawOf(value));
    return true;
  }

  deleteProperty(target: object, key: string | symbol): boolean {
    if (target !== this.#placeholder && !Reflect.deleteProperty(target, key)) return false;
    if (typeof key === 'string') this.remove(key);
    return true;
  }

  has(target: object, key: string | symbol): boolean {
    if (activeTransaction()?.hidesInherited && !Array.isArray(this.raw)) return this.hasOwn(key);
    if (target !== this.#placeholder) return key in target;
    const prototype = this.getPrototypeOf();
    return this.hasOwn(key) || (prototype !== null && key in prototype);
  }

  ownKeys(target: object): (string | symbol)[] {
    activeTransaction()?.onListed(this.#proxy);
    return target === this.#placeholder ? this.keys() : Reflect.ownKeys(target);
  }

  getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    if (target !== this.#placeholder) return Reflect.getOwnPropertyDescriptor(target, key);
    if (!this.hasOwn(key)) return undefined;
    const isOrdinary = !this.#isLength(key);
    return { value: this.read(key), writable: true, enumerable: isOrdinary, configurable: isOrdinary };
  }

  getPrototypeOf(): object | null {
    return Object.getPrototypeOf(this.raw);
  }

  setPrototypeOf(_target: object, prototype: object | null): boolean {
    if (prototype === this.getPrototypeOf()) return true;
    throw new NotPlainError(' would have an object with a changed prototype');
  }

  preventExtensions(target: object): boolean {
    return Reflect.preventExtensions(this.#mirror(target));
  }

  defineProperty(target: object, key: string | symbol, descriptor: PropertyDescriptor): boolean {
    if (descriptor.get !== undefined || descriptor.set !== undefined)
      throw new NotPlainError(` would have a getter or setter, ${String(key)}`);
    if (typeof key === 'string' && this.#isHiddenBy(key, descriptor))
      throw new NotPlainError(` would have a property that is not enumerable, ${key}`);
    if (target === this.#placeholder && typeof key === 'string' && this.#isAssignment(key, descriptor)) {
      this.write(key, rawOf(descriptor.value));
      return true;
    }
    if (!Reflect.defineProperty(this.#mirror(target), key, descriptor)) return false;
    if (typeof key === 'symbol' || !('value' in descriptor || 'enumerable' in descriptor)) return true;
    const { value, enumerable } = Reflect.getOwnPropertyDescriptor(target, key) as PropertyDescriptor;
    // The replicated state holds only enumerable properties and array lengths, so making a property non-enumerable removes it from the
    // state.
    if (enumerable || this.#isLength(key)) this.write(key, rawOf(value));
    else this.remove(key);
    return true;
  }

  /** Returns true if a definition leaves a property that no write could record. Log format 11 removes it instead. */
  #isHiddenBy(key: string, { enumerable }: PropertyDescriptor): boolean {
    return activeTransaction()?.followsFormat12 === true && !this.#isLength(key) && !(enumerable ?? this.hasOwn(key));
  }

  /** Returns true if a definition leaves an ordinary property, which needs no mirror. A mirror changes the digests of an array's methods. */
  #isAssignment(key: string, descriptor: PropertyDescriptor): boolean {
    if (activeTransaction()?.followsFormat12 !== true || !('value' in descriptor) || this.#isLength(key)) return false;
    const exists = this.hasOwn(key);
    const { writable = exists, enumerable = exists, configurable = exists } = descriptor;
    return writable && enumerable && configurable;
  }

  #isLength(key: string | symbol): boolean {
    return key === 'length' && Array.isArray(this.raw);
  }

  #mirror(target: object): object {
    if (target !== this.#placeholder) return target;
    empty(target);
    for (const key of this.keys()) Reflect.defineProperty(target, key, this.getOwnPropertyDescriptor(target, key) as PropertyDescriptor);
    Object.setPrototypeOf(target, this.getPrototypeOf());
    this.#placeholder = undefined;
    const renew = (): void => {
      this.#placeholder = this.createPlaceholder();
      this.#proxy = new Proxy(this.#placeholder, this);
    };
    const transaction = activeTransaction();
    if (transaction === undefined) renew();
    else transaction.afterCommand(renew);
    return target;
  }
}
