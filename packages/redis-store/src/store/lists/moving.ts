import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { Failure, type Reply, SYNTAX_ERROR } from '../reply.js';
import { checkTimeout } from '../timeouts.js';
import { List } from './list.js';
import { addTo, type End, popMany, takeFrom } from './lists.js';

type Words = readonly string[];

const move = (keys: Keyspace, from: string, to: string, fromEnd: End, toEnd: End): Reply => {
  if (keys.held(List, from) === undefined) return null;
  keys.held(List, to);
  // Rotate in a single change, so that a one-element list keeps its deadline.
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

/** `LMPOP numkeys key … LEFT|RIGHT [COUNT n]`. Pops from the first list that exists. */
const popFirst = (keys: Keyspace, [amount, ...words]: Words, timeout: string): Reply => {
  const number = parseInteger(amount!);
  if (number === undefined || number < 1) return new Failure('ERR numkeys should be greater than 0');
  const [where = '', option, most, ...rest] = words.slice(Number(number));
  const end = endIn(where);
  if (end === undefined || rest.length > 0 || (option !== undefined && (!/^COUNT$/i.test(option) || most === undefined)))
    return SYNTAX_ERROR;
  const count = most === undefined ? 1 : parseInteger(most);
  if (count === undefined || count < 1) return new Failure('ERR count should be greater than 0');
  const badTimeout = checkTimeout(timeout);
  if (badTimeout !== undefined) return badTimeout;
  const key = words.slice(0, Number(number)).find((each) => keys.held(List, each) !== undefined);
  if (key === undefined) return null;
  const texts = popMany(keys, key, end, Number(count));
  return texts instanceof Failure ? texts : [key, texts];
};

/** Builds the non-blocking form of `BLPOP key … timeout` and BRPOP, which runs in the log and wherever a client cannot block. */
const poppingFirst =
  (end: End) =>
  (keys: Keyspace, args: Words): Reply => {
    const key = args.slice(0, -1).find((each) => keys.held(List, each) !== undefined);
    return key === undefined ? null : [key, keys.change(List, key, (list) => takeFrom(list, end))];
  };

export const blpop = poppingFirst('left');
export const brpop = poppingFirst('right');
export const brpoplpush = rpoplpush;
export const blmove = lmove;
/** `BLMPOP timeout numkeys key …`. */
export const blmpop = (keys: Keyspace, args: Words): Reply => popFirst(keys, args.slice(1), args[0]!);
export const lmpop = (keys: Keyspace, args: Words): Reply => popFirst(keys, args, '0');
