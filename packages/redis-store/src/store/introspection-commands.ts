import { hasLegacyRules } from './behaviour-version.js';
import type { Collection } from './collections/collection.js';
import type { Databases } from './databases.js';
import { parseInteger } from './integers.js';
import type { Keyspace } from './keyspace.js';
import { Failure, NOT_AN_INTEGER, type Reply, Status, SYNTAX_ERROR, wrongArity } from './reply.js';

/**
 * Implements DEBUG:
 * - DIGEST: the state digest, for comparing replicas.
 * - KEYSPACE: the number of keys in the database, the number with a deadline, and log time.
 * - TALLY: the hits and misses of queries at this replica, and the number of expired keys.
 */
export const debug = (keys: Keyspace, [subcommand]: readonly string[], databases: Databases): Reply => {
  if (/^DIGEST$/i.test(subcommand!)) return new Status(databases.digest);
  if (/^KEYSPACE$/i.test(subcommand!)) return [keys.size, keys.totals.expiring, keys.time];
  if (/^TALLY$/i.test(subcommand!)) {
    const { hits, misses, expired } = databases.tally;
    return [hits, misses, expired];
  }
  return new Failure(`ERR unknown subcommand '${subcommand!.slice(0, 128)}'. Try DEBUG DIGEST.`);
};

/** Implements TIME: seconds and microseconds of log time, which is identical in every script and at every node. */
export const time = (keys: Keyspace): Reply => [String(Math.floor(keys.time / 1000)), String((keys.time % 1000) * 1000)];

const HELP = ['OBJECT ENCODING <key>', 'OBJECT REFCOUNT <key>', 'OBJECT IDLETIME <key>'].map((line) => new Status(line));
const NO_FREQUENCIES = new Failure('ERR An LFU maxmemory policy is not selected, access frequency not tracked.');

/**
 * Implements OBJECT, for tools that inspect a Redis server. Keys are neither shared nor evicted here, so reference counts and idle times
 * are constants.
 */
export const object = (keys: Keyspace, [word, key, ...rest]: readonly string[]): Reply => {
  const subcommand = word!.toUpperCase();
  if (!/^(ENCODING|REFCOUNT|IDLETIME|FREQ|HELP)$/.test(subcommand))
    return new Failure(`ERR unknown subcommand '${word!.slice(0, 128)}'. Try OBJECT HELP.`);
  if ((key === undefined) !== (subcommand === 'HELP') || rest.length > 0) return wrongArity(`object|${subcommand}`);
  if (subcommand === 'HELP') return HELP;
  const entry = keys.get(key!);
  if (entry === undefined) return null;
  if (subcommand === 'FREQ') return NO_FREQUENCIES;
  if (subcommand === 'ENCODING') return encoding(entry.value);
  return subcommand === 'REFCOUNT' ? 1 : 0;
};

const encoding = (value: string | Collection): string => {
  if (typeof value !== 'string') return value.encoding;
  if (value.length <= 20 && parseInteger(value) !== undefined) return 'int';
  return value.length <= 44 ? 'embstr' : 'raw';
};

const MEMORY_HELP = [new Status('MEMORY USAGE <key> [SAMPLES <count>]')];
/** Estimated overhead in bytes of a key, and of each element of a collection, in addition to their strings. */
const [KEY_BYTES, ITEM_BYTES] = [64, 32];

/** `MEMORY USAGE key [SAMPLES n]`. Returns the estimated size of a key in bytes. */
export const memory = (keys: Keyspace, [word, key, option, samples, ...rest]: readonly string[]): Reply => {
  if (/^HELP$/i.test(word!)) return MEMORY_HELP;
  if (!/^USAGE$/i.test(word!)) return new Failure(`ERR unknown subcommand '${word!.slice(0, 128)}'. Try MEMORY HELP.`);
  if (key === undefined) return wrongArity('memory|usage');
  if (rest.length > 0 || (option !== undefined && (!/^SAMPLES$/i.test(option) || samples === undefined))) return SYNTAX_ERROR;
  if (samples !== undefined && parseInteger(samples) === undefined) return NOT_AN_INTEGER;
  if (Number(samples) < 0 && !hasLegacyRules()) return SYNTAX_ERROR;
  const value = keys.get(key)?.value;
  if (value === undefined) return null;
  return KEY_BYTES + key.length + (typeof value === 'string' ? value.length : value.bytes + ITEM_BYTES * value.size);
};
