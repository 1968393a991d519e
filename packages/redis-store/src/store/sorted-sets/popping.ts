import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { Failure, REPLY_TOO_LARGE, type Reply, replyWeight, SYNTAX_ERROR } from '../reply.js';
import { checkTimeout } from '../timeouts.js';
import { membersReply } from './scores.js';
import { SortedSet } from './sorted-set.js';

type Words = readonly string[];

type Extreme = 'lowest' | 'highest';

/** Pops up to `count` members from one end, and returns them with their scores. */
const popped = (keys: Keyspace, key: string, extreme: Extreme, count: number): readonly Reply[] | Failure => {
  const set = keys.held(SortedSet, key);
  if (set === undefined) return [];
  const taken = Math.min(count, set.size);
  const replies = membersReply(extreme === 'lowest' ? set.items(0, taken) : set.backwards(set.size - taken), true);
  if (replyWeight(replies) > MAX_REPLY_BYTES) return REPLY_TOO_LARGE;
  if (taken > 0)
    keys.change(SortedSet, key, (own) => {
      for (let i = 0; i < taken; i++) own.removeAt(extreme === 'lowest' ? 0 : own.size - 1);
    });
  return replies;
};

/** Builds ZPOPMIN and ZPOPMAX: `key [count]`. */
const popping =
  (extreme: Extreme) =>
  (keys: Keyspace, [key, amount, ...rest]: Words): Reply => {
    if (rest.length > 0) return SYNTAX_ERROR;
    const count = amount === undefined ? 1 : parseInteger(amount);
    if (count === undefined || count < 0) return new Failure('ERR value is out of range, must be positive');
    return popped(keys, key!, extreme, Number(count));
  };

export const zpopmin = popping('lowest');
export const zpopmax = popping('highest');

const firstOf = (keys: Keyspace, names: Words): string | undefined => names.find((each) => keys.held(SortedSet, each) !== undefined);

/** Builds the non-blocking form of `BZPOPMIN key … timeout` and BZPOPMAX, which runs in the log and wherever a client cannot block. */
const poppingFirst =
  (extreme: Extreme) =>
  (keys: Keyspace, args: Words): Reply => {
    const key = firstOf(keys, args.slice(0, -1));
    return key === undefined ? null : [key, ...(popped(keys, key, extreme, 1) as readonly Reply[])];
  };

export const bzpopmin = poppingFirst('lowest');
export const bzpopmax = poppingFirst('highest');

/** `ZMPOP numkeys key … MIN|MAX [COUNT n]`. Pops from the first sorted set that exists. */
const popFirst = (keys: Keyspace, [amount, ...words]: Words, timeout: string): Reply => {
  const number = parseInteger(amount!);
  if (number === undefined || number < 1) return new Failure('ERR numkeys should be greater than 0');
  const [where = '', option, most, ...rest] = words.slice(Number(number));
  if (!/^(MIN|MAX)$/i.test(where) || rest.length > 0 || (option !== undefined && (!/^COUNT$/i.test(option) || most === undefined)))
    return SYNTAX_ERROR;
  const count = most === undefined ? 1 : parseInteger(most);
  if (count === undefined || count < 1) return new Failure('ERR count should be greater than 0');
  const badTimeout = checkTimeout(timeout);
  if (badTimeout !== undefined) return badTimeout;
  const key = firstOf(keys, words.slice(0, Number(number)));
  if (key === undefined) return null;
  const taken = popped(keys, key, /^MIN$/i.test(where) ? 'lowest' : 'highest', Number(count));
  return taken instanceof Failure ? taken : [key, Array.from({ length: taken.length / 2 }, (_, i) => taken.slice(2 * i, 2 * i + 2))];
};

/** `BZMPOP timeout numkeys key …`. */
export const bzmpop = (keys: Keyspace, args: Words): Reply => popFirst(keys, args.slice(1), args[0]!);
export const zmpop = (keys: Keyspace, args: Words): Reply => popFirst(keys, args, '0');
