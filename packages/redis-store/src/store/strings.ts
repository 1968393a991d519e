import { hasLegacyRules } from './behaviour-version.js';
import { formatDecimal, isInfinite, parseDecimal } from './decimals.js';
import type { Entry, StringEntry } from './entry.js';
import { type TimeUnit, wideDeadlineFrom } from './expiry-time.js';
import { add, negate, parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { MAX_REPLY_BYTES, MAX_VALUE_BYTES } from './limits.js';
import { PagedString, type StringView, viewOf } from './paged-string.js';
import {
  Failure,
  NOT_A_FLOAT,
  NOT_AN_INTEGER,
  OK,
  REPLY_TOO_LARGE,
  type Reply,
  replyWeight,
  SYNTAX_ERROR,
  VALUE_TOO_LARGE,
} from './reply.js';
import { type Condition, parseSetOptions, UNITS } from './set-command-options.js';

export const get = (keys: Keyspace, [key]: readonly string[]): Reply => keys.string(key!)?.value.slice() ?? null;

const setCommandFor =
  (edition: 'released' | 'current') =>
  (keys: Keyspace, args: readonly string[]): Reply => {
    const key = args[0]!;
    const value = args[1]!;
    const options = parseSetOptions(args, 2, keys.time, edition);
    if (options instanceof Failure) return options;
    if (value.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
    const { condition, expiry, answer } = options;
    // A value that is compared or returned must be a string, but a value of any type may be replaced.
    const mustBeString = answer === 'previous value' || typeof condition === 'object';
    const previous = mustBeString ? keys.string(key) : condition === 'always' && expiry !== 'keep' ? undefined : keys.get(key);
    const done = conditionHolds(condition, previous);
    if (done) keys.set(key, value, expiry === 'keep' ? previous?.deadline : expiry);
    if (answer === 'previous value') return (previous as StringEntry | undefined)?.value.slice() ?? null;
    return done ? OK : null;
  };

/**
 * SET as the first release executed it, without IFEQ and IFNE and with its original expiry limits. It is kept so that commands logged in
 * that form still give the same results.
 */
export const legacySet = setCommandFor('released');
export const set = setCommandFor('current');

const hasValue = (entry: Entry | undefined, text: string): boolean => {
  const value = viewOf(entry?.value);
  return value?.length === text.length && value.slice() === text;
};

/** Max bytes of a value that are read to parse it as a number. No valid number is this long. */
const MAX_NUMERAL_BYTES = 512;
const numeralOf = (value: StringView): string => value.slice(0, MAX_NUMERAL_BYTES);

const conditionHolds = (condition: Condition, entry: Entry | undefined): boolean => {
  if (condition === 'always') return true;
  if (typeof condition === 'object') return condition.equal === hasValue(entry, condition.value);
  return (condition === 'if there') === (entry !== undefined);
};

/** `DELEX key [IFEQ value|IFNE value]`: a conditional delete. It lets only the owner of a lock release it, without a script. */
export const delex = (keys: Keyspace, [key, word, value]: readonly string[]): Reply => {
  if (word !== undefined && (!/^IF(EQ|NE)$/i.test(word) || value === undefined)) return SYNTAX_ERROR;
  const entry = word === undefined ? keys.get(key!) : keys.string(key!);
  if (entry === undefined || (word !== undefined && /EQ/i.test(word) !== hasValue(entry, value!))) return 0;
  keys.delete(key!);
  return 1;
};

const setWithTime =
  (command: string, unit: TimeUnit) =>
  (keys: Keyspace, [key, amount, value]: readonly string[]): Reply => {
    const at = wideDeadlineFrom(amount!, unit, keys.time);
    if (at instanceof Failure) return at;
    if (at === undefined || Number(amount) <= 0) return new Failure(`ERR invalid expire time in '${command}' command`);
    if (value!.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
    keys.set(key!, value!, at);
    return OK;
  };

export const setex = setWithTime('setex', UNITS.EX!);
export const psetex = setWithTime('psetex', UNITS.PX!);

export const setnx = (keys: Keyspace, [key, value]: readonly string[]): Reply => {
  if (value!.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  if (keys.get(key!) !== undefined) return 0;
  keys.set(key!, value!);
  return 1;
};

export const getset = (keys: Keyspace, [key, value]: readonly string[]): Reply => {
  if (value!.length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  const previous = keys.string(key!);
  keys.set(key!, value!);
  return previous?.value.slice() ?? null;
};

/** `GETEX key [EX s|PX ms|EXAT s|PXAT ms|PERSIST]`. */
export const getex = (keys: Keyspace, [key, word, amount, ...rest]: readonly string[]): Reply => {
  const unit = UNITS[word?.toUpperCase() ?? ''];
  const persist = /^PERSIST$/i.test(word ?? '');
  if (rest.length > 0 || (word !== undefined && (amount === undefined ? !persist : unit === undefined))) return SYNTAX_ERROR;
  const entry = keys.string(key!);
  if (entry === undefined) return null;
  if (persist) keys.expireAt(entry, undefined);
  if (unit !== undefined) {
    const at = wideDeadlineFrom(amount!, unit, keys.time);
    if (at instanceof Failure) return at;
    if (at === undefined || Number(amount) <= 0) return new Failure("ERR invalid expire time in 'getex' command");
    keys.expireAt(entry, at);
  }
  return entry.value.slice();
};

export const getdel = (keys: Keyspace, [key]: readonly string[]): Reply => {
  const entry = keys.string(key!);
  if (entry === undefined) return null;
  keys.delete(key!);
  return entry.value.slice();
};

export const mget = (keys: Keyspace, args: readonly string[]): Reply => {
  let bytes = 0;
  const values = args.map((key) => {
    const value = viewOf(keys.get(key)?.value);
    bytes += value?.length ?? replyWeight(null);
    // Reading a short value copies it, so keep none once the reply is too large.
    return bytes > MAX_REPLY_BYTES ? undefined : value;
  });
  return bytes > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : values.map((value) => value?.slice() ?? null);
};

export const mset = (keys: Keyspace, args: readonly string[]): Reply => {
  if (args.some((value, i) => i % 2 === 1 && value.length > MAX_VALUE_BYTES)) return VALUE_TOO_LARGE;
  for (let i = 0; i < args.length; i += 2) keys.set(args[i]!, args[i + 1]!);
  return OK;
};

export const msetnx = (keys: Keyspace, args: readonly string[]): Reply => {
  if (args.some((key, i) => i % 2 === 0 && keys.get(key) !== undefined)) return 0;
  const done = mset(keys, args);
  return done === OK ? 1 : done;
};

/**
 * Max length of a value that remains one JavaScript string after APPEND. A longer one is split into pages (`PagedString`), because V8
 * copies a whole string whenever it is read after an append.
 */
const MAX_FLAT_APPEND_BYTES = 16 << 10;

export const append = (keys: Keyspace, [key, tail]: readonly string[]): Reply => {
  const entry = keys.string(key!);
  const length = (entry?.value.length ?? 0) + tail!.length;
  if (length > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  if (entry === undefined) keys.set(key!, tail!);
  else if (typeof entry.value !== 'string') keys.change(PagedString, key!, (text) => text.write(text.length, tail!), 'quietly');
  else if (length > MAX_FLAT_APPEND_BYTES && !hasLegacyRules()) keys.update(entry, PagedString.of(entry.value + tail));
  else keys.append(entry as Entry & { readonly value: string }, tail!);
  return length;
};

export const strlen = (keys: Keyspace, [key]: readonly string[]): Reply => keys.string(key!)?.value.length ?? 0;

export const incr = (keys: Keyspace, [key]: readonly string[]): Reply => increase(keys, key!, 1);
export const decr = (keys: Keyspace, [key]: readonly string[]): Reply => increase(keys, key!, -1);

export const incrby = (keys: Keyspace, [key, by]: readonly string[]): Reply => {
  const increment = parseInteger(by!);
  return increment === undefined ? NOT_AN_INTEGER : increase(keys, key!, increment);
};

export const decrby = (keys: Keyspace, [key, by]: readonly string[]): Reply => {
  const decrement = parseInteger(by!);
  if (decrement === undefined) return NOT_AN_INTEGER;
  const increment = negate(decrement);
  return increment === undefined ? new Failure('ERR decrement would overflow') : increase(keys, key!, increment);
};

export const incrbyfloat = (keys: Keyspace, [key, by]: readonly string[]): Reply => {
  const entry = keys.string(key!);
  const value = parseDecimal(numeralOf(entry?.value ?? '0'));
  if (value !== undefined && isInfinite(by!)) return new Failure('ERR increment would produce NaN or Infinity');
  const increment = parseDecimal(by!);
  if (value === undefined || increment === undefined) return NOT_A_FLOAT;
  const sum = formatDecimal(value + increment);
  if (entry === undefined) keys.set(key!, sum);
  else keys.update(entry, sum);
  return sum;
};

const increase = (keys: Keyspace, key: string, increment: number | bigint): Reply => {
  const entry = keys.string(key);
  const value = entry === undefined ? 0 : parseInteger(numeralOf(entry.value));
  if (value === undefined) return NOT_AN_INTEGER;
  const sum = add(value, increment);
  if (sum === undefined) return new Failure('ERR increment or decrement would overflow');
  if (entry === undefined) keys.set(key, String(sum));
  else keys.update(entry, String(sum));
  return sum;
};
