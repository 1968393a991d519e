import type { Keyspace } from '../keyspace.js';
import { multiPopCommands } from '../multi-pop.js';
import { type Reply, SYNTAX_ERROR, type Words } from '../reply.js';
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

export const [lmpop, blmpop] = multiPopCommands(List, /^(LEFT|RIGHT)$/i, (keys, key, end, count) => popMany(keys, key, endIn(end)!, count));

/** Builds the non-blocking form of `BLPOP key … timeout` and BRPOP, which runs in the log and wherever a client cannot block. */
const popFirstCommand =
  (end: End) =>
  (keys: Keyspace, args: Words): Reply => {
    const key = args.slice(0, -1).find((each) => keys.collection(List, each) !== undefined);
    return key === undefined ? null : [key, keys.change(List, key, (list) => takeFrom(list, end))];
  };

export const blpop = popFirstCommand('left');
export const brpop = popFirstCommand('right');
