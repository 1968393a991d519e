import { ALL_KEYS, MOVABLE, NO_KEYS, ONE_KEY, type StoreCommand, storeCommandsOf, TWO_KEYS } from '../command-definition.js';
import * as combining from './combining.js';
import * as sets from './sets.js';

const set = storeCommandsOf('set');

export const SET_COMMANDS: readonly StoreCommand[] = [
  set(130, 'SADD', -3, 'write', ONE_KEY, sets.sadd, 'adds members'),
  set(131, 'SREM', -3, 'write', ONE_KEY, sets.srem, 'deletes members'),
  set(132, 'SCARD', 2, 'read', ONE_KEY, sets.scard, 'counts the members'),
  set(133, 'SMEMBERS', 2, 'read', ONE_KEY, sets.smembers, 'all members'),
  set(134, 'SISMEMBER', 3, 'read', ONE_KEY, sets.sismember, 'whether a value is a member'),
  set(135, 'SMISMEMBER', -3, 'read', ONE_KEY, sets.smismember, 'whether each value is a member'),
  set(136, 'SSCAN', -3, 'read', ONE_KEY, sets.sscan, 'iterates over members'),
  set(137, 'SPOP', -2, 'write', ONE_KEY, sets.spop, 'pops random members'),
  set(138, 'SRANDMEMBER', -2, 'read', ONE_KEY, sets.srandmember, 'any members'),
  set(139, 'SMOVE', 4, 'write', TWO_KEYS, sets.smove, 'moves a member to another set'),
  set(140, 'SUNION', -2, 'read', ALL_KEYS, combining.sunion, 'the union of sets'),
  set(141, 'SINTER', -2, 'read', ALL_KEYS, combining.sinter, 'the intersection of sets'),
  set(142, 'SDIFF', -2, 'read', ALL_KEYS, combining.sdiff, 'the members of the first set that are in no other'),
  set(143, 'SUNIONSTORE', -3, 'write', ALL_KEYS, combining.sunionstore, 'stores the result of SUNION'),
  set(144, 'SINTERSTORE', -3, 'write', ALL_KEYS, combining.sinterstore, 'stores the result of SINTER'),
  set(145, 'SDIFFSTORE', -3, 'write', ALL_KEYS, combining.sdiffstore, 'stores the result of SDIFF'),
  set(146, 'SINTERCARD', -3, 'read', NO_KEYS, combining.sintercard, 'the size of the intersection of sets', MOVABLE),
];
