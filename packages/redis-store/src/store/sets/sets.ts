import type { Databases } from '../databases.js';
import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES, MAX_VALUE_BYTES } from '../limits.js';
import { checkPickCount, randomSample } from '../random-sample.js';
import { Failure, NOT_AN_INTEGER, REPLY_TOO_LARGE, type Reply, replyWeight, SYNTAX_ERROR, VALUE_TOO_LARGE, type Words } from '../reply.js';
import { memberScanCommand } from '../scan-options.js';
import { SetMembers } from './set-members.js';

export const sadd = (keys: Keyspace, [key, ...members]: Words): Reply => {
  if (members.some(({ length }) => length > MAX_VALUE_BYTES)) return VALUE_TOO_LARGE;
  return keys.change(SetMembers, key!, (set) => members.filter((member) => set.add(member)).length);
};

export const srem = (keys: Keyspace, args: Words): Reply => {
  if (keys.collection(SetMembers, args[0]!) === undefined) return 0;
  return keys.change(SetMembers, args[0]!, (set) => args.slice(1).filter((member) => set.delete(member)).length);
};

export const scard = (keys: Keyspace, [key]: Words): Reply => keys.collection(SetMembers, key!)?.size ?? 0;

export const sismember = (keys: Keyspace, [key, member]: Words): Reply => (keys.collection(SetMembers, key!)?.has(member!) ? 1 : 0);

export const smismember = (keys: Keyspace, [key, ...members]: Words): Reply => {
  const set = keys.collection(SetMembers, key!);
  return members.map((member) => (set?.has(member) ? 1 : 0));
};

export const smembers = (keys: Keyspace, [key]: Words): Reply => {
  const set = keys.collection(SetMembers, key!);
  if (set === undefined) return [];
  return set.bytes > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : set.all();
};

/** `SSCAN key cursor [MATCH pattern] [COUNT n]`. A small set is returned in one page. */
export const sscan = memberScanCommand(SetMembers);

/** Implements `SPOP key [count]`, which removes and returns random members of a set. */
export const spop = (keys: Keyspace, [key, amount, ...rest]: Words, databases: Databases): Reply => {
  if (rest.length > 0) return SYNTAX_ERROR;
  const count = amount === undefined ? 1 : parseInteger(amount);
  if (count === undefined || count < 0) return new Failure('ERR value is out of range, must be positive');
  const set = keys.collection(SetMembers, key!);
  if (set === undefined) return amount === undefined ? null : [];
  const picked = randomSample(set, Number(count), databases);
  if (replyWeight(picked) > MAX_REPLY_BYTES) return REPLY_TOO_LARGE;
  if (picked.length > 0)
    keys.change(SetMembers, key!, (writable) => {
      for (const member of picked) writable.delete(member);
    });
  return amount === undefined ? picked[0]! : picked;
};

/** `SRANDMEMBER key [count]`. With a negative count, members may repeat. */
export const srandmember = (keys: Keyspace, [key, amount, ...rest]: Words, databases: Databases): Reply => {
  if (rest.length > 0) return SYNTAX_ERROR;
  const count = amount === undefined ? 1 : parseInteger(amount);
  if (count === undefined) return NOT_AN_INTEGER;
  const tooMany = checkPickCount(count, 'members', false);
  if (tooMany !== undefined) return tooMany;
  const set = keys.collection(SetMembers, key!);
  if (set === undefined) return amount === undefined ? null : [];
  const picked = randomSample(set, Number(count), databases);
  if (amount === undefined) return picked[0]!;
  return replyWeight(picked) > MAX_REPLY_BYTES ? REPLY_TOO_LARGE : picked;
};

export const smove = (keys: Keyspace, [from, to, member]: Words): Reply => {
  const [source, target] = [keys.collection(SetMembers, from!), keys.collection(SetMembers, to!)];
  if (!source?.has(member!)) return 0;
  if (from === to) return 1;
  keys.change(SetMembers, from!, (set) => set.delete(member!));
  if (!target?.has(member!)) keys.change(SetMembers, to!, (set) => set.add(member!));
  return 1;
};
