import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_REPLY_BYTES } from '../limits.js';
import { multiPopCommands } from '../multi-pop.js';
import { Failure, pairsOf, REPLY_TOO_LARGE, type Reply, replyWeight, SYNTAX_ERROR, type Words } from '../reply.js';
import { membersReply } from './scores.js';
import { SortedSet } from './sorted-set.js';

type Extreme = 'lowest' | 'highest';

/** Pops up to `count` members from one end, and returns them with their scores. */
const popMembers = (keys: Keyspace, key: string, extreme: Extreme, count: number): readonly Reply[] | Failure => {
  const set = keys.collection(SortedSet, key);
  if (set === undefined) return [];
  const taken = Math.min(count, set.size);
  const replies = membersReply(extreme === 'lowest' ? set.items(0, taken) : set.backwards(set.size - taken), true);
  if (replyWeight(replies) > MAX_REPLY_BYTES) return REPLY_TOO_LARGE;
  if (taken > 0)
    keys.change(SortedSet, key, (writable) => {
      for (let i = 0; i < taken; i++) writable.removeAt(extreme === 'lowest' ? 0 : writable.size - 1);
    });
  return replies;
};

/**
 * Returns the implementation of `ZPOPMIN key [count]` or ZPOPMAX, which remove and return the members with the lowest or highest scores.
 */
const popCommand =
  (extreme: Extreme) =>
  (keys: Keyspace, [key, amount, ...rest]: Words): Reply => {
    if (rest.length > 0) return SYNTAX_ERROR;
    const count = amount === undefined ? 1 : parseInteger(amount);
    if (count === undefined || count < 0) return new Failure('ERR value is out of range, must be positive');
    return popMembers(keys, key!, extreme, Number(count));
  };

export const zpopmin = popCommand('lowest');
export const zpopmax = popCommand('highest');

/**
 * Builds the non-blocking form of `BZPOPMIN key … timeout` and BZPOPMAX. The replicas execute only this form; any waiting happens in the
 * Redis server.
 */
const popFirstCommand =
  (extreme: Extreme) =>
  (keys: Keyspace, args: Words): Reply => {
    const key = args.slice(0, -1).find((each) => keys.collection(SortedSet, each) !== undefined);
    if (key === undefined) return null;
    const popped = popMembers(keys, key, extreme, 1);
    return popped instanceof Failure ? popped : [key, ...popped];
  };

export const bzpopmin = popFirstCommand('lowest');
export const bzpopmax = popFirstCommand('highest');

/** `ZMPOP numkeys key … MIN|MAX [COUNT n]`. Pops from the first sorted set that exists. */
export const [zmpop, bzmpop] = multiPopCommands(SortedSet, /^(MIN|MAX)$/i, (keys, key, end, count) => {
  const taken = popMembers(keys, key, /^MIN$/i.test(end) ? 'lowest' : 'highest', count);
  return taken instanceof Failure ? taken : pairsOf(taken);
});
