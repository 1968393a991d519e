import { withTimeout } from '../blocking-timeouts.js';
import { ALL_BUT_LAST, BLOCKING, MOVABLE, NO_KEYS, ONE_KEY, type StoreCommand, storeCommandsOf, TWO_KEYS } from '../command-definition.js';
import * as adding from './adding.js';
import * as combining from './combining.js';
import * as popping from './popping.js';
import * as selecting from './selecting.js';
import * as sets from './sorted-sets.js';

const sorted = storeCommandsOf('sorted-set');

export const SORTED_SET_COMMANDS: readonly StoreCommand[] = [
  sorted(150, 'ZADD', -4, 'write', ONE_KEY, adding.zadd, 'sets scores of members'),
  sorted(151, 'ZINCRBY', 4, 'write', ONE_KEY, adding.zincrby, 'adds to a score'),
  sorted(152, 'ZREM', -3, 'write', ONE_KEY, sets.zrem, 'deletes members'),
  sorted(153, 'ZSCORE', 3, 'read', ONE_KEY, sets.zscore, 'the score of a member'),
  sorted(154, 'ZMSCORE', -3, 'read', ONE_KEY, sets.zmscore, 'scores of members'),
  sorted(155, 'ZCARD', 2, 'read', ONE_KEY, sets.zcard, 'counts the members'),
  sorted(156, 'ZRANK', -3, 'read', ONE_KEY, sets.zrank, 'the rank of a member'),
  sorted(157, 'ZREVRANK', -3, 'read', ONE_KEY, sets.zrevrank, 'the rank of a member, from the highest score'),
  sorted(158, 'ZCOUNT', 4, 'read', ONE_KEY, selecting.zcount, 'counts the members in a score range'),
  sorted(159, 'ZLEXCOUNT', 4, 'read', ONE_KEY, selecting.zlexcount, 'counts the members in a lexicographic range'),
  sorted(160, 'ZRANGE', -4, 'read', ONE_KEY, selecting.zrange, 'members by rank, score or lexicographic range'),
  sorted(161, 'ZREVRANGE', -4, 'read', ONE_KEY, selecting.zrevrange, 'members by rank, in descending order'),
  sorted(162, 'ZRANGEBYSCORE', -4, 'read', ONE_KEY, selecting.zrangebyscore, 'members by score'),
  sorted(163, 'ZREVRANGEBYSCORE', -4, 'read', ONE_KEY, selecting.zrevrangebyscore, 'members by score, in descending order'),
  sorted(164, 'ZRANGEBYLEX', -4, 'read', ONE_KEY, selecting.zrangebylex, 'members in a lexicographic range, if all scores are equal'),
  sorted(165, 'ZREVRANGEBYLEX', -4, 'read', ONE_KEY, selecting.zrevrangebylex, 'members in a lexicographic range, in descending order'),
  sorted(166, 'ZREMRANGEBYRANK', 4, 'write', ONE_KEY, selecting.zremrangebyrank, 'deletes members by rank'),
  sorted(167, 'ZREMRANGEBYSCORE', 4, 'write', ONE_KEY, selecting.zremrangebyscore, 'deletes members by score'),
  sorted(168, 'ZREMRANGEBYLEX', 4, 'write', ONE_KEY, selecting.zremrangebylex, 'deletes members in a lexicographic range'),
  sorted(169, 'ZPOPMIN', -2, 'write', ONE_KEY, popping.zpopmin, 'pops the members with the lowest scores'),
  sorted(170, 'ZPOPMAX', -2, 'write', ONE_KEY, popping.zpopmax, 'pops the members with the highest scores'),
  sorted(171, 'ZSCAN', -3, 'read', ONE_KEY, sets.zscan, 'iterates over members and their scores'),
  sorted(172, 'ZRANDMEMBER', -2, 'read', ONE_KEY, sets.zrandmember, 'any members'),
  sorted(173, 'BZPOPMIN', -3, 'write', ALL_BUT_LAST, withTimeout(popping.bzpopmin), 'blocking ZPOPMIN', BLOCKING),
  sorted(174, 'BZPOPMAX', -3, 'write', ALL_BUT_LAST, withTimeout(popping.bzpopmax), 'blocking ZPOPMAX', BLOCKING),
  sorted(210, 'ZMPOP', -4, 'write', NO_KEYS, popping.zmpop, 'pops from the first non-empty sorted set', ['write', 'movablekeys']),
  sorted(211, 'BZMPOP', -5, 'write', NO_KEYS, popping.bzmpop, 'blocking ZMPOP', [...BLOCKING, 'movablekeys']),
  sorted(212, 'ZUNION', -3, 'read', NO_KEYS, combining.zunion, 'the union of sorted sets', MOVABLE),
  sorted(213, 'ZINTER', -3, 'read', NO_KEYS, combining.zinter, 'the intersection of sorted sets', MOVABLE),
  sorted(214, 'ZDIFF', -3, 'read', NO_KEYS, combining.zdiff, 'the members of the first sorted set that are in no other', MOVABLE),
  sorted(215, 'ZINTERCARD', -3, 'read', NO_KEYS, combining.zintercard, 'the size of the intersection of sorted sets', MOVABLE),
  sorted(216, 'ZUNIONSTORE', -4, 'write', ONE_KEY, combining.zunionstore, 'stores the result of ZUNION', ['write', 'movablekeys']),
  sorted(217, 'ZINTERSTORE', -4, 'write', ONE_KEY, combining.zinterstore, 'stores the result of ZINTER', ['write', 'movablekeys']),
  sorted(218, 'ZDIFFSTORE', -4, 'write', ONE_KEY, combining.zdiffstore, 'stores the result of ZDIFF', ['write', 'movablekeys']),
  sorted(219, 'ZRANGESTORE', -5, 'write', TWO_KEYS, selecting.zrangestore, 'stores the result of ZRANGE'),
];
