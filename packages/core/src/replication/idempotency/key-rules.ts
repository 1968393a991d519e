import { RefusedError } from '../../errors.js';
import { kindOf } from '../values/plain-data.js';
import { isTemporal, textOfTemporal } from '../values/temporal-values.js';

// The rules that the idempotency keys of values and of durable actors share.

const MAX_KEY_CHARACTERS = 256;

export const IDEMPOTENCY_DEFAULTS = { idempotencyRetention: 3_600_000, maxIdempotencyBytes: 256 * 1024 ** 2 };
export const MAX_IDEMPOTENCY_RETENTION_MS = 365 * 86_400_000;

/** Returns the option `idempotencyKey`. Throws `RefusedError` (`BAD_IDEMPOTENCY_KEY`). */
export const checkIdempotencyKey = (key: unknown): string | undefined => {
  if (key === undefined || (typeof key === 'string' && key.length > 0 && key.length <= MAX_KEY_CHARACTERS)) return key;
  const problem = typeof key === 'string' ? `has ${key.length} characters` : key === null ? 'is null' : `is of type ${typeof key}`;
  const remedy = `Pass a string of 1 to ${MAX_KEY_CHARACTERS} characters, or undefined for no key`;
  throw new RefusedError('BAD_IDEMPOTENCY_KEY', `idempotencyKey ${problem}. ${remedy}`);
};

/** The replicas of the actor store keep this message, so its text is part of that store's version. */
export const keyReusedError = (): RefusedError =>
  new RefusedError('IDEMPOTENCY_KEY_REUSED', 'this idempotencyKey was used with other arguments. Repeat these arguments, or use a new key');

/** The refusals that occur before the key is looked up. */
const REFUSED_BEFORE_LOOKUP = ['UNAVAILABLE', 'OVERLOADED', 'NO_ROOM', 'NEWER_VERSION', 'REPLICAS_DISAGREE', 'NONDETERMINISTIC_COMMAND'];
const EARLIER_ATTEMPT = 'An earlier call with the same idempotencyKey may have run, so keep the key when you retry';

const asKeyedRefusal = <Thrown>(error: Thrown): Thrown => {
  if (!(error instanceof RefusedError) || !REFUSED_BEFORE_LOOKUP.includes(error.code) || error.message.endsWith(EARLIER_ATTEMPT))
    return error;
  const { message, stack } = error;
  error.message = `${message.replace(/othing happened/g, 'othing happened in this attempt')}. ${EARLIER_ATTEMPT}`;
  if (stack !== undefined) error.stack = stack.replace(message, () => error.message);
  return error;
};

interface Caller {
  resolve(result: unknown): void;
  reject(error: Error): void;
}

/** Starts a call that has a key. Its refusals are reworded, because they say nothing about earlier calls with that key. */
export const withKeyedRefusals = <Started>(caller: Caller, start: (caller: Caller) => Started): Started => {
  try {
    return start({ resolve: (result) => caller.resolve(result), reject: (error) => caller.reject(asKeyedRefusal(error)) });
  } catch (error) {
    throw asKeyedRefusal(error);
  }
};

/** Returns the same text for equal plain data, whatever the order of its properties, map entries and set items is. Its digests are stored. */
export const canonicalText = (root: unknown, textOfBytes: (bytes: Uint8Array) => string): string => {
  // The text repeats an object at each reference, so computing it each time would take exponential time.
  const texts = new Map<object, string>();

  const textOf = (value: unknown): string => {
    if (typeof value === 'string') return JSON.stringify(value);
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value !== 'object' || value === null) return String(value);
    return texts.getOrInsertComputed(value, () => textOfObject(value));
  };
  const unordered = (items: Iterable<unknown>): string => Array.from(items, textOf).sort().join();
  const textOfObject = (value: object): string => {
    if (Array.isArray(value)) return `[${Array.from(value, textOf).join()}]`;
    const kind = kindOf(value);
    if (kind === 'Map' || kind === 'Set') return `${kind}(${unordered(value as Iterable<unknown>)})`;
    if (kind === 'Date') return `Date(${(value as Date).getTime()})`;
    if (isTemporal(value)) return `${kind}(${textOfTemporal(value)})`;
    const view = kind.endsWith('ArrayBuffer') ? new DataView(value as ArrayBuffer) : value;
    if (!ArrayBuffer.isView(view)) return `{${unordered(Object.entries(value))}}`;
    return `[object ${kind}](${textOfBytes(new Uint8Array(view.buffer, view.byteOffset, view.byteLength))})`;
  };
  return textOf(root);
};
