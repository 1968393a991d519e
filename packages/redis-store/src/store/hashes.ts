import { hasRulesOf } from './behaviour-version.js';
import type { Databases } from './databases.js';
import { formatDecimal, isInfinite, parseDecimal } from './decimals.js';
import { type Field, HashFields } from './hash-fields.js';
import { add, parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { MAX_REPLY_BYTES, MAX_VALUE_BYTES } from './limits.js';
import { checkPickCount, overflowsReply, randomSample } from './random-sample.js';
import {
  Failure,
  NOT_A_FLOAT,
  NOT_AN_INTEGER,
  OK,
  REPLY_TOO_LARGE,
  type Reply,
  SYNTAX_ERROR,
  VALUE_TOO_LARGE,
  type Words,
} from './reply.js';
import { parseScan, scanReply } from './scan-options.js';

/** `HSET key field value …`. Returns the number of new fields. */
export const hset = (keys: Keyspace, args: Words): Reply => {
  if (args.some((word, i) => i > 0 && word.length > MAX_VALUE_BYTES)) return VALUE_TOO_LARGE;
  return keys.change(HashFields, args[0]!, (fields) => {
    let created = 0;
    for (let i = 1; i < args.length; i += 2) if (fields.set(args[i]!, args[i + 1]!)) created++;
    return created;
  });
};

export const hmset = (keys: Keyspace, args: Words): Reply => {
  const reply = hset(keys, args);
  return reply instanceof Failure ? reply : OK;
};

export const hsetnx = (keys: Keyspace, args: Words): Reply => {
  const [key, name] = args;
  return keys.collection(HashFields, key!)?.get(name!) === undefined ? hset(keys, args) : 0;
};

export const hget = (keys: Keyspace, [key, name]: Words): Reply => keys.collection(HashFields, key!)?.get(name!) ?? null;

export const hmget = (keys: Keyspace, args: Words): Reply => {
  const fields = keys.collection(HashFields, args[0]!);
  const values = args.slice(1).map((name) => fields?.get(name) ?? null);
  return values.reduce((sum, value) => sum + (value?.length ?? 0), 0) > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : values;
};

/**
 * Builds HGETALL, HKEYS and HVALS; `select` picks the strings returned per field. When run from the log, they count both names and values
 * against the reply size limit, because earlier releases did and all replicas must agree. A read-only query at one replica counts only what
 * it returns.
 */
const allFieldsCommand =
  (select: (field: Field) => readonly string[]) =>
  (keys: Keyspace, [key]: Words, { tally: stats }: Databases): Reply => {
    const fields = keys.collection(HashFields, key!);
    if (fields === undefined) return [];
    const fits = fields.bytes <= MAX_REPLY_BYTES || (stats.reads && fitsReply(fields, select));
    if (!fits) return REPLY_TOO_LARGE;
    const replies: string[] = [];
    for (const field of fields.all()) for (const text of select(field)) replies.push(text);
    return replies;
  };

/** Encoding overhead in bytes that is counted for each field name or value when a reply is checked against the size limit. */
const STRING_OVERHEAD_BYTES = 2;

const fitsReply = (fields: HashFields, select: (field: Field) => readonly string[]): boolean => {
  let remainingBytes = MAX_REPLY_BYTES;
  for (const field of fields) {
    for (const { length } of select(field)) remainingBytes -= length + STRING_OVERHEAD_BYTES;
    if (remainingBytes < 0) return false;
  }
  return true;
};

const nameAndValue = ({ key, value }: Field): readonly string[] => [key, value];

export const hgetall = allFieldsCommand(nameAndValue);
export const hkeys = allFieldsCommand(({ key }) => [key]);
export const hvals = allFieldsCommand(({ value }) => [value]);

export const hdel = (keys: Keyspace, [key, ...names]: Words): Reply => {
  if (keys.collection(HashFields, key!) === undefined) return 0;
  return keys.change(HashFields, key!, (fields) => names.filter((name) => fields.delete(name)).length);
};

export const hlen = (keys: Keyspace, [key]: Words): Reply => keys.collection(HashFields, key!)?.size ?? 0;
export const hexists = (keys: Keyspace, [key, name]: Words): Reply => (keys.collection(HashFields, key!)?.get(name!) === undefined ? 0 : 1);
export const hstrlen = (keys: Keyspace, [key, name]: Words): Reply => keys.collection(HashFields, key!)?.get(name!)?.length ?? 0;

export const hincrby = (keys: Keyspace, [key, name, by]: Words): Reply => {
  const increment = parseInteger(by!);
  if (increment === undefined) return NOT_AN_INTEGER;
  const value = parseInteger(keys.collection(HashFields, key!)?.get(name!) ?? '0');
  if (value === undefined) return new Failure('ERR hash value is not an integer');
  const sum = add(value, increment);
  if (sum === undefined) return new Failure('ERR increment or decrement would overflow');
  keys.change(HashFields, key!, (fields) => fields.set(name!, String(sum)));
  return sum;
};

export const hincrbyfloat = (keys: Keyspace, [key, name, by]: Words): Reply => {
  if (isInfinite(by!)) return new Failure('ERR value is NaN or Infinity');
  const increment = parseDecimal(by!);
  if (increment === undefined) return NOT_A_FLOAT;
  const value = parseDecimal(keys.collection(HashFields, key!)?.get(name!) ?? '0');
  if (value === undefined) return new Failure('ERR hash value is not a float');
  const sum = formatDecimal(value + increment);
  keys.change(HashFields, key!, (fields) => fields.set(name!, sum));
  return sum;
};

/** `HSCAN key cursor [MATCH pattern] [COUNT n] [NOVALUES]`. A small hash is returned in one page. */
export const hscan = (keys: Keyspace, [key, cursor, ...words]: Words): Reply => {
  const cursorCheck = parseScan(cursor!, [], /^/);
  if (cursorCheck instanceof Failure) return cursorCheck;
  const fields = keys.collection(HashFields, key!);
  if (fields === undefined) return ['0', []];
  const namesOnly = /^NOVALUES$/i.test(words.at(-1) ?? '');
  const options = parseScan(cursor!, namesOnly ? words.slice(0, -1) : words, /^(MATCH|COUNT)$/);
  if (options instanceof Failure) return options;
  const { from, count, pattern } = options;
  if (from >= 2 ** 32) return ['0', []];
  return scanReply(fields.page(from, count), pattern, (field) => (namesOnly ? field.key : nameAndValue(field)));
};

/** `HRANDFIELD key [count [WITHVALUES]]`. Returns up to `count` distinct fields; with a negative count, fields may repeat. */
export const hrandfield = (keys: Keyspace, [key, amount, word, ...rest]: Words, databases: Databases): Reply => {
  const count = amount === undefined ? 1 : parseInteger(amount);
  if (count === undefined) return NOT_AN_INTEGER;
  if (rest.length > 0 || (word !== undefined && !/^WITHVALUES$/i.test(word))) return SYNTAX_ERROR;
  const tooMany = checkPickCount(count, 'fields', word !== undefined);
  if (tooMany !== undefined && overflowsReply(count, word !== undefined) && hasRulesOf(3)) return tooMany;
  const fields = keys.collection(HashFields, key!);
  if (fields === undefined) return amount === undefined ? null : [];
  if (tooMany !== undefined) return tooMany;
  const picked = randomSample(fields, Number(count), databases);
  if (amount === undefined) return picked[0]!.key;
  const bytes = picked.reduce((sum, field) => sum + field.key.length + field.value.length, 0);
  return bytes > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : picked.flatMap((field) => (word === undefined ? [field.key] : nameAndValue(field)));
};
