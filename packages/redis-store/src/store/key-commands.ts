import { hasLegacyRules } from './behaviour-version.js';
import type { Databases } from './databases.js';
import type { Entry } from './entry.js';
import { filterByGlob } from './glob-matcher.js';
import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { DATABASE_COUNT, MAX_REPLY_BYTES } from './limits.js';
import { Failure, NOT_AN_INTEGER, OK, REPLY_TOO_LARGE, type Reply, replyWeight, Status, SYNTAX_ERROR } from './reply.js';
import { parseScan, scanReply } from './scan-options.js';
import type { Page } from './trie.js';

export const del = (keys: Keyspace, args: readonly string[]): Reply => {
  let deleted = 0;
  for (const key of args) if (keys.delete(key)) deleted++;
  return deleted;
};

/** `EXISTS key …`. A key that is given twice counts twice. */
export const exists = (keys: Keyspace, args: readonly string[]): Reply => {
  let found = 0;
  for (const key of args) if (keys.get(key) !== undefined) found++;
  return found;
};

const typeOf = ({ value }: Entry): string => (typeof value === 'string' ? 'string' : value.type);
const TYPES: Readonly<Record<string, Status>> = Object.fromEntries(
  ['string', 'hash', 'list', 'set', 'zset', 'stream'].map((type) => [type, new Status(type)]),
);
const NONE = new Status('none');

export const type = (keys: Keyspace, [key]: readonly string[]): Reply => {
  const entry = keys.get(key!);
  return entry === undefined ? NONE : TYPES[typeOf(entry)]!;
};

export const dbsize = (keys: Keyspace): Reply => keys.size;

export const flushall = (_keys: Keyspace, args: readonly string[], databases: Databases): Reply => flush(databases, args, databases);
export const flushdb = (keys: Keyspace, args: readonly string[], databases: Databases): Reply => flush(keys, args, databases);

const flush = (target: { clear(): void }, [mode]: readonly string[], { audience: listeners }: Databases): Reply => {
  if (mode !== undefined && !/^(A?SYNC)$/i.test(mode)) return SYNTAX_ERROR;
  target.clear();
  listeners.awaited.wakeAll();
  return OK;
};

/** Parses a database number, and checks that it is in range. */
export const parseDatabase = (text: string): number | Failure => {
  const number = parseInteger(text);
  if (number === undefined) return NOT_AN_INTEGER;
  if ((number < -(2 ** 31) || number >= 2 ** 31) && !hasLegacyRules()) return NOT_AN_INT32;
  return number >= 0 && number < DATABASE_COUNT ? Number(number) : NO_DATABASE;
};
const NOT_AN_INT32 = new Failure('ERR value is out of range, value must between -2147483648 and 2147483647');
const NO_DATABASE = new Failure(`ERR DB index is out of range`);

export const swapdb = (_keys: Keyspace, args: readonly string[], databases: Databases): Reply => {
  const [one, other] = args.map(parseDatabase) as [number | Failure, number | Failure];
  if (one instanceof Failure && (one !== NO_DATABASE || hasLegacyRules()))
    return one === NO_DATABASE ? one : new Failure('ERR invalid first DB index');
  if (other instanceof Failure && other !== NO_DATABASE) return new Failure('ERR invalid second DB index');
  if (one instanceof Failure || other instanceof Failure) return NO_DATABASE;
  databases.swap(one, other);
  return OK;
};

const scanBy =
  (pageOf: (keys: Keyspace, from: number, count: number) => Page<Entry>) =>
  (keys: Keyspace, [cursor, ...words]: readonly string[]): Reply => {
    const options = parseScan(cursor!, words, /^(MATCH|COUNT|TYPE)$/);
    if (options instanceof Failure) return options;
    const { from, count, pattern, type } = options;
    if (from >= 2 ** 32) return ['0', []];
    const { entries, next } = pageOf(keys, from, count);
    return scanReply({ entries: type === undefined ? entries : entries.filter((entry) => typeOf(entry) === type), next }, pattern);
  };

/**
 * Implements SCAN. The cursor is the hash to continue from, so any replica can serve the next page. A key that exists throughout the scan
 * is returned exactly once; a key that is added or removed meanwhile, at most once.
 */
export const scan = scanBy((keys, from, count) => keys.page(from, count));

/** Like `scan`, but in a deterministic order that scripts may depend on. */
export const orderedScan = scanBy((keys, from, count) => keys.ordered(from, count));

/** Implements KEYS. The order depends only on the keys, because a script may depend on it. */
export const keys = (keyspace: Keyspace, [pattern]: readonly string[]): Reply => {
  const found = keyspace.ordered(0, Number.POSITIVE_INFINITY).entries.map(({ key }) => key);
  const matching = filterByGlob(found, pattern!, (key) => key);
  return replyWeight(matching) > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : matching;
};

/** Implements RANDOMKEY: returns the first key from a random hash on, wrapping around to the first key. */
export const randomkey = (keyspace: Keyspace, _args: readonly string[], databases: Databases): Reply => {
  const [entry = keyspace.ordered(0, 1).entries[0]] = keyspace.ordered(databases.nextRandom(), 1).entries;
  return entry?.key ?? null;
};
