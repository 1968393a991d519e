import { sameBytes } from '../../encoding/byte-reader-writer.js';
import { kindOf } from '../values/plain-data.js';
import { deepCopy } from './deep-copy.js';

/** The mutating methods of `Map` and `Set`. */
const MUTATING_METHODS: Readonly<Record<string, readonly string[]>> = { Map: ['set', 'delete', 'clear'], Set: ['add', 'delete', 'clear'] };

interface Given {
  readonly original: object;
  readonly copy: object;
}

/**
 * Creates deep read-only proxies for code that must not mutate the data. Each nested proxy is created on first access, so only dates and
 * binary data are copied. An attempt to write throws.
 */
export class ReadonlyProxy {
  readonly #views = new WeakMap<object, object>();
  readonly #originals = new WeakMap<object, object>();
  /** The copies that the current read was given in place of values that cannot be proxied, such as dates and binary data. */
  #copies: Given[] = [];
  #wasRefused = false;

  /**
   * Call before each query. Clears the record of attempted writes, and discards the copies given to earlier queries, because the state may
   * have changed since.
   */
  begin(): void {
    for (const { original } of this.#copies) this.#views.delete(original);
    this.#copies = [];
    this.#wasRefused = false;
  }

  /** True if the current query, which started at `begin`, tried to write through a proxy or changed a copy that it was given. */
  get wasRefused(): boolean {
    return this.#wasRefused || this.#copies.some(({ original, copy }) => !isSame(original, copy));
  }

  of<Data>(data: Data): Data {
    if (typeof data !== 'object' || data === null) return data;
    let view = this.#views.get(data);
    if (view === undefined) {
      view = this.#viewOf(data);
      this.#views.set(data, view);
      this.#originals.set(view, data);
    }
    return view as Data;
  }

  /** Returns the original object of a proxy. Any other value is returned unchanged. */
  originalOf<Data>(data: Data): Data {
    return (typeof data === 'object' && data !== null ? (this.#originals.get(data) ?? data) : data) as Data;
  }

  #viewOf(data: object): object {
    // A proxy of a frozen object must return its real properties, so use a copy instead.
    if (!Object.isExtensible(data)) return this.#copyOf(data);
    if (Object.getPrototypeOf(data) === Object.prototype || Array.isArray(data)) return new Proxy(data, this.#objectHandler);
    const kind = kindOf(data);
    if (kind === 'Object') return new Proxy(data, this.#objectHandler);
    if (kind === 'Map' || kind === 'Set') return new Proxy(data, this.#collectionHandler(kind));
    return this.#copyOf(data);
  }

  #copyOf(data: object): object {
    const { copy, lost, instance } = deepCopy(data);
    // Give the query the original object if a copy would differ from it, as with class instances or values that are not plain data.
    if (lost !== undefined || instance !== undefined) return data;
    this.#copies.push({ original: data, copy });
    return copy;
  }

  #refuse = (): never => {
    this.#wasRefused = true;
    throw new TypeError('it is only to be read');
  };

  readonly #writeTraps: ProxyHandler<object> = {
    set: this.#refuse,
    defineProperty: this.#refuse,
    deleteProperty: this.#refuse,
    preventExtensions: this.#refuse,
    setPrototypeOf: this.#refuse,
  };

  readonly #objectHandler: ProxyHandler<object> = {
    ...this.#writeTraps,
    get: (data, key) => {
      const part = (data as Readonly<Record<PropertyKey, unknown>>)[key];
      return typeof part === 'object' ? this.of(part) : part;
    },
    getOwnPropertyDescriptor: (data, key) => {
      const found = Reflect.getOwnPropertyDescriptor(data, key);
      return found && 'value' in found ? { ...found, value: this.of(found.value) } : found;
    },
  };

  #collectionHandler(kind: 'Map' | 'Set'): ProxyHandler<object> {
    return {
      ...this.#writeTraps,
      get: (data, key) => {
        const collection = data as Map<unknown, unknown> & Set<unknown>;
        if (key === 'size') return collection.size;
        if (MUTATING_METHODS[kind]?.includes(String(key))) return this.#refuse;
        if (key === 'has') return (one: unknown) => collection.has(this.originalOf(one));
        if (key === 'get' && kind === 'Map') return (one: unknown) => this.of(collection.get(this.originalOf(one)));
        if (key === 'keys') return () => this.#proxiedValues(collection.keys());
        if (key === 'values') return () => this.#proxiedValues(collection.values());
        if (key === 'entries') return () => this.#proxiedEntries(collection);
        if (key === Symbol.iterator)
          return () => (kind === 'Map' ? this.#proxiedEntries(collection) : this.#proxiedValues(collection.values()));
        const found: unknown = Reflect.get(data, key, data);
        if (typeof found !== 'function' || key === 'constructor') return found;
        // The remaining `Map` and `Set` methods, such as `forEach`, read the whole collection. Run them on a temporary collection of
        // read-only proxies, so that they expose no mutable element.
        return (...args: unknown[]) =>
          Reflect.apply(
            found,
            kind === 'Map' ? new Map(this.#proxiedEntries(collection)) : new Set(this.#proxiedValues(collection.values())),
            args,
          );
      },
    };
  }

  *#proxiedValues(parts: Iterable<unknown>): Generator<unknown, undefined> {
    for (const part of parts) yield this.of(part);
    return undefined;
  }

  *#proxiedEntries(collection: Map<unknown, unknown> | Set<unknown>): Generator<[unknown, unknown], undefined> {
    for (const [key, part] of collection.entries()) yield [this.of(key), this.of(part)];
    return undefined;
  }
}

/** Returns true if a date or binary value equals its copy. Any other copied value was frozen, and so cannot have changed. */
const isSame = (a: object, b: object): boolean => {
  if (a instanceof Date) return Object.is(a.getTime(), (b as Date).getTime());
  return !(ArrayBuffer.isView(a) || a instanceof ArrayBuffer) || sameBytes(bytesOf(a), bytesOf(b));
};

const bytesOf = (data: object): Uint8Array =>
  ArrayBuffer.isView(data) ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : new Uint8Array(data as ArrayBuffer);
