import { deadlineFrom, type TimeUnit, wideDeadlineFrom } from './expiry-time.js';
import type { Keyspace } from './keyspace.js';
import { Failure, type Reply } from './reply.js';

const SECONDS: TimeUnit = { scale: 1000, from: 'now' };
const MILLISECONDS: TimeUnit = { scale: 1, from: 'now' };

const UNIX_SECONDS: TimeUnit = { scale: 1000, from: 'epoch' };
const UNIX_MILLISECONDS: TimeUnit = { scale: 1, from: 'epoch' };

type Run = (keys: Keyspace, args: readonly string[]) => Reply;

/** Builds EXPIRE and its variants: `key time [NX|XX|GT|LT]`. */
const expireCommand =
  (command: string, unit: TimeUnit, deadline: typeof wideDeadlineFrom): Run =>
  (keys, [key, amount, ...words]) => {
    const condition = parseCondition(words);
    if (condition instanceof Failure) return condition;
    const at = deadline(amount!, unit, keys.time);
    if (at instanceof Failure) return at;
    if (at === undefined) return new Failure(`ERR invalid expire time in '${command}' command`);
    const entry = keys.get(key!);
    if (entry === undefined || !condition(entry.deadline, at)) return 0;
    keys.expireAt(entry, at);
    return 1;
  };

/** EXPIRE and PEXPIRE with the narrower time range of the store's first release, kept so that old log entries give the same results. */
export const legacyExpire = expireCommand('expire', SECONDS, deadlineFrom);
export const legacyPexpire = expireCommand('pexpire', MILLISECONDS, deadlineFrom);
export const expire = expireCommand('expire', SECONDS, wideDeadlineFrom);
export const pexpire = expireCommand('pexpire', MILLISECONDS, wideDeadlineFrom);
export const expireat = expireCommand('expireat', UNIX_SECONDS, wideDeadlineFrom);
export const pexpireat = expireCommand('pexpireat', UNIX_MILLISECONDS, wideDeadlineFrom);

export const persist = (keys: Keyspace, [key]: readonly string[]): Reply => {
  const entry = keys.get(key!);
  if (entry?.deadline === undefined) return 0;
  keys.expireAt(entry, undefined);
  return 1;
};

/** Rounds a time in ms to whole seconds, as Redis does. The negative replies stay unchanged. */
const inSeconds = (ms: number): number => (ms < 0 ? ms : Math.floor((ms + 500) / 1000));

export const ttl: Run = (keys, [key]) => inSeconds(remaining(keys, key!));
export const pttl: Run = (keys, [key]) => remaining(keys, key!);
export const expiretime: Run = (keys, [key]) => inSeconds(unixDeadline(keys, key!));
export const pexpiretime: Run = (keys, [key]) => unixDeadline(keys, key!);

/** Returns a key's deadline in ms since the Unix epoch; -2 if the key does not exist, -1 if it has no deadline. */
const unixDeadline = (keys: Keyspace, key: string): number => {
  const entry = keys.get(key);
  return entry === undefined ? -2 : (entry.deadline ?? -1);
};

/** Returns a key's remaining time in ms; -2 if the key does not exist, -1 if it has no deadline. */
const remaining = (keys: Keyspace, key: string): number => {
  const entry = keys.get(key);
  if (entry === undefined) return -2;
  return entry.deadline === undefined ? -1 : entry.deadline - keys.time;
};

type Condition = (current: number | undefined, next: number) => boolean;

/** Parses the options NX, XX, GT and LT. For GT and LT, a key without a deadline counts as having an infinite one. */
const parseCondition = (words: readonly string[]): Condition | Failure => {
  const options = new Set<string>();
  for (const word of words) {
    if (!/^(NX|XX|GT|LT)$/i.test(word)) return new Failure(`ERR Unsupported option ${word}`);
    options.add(word.toUpperCase());
  }
  const [nx, xx, gt, lt] = ['NX', 'XX', 'GT', 'LT'].map((option) => options.has(option));
  if (nx && (xx || gt || lt)) return new Failure('ERR NX and XX, GT or LT options at the same time are not compatible');
  if (gt && lt) return new Failure('ERR GT and LT options at the same time are not compatible');
  return (current, next) =>
    !(nx && current !== undefined) &&
    !(xx && current === undefined) &&
    !(gt && (current === undefined || next <= current)) &&
    !(lt && current !== undefined && next >= current);
};
