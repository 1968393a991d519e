import { checkTimeout } from '../blocking-timeouts.js';
import type { Collection, CollectionClass } from '../collections/collection.js';
import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { Failure, type Reply, SYNTAX_ERROR, type Words } from '../reply.js';
import { List } from './list.js';
import { addTo, type End, popMany, takeFrom } from './lists.js';

const move = (keys: Keyspace, from: string, to: string, fromEnd: End, toEnd: End): Reply => {
  if (keys.collection(List, from) === undefined) return null;
  keys.collection(List, to);
  // If source and destination are the same list, pop and push in one change. Otherwise a one-element list would be deleted in between, and
  // lose its expiry time.
  if (from === to)
    return keys.change(List, from, (list) => {
      const text = takeFrom(list, fromEnd);
      addTo(list, toEnd, text);
      return text;
    });
  const text = keys.change(List, from, (list) => takeFrom(list, fromEnd));
  keys.change(List, to, (list) => addTo(list, toEnd, text));
  return text;
};

export const rpoplpush = (keys: Keyspace, [from, to]: Words): Reply => move(keys, from!, to!, 'right', 'left');

const endIn = (word: string): End | undefined => (/^LEFT$/i.test(word) ? 'left' : /^RIGHT$/i.test(word) ? 'right' : undefined);

/** `LMOVE from to LEFT|RIGHT LEFT|RIGHT`. */
export const lmove = (keys: Keyspace, [from, to, one, other]: Words): Reply => {
  const [fromEnd, toEnd] = [endIn(one!), endIn(other!)];
  return fromEnd === undefined || toEnd === undefined ? SYNTAX_ERROR : move(keys, from!, to!, fromEnd, toEnd);
};

/** Builds `LMPOP numkeys key … end [COUNT n]` or ZMPOP, which pop from the first key that exists. `ends` matches the valid ends. */
export const multiPopCommand =
  (type: CollectionClass<Collection>, ends: RegExp, pop: (keys: Keyspace, key: string, end: string, count: number) => Reply) =>
  (keys: Keyspace, [amount, ...words]: Words, timeout: string): Reply => {
    const number = parseInteger(amount!);
    if (number === undefined || number < 1) return new Failure('ERR numkeys should be greater than 0');
    const [end = '', option, countText, ...rest] = words.slice(Number(number));
    if (!ends.test(end) || rest.length > 0 || (option !== undefined && (!/^COUNT$/i.test(option) || countText === undefined)))
      return SYNTAX_ERROR;
    const count = countText === undefined ? 1 : parseInteger(countText);
    if (count === undefined || count < 1) return new Failure('ERR count should be greater than 0');
    const badTimeout = checkTimeout(timeout);
    if (badTimeout !== undefined) return badTimeout;
    const key = words.slice(0, Number(number)).find((each) => keys.collection(type, each) !== undefined);
    if (key === undefined) return null;
    const popped = pop(keys, key, end, Number(count));
    return popped instanceof Failure ? popped : [key, popped];
  };

const popFirst = multiPopCommand(List, /^(LEFT|RIGHT)$/i, (keys, key, end, count) => popMany(keys, key, endIn(end)!, count));

/** Builds the non-blocking form of `BLPOP key … timeout` and BRPOP, which runs in the log and wherever a client cannot block. */
const popFirstCommand =
  (end: End) =>
  (keys: Keyspace, args: Words): Reply => {
    const key = args.slice(0, -1).find((each) => keys.collection(List, each) !== undefined);
    return key === undefined ? null : [key, keys.change(List, key, (list) => takeFrom(list, end))];
  };

export const blpop = popFirstCommand('left');
export const brpop = popFirstCommand('right');
export const brpoplpush = rpoplpush;
export const blmove = lmove;
/**
 * Implements `BLMPOP timeout numkeys key …` without waiting: pops from the first list that exists. Any blocking happens in the Redis
 * server.
 */
export const blmpop = (keys: Keyspace, args: Words): Reply => popFirst(keys, args.slice(1), args[0]!);
export const lmpop = (keys: Keyspace, args: Words): Reply => popFirst(keys, args, '0');
