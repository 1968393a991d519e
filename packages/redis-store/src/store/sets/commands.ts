import { ALL_KEYS, NO_KEYS, ONE_KEY, type StoreCommand, storeCommandsOf, TWO_KEYS } from '../command.js';
import * as combining from './combining.js';
import * as sets from './sets.js';

const set = storeCommandsOf('set');

/** The command table rows for sets. */
export const SET_COMMANDS: readonly StoreCommand[] = [
  set(130, 'SADD', -3, 'write', ONE_KEY, sets.sadd, 'adds members'),
  set(131, 'SREM', -3, 'write', ONE_KEY, sets.srem, 'deletes members'),
  set(132, 'SCARD', 2, 'read', ONE_KEY, sets.scard, 'how many members there are'),
  set(133, 'SMEMBERS', 2, 'read', ONE_KEY, sets.smembers, 'all members'),
  set(134, 'SISMEMBER', 3, 'read', ONE_KEY, sets.sismember, 'whether it is a member'),
  set(135, 'SMISMEMBER', -3, 'read', ONE_KEY, sets.smismember, 'whether each is a member'),
  set(136, 'SSCAN', -3, 'read', ONE_KEY, sets.sscan, 'members, page by page'),
  set(137, 'SPOP', -2, 'write', ONE_KEY, sets.spop, 'takes any members'),
  set(138, 'SRANDMEMBER', -2, 'read', ONE_KEY, sets.srandmember, 'any members'),
  set(139, 'SMOVE', 4, 'write', TWO_KEYS, sets.smove, 'moves a member to another set'),
  set(140, 'SUNION', -2, 'read', ALL_KEYS, combining.sunion, 'what is in any of these sets'),
  set(141, 'SINTER', -2, 'read', ALL_KEYS, combining.sinter, 'what is in all of these sets'),
  set(142, 'SDIFF', -2, 'read', ALL_KEYS, combining.sdiff, 'what is in the first set alone'),
  set(143, 'SUNIONSTORE', -3, 'write', ALL_KEYS, combining.sunionstore, 'keeps what SUNION answers'),
  set(144, 'SINTERSTORE', -3, 'write', ALL_KEYS, combining.sinterstore, 'keeps what SINTER answers'),
  set(145, 'SDIFFSTORE', -3, 'write', ALL_KEYS, combining.sdiffstore, 'keeps what SDIFF answers'),
  set(146, 'SINTERCARD', -3, 'read', NO_KEYS, combining.sintercard, 'how many SINTER answers', ['readonly', 'movablekeys']),
];
