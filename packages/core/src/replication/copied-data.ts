import { areNative, native } from '../encoding/native-bytes.js';
import { RefusedError } from '../errors.js';
import { pathTo } from './parts.js';

/** What a snapshot makes of a value: data that share nothing with the program. */
export interface Copied<Value> {
  readonly copy: Value;
  /** About how much there is in it: each part counts 1, and so do 16 bytes. */
  readonly size: number;
  /** What is no data, and stands there as `undefined`. */
  readonly lost: NotPlainError | undefined;
  /** An instance of a class whose methods are gone. */
  readonly instance: object | undefined;
}

/** `own`: each place gets an object of its own, also if it is the same one. */
export type Sharing = 'as it is' | 'own';

/** What becomes of functions beside data in an object. */
export type Methods = 'refused' | 'left out';

/** What cannot be kept, and where it is. */
export class NotPlainError extends RefusedError {
  constructor(
    /** Such as `.users[3].greet is a function`. */
    readonly found: string,
  ) {
    super(
      'NOT_PLAIN_DATA',
      `the value would have something that no snapshot keeps: value${found}. Keep data there, and functions in the program`,
    );
  }
}

/** Also recognizes the error of another copy of this package. */
export const isNotPlain = (error: unknown): error is NotPlainError =>
  error instanceof RefusedError && error.code === 'NOT_PLAIN_DATA' && 'found' in error;

/** What an operator is told if nobody can refuse the command. */
export const goneNow = ({ message }: NotPlainError): string =>
  `${message}. A command has put it there lately, and it is gone now, as it would be after a restart`;

/**
 * Copies all that JavaScript calls data. An instance of a class comes back as its data, or as what its `toJSON` returns; a getter as what it gives; and a
 * frozen object as one that can be changed. Throws `NotPlainError` if it is nested too deep.
 */
export const copied = <Value>(value: Value, sharing: Sharing = 'as it is', methods: Methods = 'refused'): Copied<Value> => {
  const copier = new Copier(sharing, methods);
  try {
    const copy = copier.copy(value) as Value;
    const { size, lost, instance } = copier;
    return { copy, size, lost: lost && new NotPlainError(`${pathTo(value, lost.part) ?? ''} is ${lost.what}`), instance };
  } catch (error) {
    if (error instanceof RangeError) throw new NotPlainError(` is nested more than ${MOST_NESTED} levels deep`);
    throw error;
  }
};

/** Whoever reads the data needs room on the stack for each level, and the same data must pass at every replica. */
const MOST_NESTED = 1000;

/** Whether it is an object or a list that can be changed, and contains no other object. Most are. */
export const isSimple = (value: unknown): value is object => {
  if (typeof value !== 'object' || value === null || !Object.isExtensible(value)) return false;
  if (Object.getPrototypeOf(value) !== Object.prototype && !Array.isArray(value)) return false;
  for (const key in value) {
    const part = (value as Readonly<Record<string, unknown>>)[key];
    if (typeof part === 'object' ? part !== null : typeof part === 'function' || typeof part === 'symbol') return false;
  }
  return true;
};

/** The same as `copied`, but faster. Undefined if the value is not simple. */
export const simpleCopy = <Value>(value: Value): Value | undefined => {
  if (!isSimple(value)) return undefined;
  return Array.isArray(value) ? (value.slice() as Value) : { ...value };
};

const BYTES_OF_A_PART = 16;

class Copier {
  size = 0;
  lost: { readonly part: unknown; readonly what: string } | undefined;
  instance: object | undefined;
  readonly #copies = new Map<object, unknown>();
  #depth = 0;

  constructor(
    private readonly sharing: Sharing,
    private readonly methods: Methods,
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
    if (++this.#depth > MOST_NESTED) throw new RangeError('nested too deep');
    const copy = Object.getPrototypeOf(value) === Object.prototype ? this.#plain(value, {}) : this.#other(value);
    // What contains itself still does.
    if (this.sharing === 'own') this.#copies.delete(value);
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
    // There is nothing else that somebody could have meant.
    if (method !== undefined && Object.keys(copy).length === 0) this.#lose(method, 'a function');
    return copy;
  }

  /** Returns a function that was left out, if one was. */
  #parts(value: object, copy: Record<string, unknown>): unknown {
    let method: unknown;
    for (const key in value) {
      const part = (value as Readonly<Record<string, unknown>>)[key];
      const isPlace = key !== '__proto__';
      if (isPlace && typeof part !== 'object' && typeof part !== 'function' && typeof part !== 'symbol') {
        this.size++;
        copy[key] = part;
      } else if (typeof part === 'function' && this.methods === 'left out') method ??= part;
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
        this.size += Math.floor((value as ArrayBuffer).byteLength / BYTES_OF_A_PART);
        return this.#met(value, (value as ArrayBuffer).slice(0));
      default:
        if (!ArrayBuffer.isView(value)) return this.#foreign(value, kind);
        return this.#met(value, areNative(value) ? native(this.#view(value, kind) as Uint8Array) : this.#view(value, kind));
    }
  }

  #array(items: readonly unknown[]): unknown {
    // Holes stay. An array of a class of its own would make another such.
    const copy = this.#met(items, Array.prototype.concat.call([], items));
    for (let i = 0; i < copy.length; i++) {
      const part = copy[i];
      if (typeof part === 'object' || typeof part === 'function' || typeof part === 'symbol') copy[i] = this.copy(part);
      else this.size++;
    }
    // The result of `match` has it, and more that is no item.
    if (Object.hasOwn(items, 'index'))
      for (const key of Object.keys(items)) if (!(key in copy)) Object.assign(copy, { [key]: this.copy((items as never)[key]) });
    return copy;
  }

  #instance(value: object): unknown {
    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === null) return this.#plain(value, Object.create(null));
    // That of another realm, such as a `vm` in which a test runs.
    if (Object.getPrototypeOf(prototype) === null) return this.#plain(value, {});
    this.instance ??= value;
    if (hasOwnForm(value)) return this.copy(value.toJSON());
    const copy = this.#met(value, {});
    this.#parts(Object.fromEntries(Object.entries(value)), copy);
    return copy;
  }

  /** Promises, WeakMaps, errors and others hold what no program can read. */
  #foreign(value: object, kind: string): unknown {
    if (!hasOwnForm(value)) return this.#lose(value, `${/^[AEIO]/.test(kind) ? 'an' : 'a'} ${kind}`);
    this.instance ??= value;
    return this.copy(value.toJSON());
  }

  #view({ buffer, byteOffset, byteLength }: ArrayBufferView, kind: string): ArrayBufferView {
    this.size += Math.floor(byteLength / BYTES_OF_A_PART);
    const bytes = buffer.slice(byteOffset, byteOffset + byteLength);
    return new (globalThis as unknown as Readonly<Record<string, new (bytes: ArrayBufferLike) => ArrayBufferView>>)[kind]!(bytes);
  }
}

/** What `Object.prototype.toString` calls it, also where it is of another realm. */
export const kindOf = (value: object): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

const hasOwnForm = (value: object): value is { toJSON(): unknown } => 'toJSON' in value && typeof value.toJSON === 'function';
