import { withTimeout } from '../blocking-timeouts.js';
import { ALL_BUT_LAST, BLOCKING, NO_KEYS, ONE_KEY, type StoreCommand, storeCommandsOf, TWO_KEYS } from '../command-definition.js';
import * as lists from './lists.js';
import * as moving from './moving.js';

const list = storeCommandsOf('list');

export const LIST_COMMANDS: readonly StoreCommand[] = [
  list(100, 'LPUSH', -3, 'write', ONE_KEY, lists.lpush, 'adds to the left end'),
  list(101, 'RPUSH', -3, 'write', ONE_KEY, lists.rpush, 'adds to the right end'),
  list(102, 'LPUSHX', -3, 'write', ONE_KEY, lists.lpushx, 'adds to the left end of an existing list'),
  list(103, 'RPUSHX', -3, 'write', ONE_KEY, lists.rpushx, 'adds to the right end of an existing list'),
  list(104, 'LPOP', -2, 'write', ONE_KEY, lists.lpop, 'pops from the left end'),
  list(105, 'RPOP', -2, 'write', ONE_KEY, lists.rpop, 'pops from the right end'),
  list(106, 'LLEN', 2, 'read', ONE_KEY, lists.llen, 'the length of a list'),
  list(107, 'LRANGE', 4, 'read', ONE_KEY, lists.lrange, 'the elements in an index range'),
  list(108, 'LTRIM', 4, 'write', ONE_KEY, lists.ltrim, 'trims a list to an index range'),
  list(109, 'LINDEX', 3, 'read', ONE_KEY, lists.lindex, 'the element at an index'),
  list(110, 'LSET', 4, 'write', ONE_KEY, lists.lset, 'replaces the element at an index'),
  list(111, 'LREM', 4, 'write', ONE_KEY, lists.lrem, 'removes elements equal to a value'),
  list(112, 'LINSERT', 5, 'write', ONE_KEY, lists.linsert, 'adds before or after a value'),
  list(113, 'LPOS', -3, 'read', ONE_KEY, lists.lpos, 'the index of a value'),
  list(114, 'RPOPLPUSH', 3, 'write', TWO_KEYS, moving.rpoplpush, 'moves from the right end of one list to the left of another'),
  list(115, 'LMOVE', 5, 'write', TWO_KEYS, moving.lmove, 'moves from an end of one list to an end of another'),
  list(116, 'LMPOP', -4, 'write', NO_KEYS, moving.lmpop, 'pops from the first non-empty list', ['write', 'movablekeys']),
  list(117, 'BLPOP', -3, 'write', ALL_BUT_LAST, withTimeout(moving.blpop), 'blocking LPOP', BLOCKING),
  list(118, 'BRPOP', -3, 'write', ALL_BUT_LAST, withTimeout(moving.brpop), 'blocking RPOP', BLOCKING),
  list(119, 'BRPOPLPUSH', 4, 'write', TWO_KEYS, withTimeout(moving.rpoplpush), 'blocking RPOPLPUSH', BLOCKING),
  list(120, 'BLMOVE', 6, 'write', TWO_KEYS, withTimeout(moving.lmove), 'blocking LMOVE', BLOCKING),
  list(121, 'BLMPOP', -5, 'write', NO_KEYS, moving.blmpop, 'blocking LMPOP', [...BLOCKING, 'movablekeys']),
];
