import { isDeepStrictEqual } from 'node:util';
import { pairsOf } from '../store/reply.js';
import { type Command, type Endpoint, isReplyError, isTooLarge } from './endpoint.js';
import { comparableStream, readStream, type StreamValue, streamCommands } from './streams.js';

type Content =
  | { readonly type: 'string'; readonly value: string }
  | { readonly type: 'list'; readonly value: readonly string[] }
  | { readonly type: 'set'; readonly value: ReadonlySet<string> }
  | { readonly type: 'hash' | 'zset'; readonly value: ReadonlyMap<string, string> }
  | { readonly type: 'stream'; readonly value: StreamValue }
  /** A data type that a Redis module defines, and that cannot be copied. `value` is the name of the type. */
  | { readonly type: 'unknown'; readonly value: string };

/** One key, read completely. `expiresAt` is in ms since the Unix epoch, as a string because it may exceed 2^53. */
export type KeyData = Content & { readonly expiresAt: string | undefined };

/**
 * Max bytes of each command, such as RPUSH, that copies a collection's elements to the target. Only a command with a single element may be
 * larger.
 */
const MAX_COMMAND_BYTES = 256 << 10;
/**
 * Max difference between expiry times that count as equal. It allows for clock skew, and for old servers that report only the remaining
 * time.
 */
const EXPIRY_TOLERANCE_MS = 2_000;

/** Reads a key completely. Returns undefined if it does not exist, or is removed or replaced while it is read. */
export const readKey = async (from: Endpoint, key: string): Promise<KeyData | undefined> => {
  try {
    const value = await from.tryGet(key);
    const content: Content | undefined = value === undefined ? await readContent(from, key) : { type: 'string', value };
    if (content === undefined) return undefined;
    const expiry = await readExpiry(from, key);
    return expiry === '-2' ? undefined : { ...content, expiresAt: expiry === '-1' ? undefined : expiry };
  } catch (error) {
    if (isReplyError(error, /^(WRONGTYPE|NOGROUP|ERR no such key)/)) return undefined;
    throw error;
  }
};

const readContent = async (from: Endpoint, key: string): Promise<Content | undefined> => {
  const type = await from.call<string>('TYPE', key);
  switch (type) {
    case 'none':
      return undefined;
    case 'string': {
      const value = await from.call<string | null>('GET', key);
      return value === null ? undefined : { type, value };
    }
    case 'list':
      return { type, value: await readByIndex(from, (start, count) => ['LRANGE', key, String(start), String(start + count - 1)]) };
    case 'set': {
      const sorted = () => readByIndex(from, (start, count) => ['SORT_RO', key, 'ALPHA', 'LIMIT', String(start), String(count)]);
      return { type, value: new Set(await scanOr(from, ['SSCAN', key], sorted)) };
    }
    case 'hash':
      return { type, value: new Map(pairsOf(await scanOr(from, ['HSCAN', key], () => readFieldByField(from, key)))) };
    case 'zset': {
      const ranked = () =>
        readByIndex(from, (start, count) => ['ZRANGE', key, String(start / 2), String(start / 2 + count - 1), 'WITHSCORES']);
      const pairs = pairsOf(await scanOr(from, ['ZSCAN', key], ranked));
      return { type, value: new Map(pairs.map(([member, score]) => [member, canonicalScore(score)])) };
    }
    case 'stream':
      return { type, value: await readStream(from, key) };
    default:
      return { type: 'unknown', value: type };
  }
};

/** Reads a whole collection in pages, with a command that takes an index range. `start` is the number of reply elements read so far. */
const readByIndex = async (from: Endpoint, command: (start: number, count: number) => Command): Promise<readonly string[]> => {
  const words: string[] = [];
  for (;;) {
    const page = await from.page<string[]>((count) => command(words.length, count));
    if (page.length === 0) return words;
    words.push(...page);
  }
};

/**
 * Reads a collection with a scan, or with `fallback` if a reply is too large. Even with COUNT 1, a scan may return several elements that
 * together exceed the store's limit.
 */
const scanOr = async (from: Endpoint, scan: Command, fallback: () => Promise<readonly string[]>): Promise<readonly string[]> => {
  const pages: (readonly string[])[] = [];
  try {
    for await (const page of from.scan(...scan)) pages.push(page);
    return pages.flat();
  } catch (error) {
    if (!isTooLarge(error)) throw error;
    return fallback();
  }
};

const readFieldByField = async (from: Endpoint, key: string): Promise<readonly string[]> => {
  const words: string[] = [];
  for (const field of await from.call<string[]>('HKEYS', key)) {
    const value = await from.call<string | null>('HGET', key, field);
    if (value !== null) words.push(field, value);
  }
  return words;
};

/** Normalizes a score, because Redis versions print the same double differently. */
const canonicalScore = (score: string): string => (score.endsWith('inf') ? score : String(Number(score)));

/** Returns a key's PEXPIRETIME, emulating that command for Redis before version 7. */
const readExpiry = async (from: Endpoint, key: string): Promise<string> => {
  const at = await from.tryCall<string>('PEXPIRETIME', key);
  if (at !== undefined) return at;
  const [[seconds, micros], left] = await Promise.all([from.call<[string, string]>('TIME'), from.call<string>('PTTL', key)]);
  return Number(left) < 0 ? left : String(BigInt(seconds) * 1000n + BigInt(micros) / 1000n + BigInt(left));
};

/** Yields the commands that create or replace the key. */
export function* commandsFor(key: string, data: KeyData): Generator<Command> {
  if (data.type !== 'string') yield ['DEL', key];
  if (data.type === 'string') yield ['SET', key, data.value];
  else if (data.type === 'list') yield* batched('RPUSH', key, data.value, (item) => [item]);
  else if (data.type === 'set') yield* batched('SADD', key, data.value, (member) => [member]);
  else if (data.type === 'hash') yield* batched('HSET', key, data.value, (pair) => pair);
  else if (data.type === 'zset') yield* batched('ZADD', key, data.value, ([member, score]) => [score, member]);
  else if (data.type === 'stream') yield* streamCommands(key, data.value);
  if (data.expiresAt !== undefined) yield ['PEXPIREAT', key, data.expiresAt];
}

function* batched<T>(name: string, key: string, elements: Iterable<T>, wordsOf: (element: T) => readonly string[]): Iterable<Command> {
  let words: string[] = [];
  let bytes = 0;
  for (const element of elements) {
    const more = wordsOf(element);
    const size = more.reduce((sum, { length }) => sum + length + 16, 0);
    if (words.length > 0 && bytes + size > MAX_COMMAND_BYTES) {
      yield [name, key, ...words];
      [words, bytes] = [[], 0];
    }
    words.push(...more);
    bytes += size;
  }
  if (words.length > 0) yield [name, key, ...words];
}

/** Describes how the copy of a key differs from the original. Returns undefined if they are equal. */
export const differenceOf = (source: KeyData | undefined, target: KeyData | undefined, now: number): string | undefined => {
  if (source === undefined || target === undefined) {
    const found = source ?? target;
    if (found === undefined || Number(found.expiresAt) < now + EXPIRY_TOLERANCE_MS) return undefined;
    return source === undefined ? 'is no longer in the source' : 'is missing in the target';
  }
  if (source.type !== target.type) return `is a ${source.type} in the source, and a ${target.type} in the target`;
  if (!isDeepStrictEqual(comparable(source), comparable(target))) return 'has a different value';
  const isSameExpiry =
    source.expiresAt === target.expiresAt || Math.abs(Number(source.expiresAt) - Number(target.expiresAt)) <= EXPIRY_TOLERANCE_MS;
  return isSameExpiry ? undefined : 'has a different expiry time';
};

const comparable = (data: KeyData): unknown => (data.type === 'stream' ? comparableStream(data.value) : data.value);
