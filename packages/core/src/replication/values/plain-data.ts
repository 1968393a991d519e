import { RefusedError } from '../../errors.js';

/** Reports a value that snapshots cannot preserve, and its path. */
export class NotPlainError extends RefusedError {
  constructor(
    /** The path and the problem, such as `.users[3].greet is a function`. */
    readonly found: string,
    subject: 'value' | 'result' = 'value',
  ) {
    super(
      'NOT_PLAIN_DATA',
      subject === 'result'
        ? `the result would lose data, so the call has no effect: result${found}`
        : `the value would have something that no snapshot keeps: value${found}. Keep data there, and functions in the program`,
    );
  }
}

/** Returns true for a `NotPlainError`, including one from another copy of this package. */
export const isNotPlain = (error: unknown): error is NotPlainError =>
  error instanceof RefusedError && error.code === 'NOT_PLAIN_DATA' && 'found' in error;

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

/** Copies a value that satisfies `isSimple`. Returns undefined for any other value. */
export const simpleCopy = <Value>(value: Value): Value | undefined => {
  if (!isSimple(value)) return undefined;
  return Array.isArray(value) ? (value.slice() as Value) : { ...value };
};

/** Returns the type tag that `Object.prototype.toString` reports, which also works for objects from another realm. */
export const kindOf = (value: object): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

/** Returns true if the array has no holes, and is not the result of a regular expression's match, which has further properties. */
export const isDense = (items: readonly unknown[]): boolean => {
  if (Object.hasOwn(items, 'index')) return false;
  for (let i = 0; i < items.length; i++) if (items[i] === undefined && !(i in items)) return false;
  return true;
};
