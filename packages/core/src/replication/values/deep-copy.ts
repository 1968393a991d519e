import { areNative, native } from '../../encoding/native-bytes.js';
import { RefusedError } from '../../errors.js';
import { pathTo } from './property-paths.js';

/** A deep copy of a value as a snapshot would preserve it. The copy shares no objects with the program. */
export interface CopyResult<Value> {
  readonly copy: Value;
  /** Approximate size of the copy: each nested value counts as 1, and so does every 16 bytes of binary data. */
  readonly size: number;
  /** The error for the first part that is not plain data. Such parts are `undefined` in the copy. */
  readonly lost: NotPlainError | undefined;
  /** A class instance whose methods were lost in the copy, if there was one. */
  readonly instance: object | undefined;
}

/** How to copy an object that is referenced more than once. With `own`, each reference gets a separate copy. */
export type SharingPolicy = 'as it is' | 'own';

/** How to treat functions in an object that also has data properties. */
export type MethodPolicy = 'refused' | 'left out';

/** Reports a value that snapshots cannot preserve, and its path. */
export class NotPlainError extends RefusedError {
  constructor(
    /** The path and the problem, such as `.users[3].greet is a function`. */
    readonly found: string,
  ) {
    super(
      'NOT_PLAIN_DATA',
      `the value would have something that no snapshot keeps: value${found}. Keep data there, and functions in the program`,
    );
  }
}

/** Returns true for a `NotPlainError`, including one from another copy of this package. */
export const isNotPlain = (error: unknown): error is NotPlainError =>
  error instanceof RefusedError && error.code === 'NOT_PLAIN_DATA' && 'found' in error;

/** Builds the operator message for an unsupported value that was dropped because the command could not be refused. */
export const droppedValueMessage = ({ message }: NotPlainError): string =>
  `${message}. A command has put it there lately, and it is gone now, as it would be after a restart`;

/**
 * Deep-copies any JavaScript data. A class instance is copied as its data properties, or as the result of its `toJSON`; a getter as its
 * value; and a frozen object as a mutable one. Throws `NotPlainError` if the value is nested too deeply.
 */
export const deepCopy = <Value>(
  value: Value,
  sharingPolicy: SharingPolicy = 'as it is',
  methodPolicy: MethodPolicy = 'refused',
): CopyResult<Value> => {
  const copier = new Copier(sharingPolicy, methodPolicy);
  try {
    const copy = copier.copy(value) as Value;
    const { size, lost, instance } = copier;
    return { copy, size, lost: lost && new NotPlainError(`${pathTo(value, lost.part) ?? ''} is ${lost.what}`), instance };
  } catch (error) {
    if (error instanceof RangeError) throw new NotPlainError(` is nested more than ${MAX_NESTING_DEPTH} levels deep`);
    throw error;
  }
};

/** Max nesting depth of data. Reading needs stack space for each level, and every replica must accept the same data. */
const MAX_NESTING_DEPTH = 1000;

/** Returns true if the value is a mutable plain object or array that contains no other object, which is the common case. */
export const isSimple = (value: unknown): value is object => {
  if (typeof value !== 'object' || value === null || !Object.isExtensible(value)) return false;
  if (Object.getPrototypeOf(value) !== Object.prototype && !Array.isArray(value)) return false;
  for (const key in value) {
    const part = (value as Readonly<Record<string, unknown>>)[key];
    if (typeof part === 'object' ? part !== null : typeof part === 'function' || typeof part === 'symbol') return false;
  }
  return true;
};

/** Fast path of `deepCopy` for values that satisfy `isSimple`. Returns undefined for any other value. */
export const simpleCopy = <Value>(value: Value): Value | undefined => {
  if (!isSimple(value)) return undefined;
  return Array.isArray(value) ? (value.slice() as Value) : { ...value };
};

const BYTES_PER_SIZE_UNIT = 16;

class Copier {
  size = 0;
  lost: { readonly part: unknown; readonly what: string } | undefined;
  instance: object | undefined;
  readonly #copies = new Map<object, unknown>();
  #depth = 0;

  constructor(
    private readonly sharingPolicy: SharingPolicy,
    private readonly methodPolicy: MethodPolicy,
  ) {}

  copy(value: unknown): unknown {
    this.size++;
    if (typeof value === 'object') return value === null ? null : this.#object(value);
    return typeof value === 'function' || typeof value === 'symbol' ? this.#lose(value, `a ${typeof value}`) : value;
  }

  #lose(part: unknown, what: string): undefined {
    this.lost ??= { part, what };
  }

  #object(value: object): unknown {
    const known = this.#copies.get(value);
    if (known !== undefined) return known;
    if (++this.#depth > MAX_NESTING_DEPTH) throw new RangeError('nested too deep');
    const copy = Object.getPrototypeOf(value) === Object.prototype ? this.#plain(value, {}) : this.#other(value);
    // The entry is removed only after the object was copied, so cycles are preserved.
    if (this.sharingPolicy === 'own') this.#copies.delete(value);
    this.#depth--;
    return copy;
  }

  #met<Copy>(value: object, copy: Copy): Copy {
    this.#copies.set(value, copy);
    return copy;
  }

  #plain(value: object, copy: object): unknown {
    this.#met(value, copy);
    const method = this.#parts(value, copy as Record<string, unknown>);
    // The object holds only functions, so they must have been meant as its content.
    if (method !== undefined && Object.keys(copy).length === 0) this.#lose(method, 'a function');
    return copy;
  }

  /** Copies the properties of `value` into `copy`. Returns the first function that was omitted, if any. */
  #parts(value: object, copy: Record<string, unknown>): unknown {
    let method: unknown;
    for (const key in value) {
      const part = (value as Readonly<Record<string, unknown>>)[key];
      const isPlace = key !== '__proto__';
      if (isPlace && typeof part !== 'object' && typeof part !== 'function' && typeof part !== 'symbol') {
        this.size++;
        copy[key] = part;
      } else if (typeof part === 'function' && this.methodPolicy === 'left out') method ??= part;
      else if (Object.hasOwn(value, key)) {
        const own = this.copy(part);
        if (isPlace) copy[key] = own;
        else Object.defineProperty(copy, key, { value: own, writable: true, enumerable: true, configurable: true });
      }
    }
    return method;
  }

  #other(value: object): unknown {
    if (Array.isArray(value)) return this.#array(value);
    const kind = kindOf(value);
    switch (kind) {
      case 'Object':
        return this.#instance(value);
      case 'Date':
        return this.#met(value, new Date((value as Date).getTime()));
      case 'Map': {
        const copy = this.#met(value, new Map());
        for (const [key, part] of value as ReadonlyMap<unknown, unknown>) copy.set(this.copy(key), this.copy(part));
        return copy;
      }
      case 'Set': {
        const copy = this.#met(value, new Set());
        for (const part of value as ReadonlySet<unknown>) copy.add(this.copy(part));
        return copy;
      }
      case 'ArrayBuffer':
        this.size += Math.floor((value as ArrayBuffer).byteLength / BYTES_PER_SIZE_UNIT);
        return this.#met(value, (value as ArrayBuffer).slice(0));
      default:
        if (!ArrayBuffer.isView(value)) return this.#foreign(value, kind);
        return this.#met(value, areNative(value) ? native(this.#view(value, kind) as Uint8Array) : this.#view(value, kind));
    }
  }

  #array(items: readonly unknown[]): unknown {
    // `concat` on a plain array preserves holes, and does not create an instance of an Array subclass.
    const copy = this.#met(items, Array.prototype.concat.call([], items));
    for (let i = 0; i < copy.length; i++) {
      const part = copy[i];
      if (typeof part === 'object' || typeof part === 'function' || typeof part === 'symbol') copy[i] = this.copy(part);
      else this.size++;
    }
    // The result of `match` has `index` and other properties that are not elements.
    if (Object.hasOwn(items, 'index'))
      for (const key of Object.keys(items)) if (!(key in copy)) Object.assign(copy, { [key]: this.copy((items as never)[key]) });
    return copy;
  }

  #instance(value: object): unknown {
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === null) return this.#plain(value, Object.create(null));
    // This is a plain object from another realm, such as the `vm` context in which a test runs.
    if (Object.getPrototypeOf(prototype) === null) return this.#plain(value, {});
    this.instance ??= value;
    if (hasOwnForm(value)) return this.copy(value.toJSON());
    const copy = this.#met(value, {});
    this.#parts(Object.fromEntries(Object.entries(value)), copy);
    return copy;
  }

  /** Copies an object with inaccessible internal state, such as a Promise, WeakMap or error. It is lost unless it has `toJSON`. */
  #foreign(value: object, kind: string): unknown {
    if (!hasOwnForm(value)) return this.#lose(value, `${/^[AEIO]/.test(kind) ? 'an' : 'a'} ${kind}`);
    this.instance ??= value;
    return this.copy(value.toJSON());
  }

  #view({ buffer, byteOffset, byteLength }: ArrayBufferView, kind: string): ArrayBufferView {
    this.size += Math.floor(byteLength / BYTES_PER_SIZE_UNIT);
    const bytes = buffer.slice(byteOffset, byteOffset + byteLength);
    return new (globalThis as unknown as Readonly<Record<string, new (bytes: ArrayBufferLike) => ArrayBufferView>>)[kind]!(bytes);
  }
}

/** Returns the type tag that `Object.prototype.toString` reports, which also works for objects from another realm. */
export const kindOf = (value: object): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

const hasOwnForm = (value: object): value is { toJSON(): unknown } => 'toJSON' in value && typeof value.toJSON === 'function';
