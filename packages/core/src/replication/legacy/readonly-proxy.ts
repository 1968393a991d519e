import { sameBytes } from '../../encoding/bytes.js';
import { deepCopy, kindOf } from '../values/deep-copy.js';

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
  /** The copies handed out since `begin`. */
  #given: Given[] = [];
  #wasRefused = false;

  /** Starts a new read. Discards earlier copies, because the data may have changed. */
  begin(): void {
    for (const { original } of this.#given) this.#views.delete(original);
    this.#given = [];
    this.#wasRefused = false;
  }

  /** True if a write was attempted since `begin`. */
  get wasRefused(): boolean {
    return this.#wasRefused || this.#given.some(({ original, copy }) => !isSame(original, copy));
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
    if (Object.getPrototypeOf(data) === Object.prototype || Array.isArray(data)) return new Proxy(data, this.#parts);
    const kind = kindOf(data);
    if (kind === 'Object') return new Proxy(data, this.#parts);
    if (kind === 'Map' || kind === 'Set') return new Proxy(data, this.#collection(kind));
    return this.#copyOf(data);
  }

  #copyOf(data: object): object {
    const { copy, lost, instance } = deepCopy(data);
    // A value that is not normalized may hold objects that copying would corrupt.
    if (lost !== undefined || instance !== undefined) return data;
    this.#given.push({ original: data, copy });
    return copy;
  }

  #refuse = (): never => {
    this.#wasRefused = true;
    throw new TypeError('it is only to be read');
  };

  readonly #changes: ProxyHandler<object> = {
    set: this.#refuse,
    defineProperty: this.#refuse,
    deleteProperty: this.#refuse,
    preventExtensions: this.#refuse,
    setPrototypeOf: this.#refuse,
  };

  readonly #parts: ProxyHandler<object> = {
    ...this.#changes,
    get: (data, key) => {
      const part = (data as Readonly<Record<PropertyKey, unknown>>)[key];
      return typeof part === 'object' ? this.of(part) : part;
    },
    getOwnPropertyDescriptor: (data, key) => {
      const found = Reflect.getOwnPropertyDescriptor(data, key);
      return found && 'value' in found ? { ...found, value: this.of(found.value) } : found;
    },
  };

  #collection(kind: 'Map' | 'Set'): ProxyHandler<object> {
    return {
      ...this.#changes,
      get: (data, key) => {
        const all = data as Map<unknown, unknown> & Set<unknown>;
        if (key === 'size') return all.size;
        if (MUTATING_METHODS[kind]?.includes(String(key))) return this.#refuse;
        if (key === 'has') return (one: unknown) => all.has(this.originalOf(one));
        if (key === 'get' && kind === 'Map') return (one: unknown) => this.of(all.get(this.originalOf(one)));
        if (key === 'keys') return () => this.#each(all.keys());
        if (key === 'values') return () => this.#each(all.values());
        if (key === 'entries') return () => this.#pairs(all);
        if (key === Symbol.iterator) return () => (kind === 'Map' ? this.#pairs(all) : this.#each(all.values()));
        const found: unknown = Reflect.get(data, key, data);
        if (typeof found !== 'function' || key === 'constructor') return found;
        // The remaining methods read the whole collection.
        return (...args: unknown[]) =>
          Reflect.apply(found, kind === 'Map' ? new Map(this.#pairs(all)) : new Set(this.#each(all.values())), args);
      },
    };
  }

  *#each(parts: Iterable<unknown>): Generator<unknown, undefined> {
    for (const part of parts) yield this.of(part);
    return undefined;
  }

  *#pairs(all: Map<unknown, unknown> | Set<unknown>): Generator<[unknown, unknown], undefined> {
    for (const [key, part] of all.entries()) yield [this.of(key), this.of(part)];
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
