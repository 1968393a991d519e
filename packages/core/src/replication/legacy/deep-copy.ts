import { areNative, native } from '../../encoding/native-bytes.js';
import { MAX_NESTING_DEPTH, type PlainCopy } from '../values/plain-copy.js';
import { kindOf, NotPlainError } from '../values/plain-data.js';
import { pathTo } from '../values/property-paths.js';

/** A deep copy of a value as a snapshot would preserve it. */
export interface CopyResult<Value> extends PlainCopy<Value> {
  /** Approximate size of the copy: each nested value counts as 1, and so does every 16 bytes of binary data. */
  readonly size: number;
}

/**
 * How to copy an object that is referenced more than once: `as it is` preserves the sharing, and `own` gives each reference a separate
 * copy.
 */
export type SharingPolicy = 'as it is' | 'own';

/**
 * Builds the operator's warning that a value which snapshots cannot preserve was dropped from the state, because the command that stored it
 * could not be refused.
 */
export const droppedValueMessage = ({ message }: NotPlainError): string =>
  `${message}. A recent command stored it, and it has been dropped, as it would be after a restart`;

/**
 * The recursive copier with which log formats 1 to 7 normalize a value. It copies as `plainCopy` does, and also measures the value, which
 * decides when it is next normalized. Throws `NotPlainError` if the value is nested too deeply.
 */
export const deepCopy = <Value>(value: Value, sharingPolicy: SharingPolicy = 'as it is'): CopyResult<Value> => {
  const copier = new Copier(sharingPolicy);
  try {
    const copy = copier.copy(value) as Value;
    const { size, lost, instance } = copier;
    return { copy, size, lost: lost && new NotPlainError(`${pathTo(value, lost.part) ?? ''} is ${lost.what}`), instance };
  } catch (error) {
    if (error instanceof RangeError) throw new NotPlainError(` is nested more than ${MAX_NESTING_DEPTH} levels deep`);
    throw error;
  }
};

const BYTES_PER_SIZE_UNIT = 16;

class Copier {
  size = 0;
  lost: { readonly part: unknown; readonly what: string } | undefined;
  instance: object | undefined;
  readonly #copies = new Map<object, unknown>();
  #depth = 0;

  constructor(private readonly sharingPolicy: SharingPolicy) {}

  copy(value: unknown): unknown {
    this.size++;
    if (typeof value === 'object') return value === null ? null : this.#copyObject(value);
    return typeof value === 'function' || typeof value === 'symbol' ? this.#recordLoss(value, `a ${typeof value}`) : value;
  }

  #recordLoss(part: unknown, what: string): undefined {
    this.lost ??= { part, what };
  }

  #copyObject(value: object): unknown {
    const existing = this.#copies.get(value);
    if (existing !== undefined) return existing;
    if (++this.#depth > MAX_NESTING_DEPTH) throw new RangeError('nested too deep');
    const copy = Object.getPrototypeOf(value) === Object.prototype ? this.#copyPlain(value, {}) : this.#copyByType(value);
    // Forget the copy, so that the next reference to this object gets its own. Doing so only after copying its contents preserves cycles.
    if (this.sharingPolicy === 'own') this.#copies.delete(value);
    this.#depth--;
    return copy;
  }

  #register<Copy>(value: object, copy: Copy): Copy {
    this.#copies.set(value, copy);
    return copy;
  }

  #copyPlain(value: object, copy: object): unknown {
    this.#register(value, copy);
    this.#copyProperties(value, copy as Record<string, unknown>);
    return copy;
  }

  #copyProperties(value: object, copy: Record<string, unknown>): void {
    for (const key in value) {
      const part = (value as Readonly<Record<string, unknown>>)[key];
      const isAssignable = key !== '__proto__';
      if (isAssignable && typeof part !== 'object' && typeof part !== 'function' && typeof part !== 'symbol') {
        this.size++;
        copy[key] = part;
      } else if (Object.hasOwn(value, key)) {
        const partCopy = this.copy(part);
        if (isAssignable) copy[key] = partCopy;
        else Object.defineProperty(copy, key, { value: partCopy, writable: true, enumerable: true, configurable: true });
      }
    }
  }

  #copyByType(value: object): unknown {
    if (Array.isArray(value)) return this.#copyArray(value);
    const kind = kindOf(value);
    switch (kind) {
      case 'Object':
        return this.#copyInstance(value);
      case 'Date':
        return this.#register(value, new Date((value as Date).getTime()));
      case 'Map': {
        const copy = this.#register(value, new Map());
        for (const [key, part] of value as ReadonlyMap<unknown, unknown>) copy.set(this.copy(key), this.copy(part));
        return copy;
      }
      case 'Set': {
        const copy = this.#register(value, new Set());
        for (const part of value as ReadonlySet<unknown>) copy.add(this.copy(part));
        return copy;
      }
      case 'ArrayBuffer':
        this.size += Math.floor((value as ArrayBuffer).byteLength / BYTES_PER_SIZE_UNIT);
        return this.#register(value, (value as ArrayBuffer).slice(0));
      default:
        if (!ArrayBuffer.isView(value)) return this.#copyOpaque(value, kind);
        return this.#register(value, areNative(value) ? native(this.#copyView(value, kind) as Uint8Array) : this.#copyView(value, kind));
    }
  }

  #copyArray(items: readonly unknown[]): unknown {
    // `concat` on a plain array preserves holes, and does not create an instance of an Array subclass.
    const copy = this.#register(items, Array.prototype.concat.call([], items));
    for (let i = 0; i < copy.length; i++) {
      const part = copy[i];
      if (typeof part === 'object' || typeof part === 'function' || typeof part === 'symbol') copy[i] = this.copy(part);
      else this.size++;
    }
    // Also copy the named properties of an array returned by `String.prototype.match`, such as `index`.
    if (Object.hasOwn(items, 'index'))
      for (const key of Object.keys(items)) if (!(key in copy)) Object.assign(copy, { [key]: this.copy((items as never)[key]) });
    return copy;
  }

  #copyInstance(value: object): unknown {
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === null) return this.#copyPlain(value, Object.create(null));
    // An object whose prototype has no prototype is a plain object from another realm, such as the `vm` context in which a test runs.
    if (Object.getPrototypeOf(prototype) === null) return this.#copyPlain(value, {});
    this.instance ??= value;
    if (hasToJSON(value)) return this.copy(value.toJSON());
    const copy = this.#register(value, {});
    this.#copyProperties(Object.fromEntries(Object.entries(value)), copy);
    return copy;
  }

  /**
   * Copies an object with inaccessible internal state, such as a Promise, WeakMap or error, by calling its `toJSON`. Without that method,
   * the object is reported as lost.
   */
  #copyOpaque(value: object, kind: string): unknown {
    if (!hasToJSON(value)) return this.#recordLoss(value, `${/^[AEIO]/.test(kind) ? 'an' : 'a'} ${kind}`);
    this.instance ??= value;
    return this.copy(value.toJSON());
  }

  #copyView({ buffer, byteOffset, byteLength }: ArrayBufferView, kind: string): ArrayBufferView {
    this.size += Math.floor(byteLength / BYTES_PER_SIZE_UNIT);
    const bytes = buffer.slice(byteOffset, byteOffset + byteLength);
    return new (globalThis as unknown as Readonly<Record<string, new (bytes: ArrayBufferLike) => ArrayBufferView>>)[kind]!(bytes);
  }
}

const hasToJSON = (value: object): value is { toJSON(): unknown } => 'toJSON' in value && typeof value.toJSON === 'function';
