import { NO_KEYS, ONE_KEY, type StoreCommand, storeCommandsOf, TWO_KEYS } from '../command.js';
import { withTimeout } from '../timeouts.js';
import * as adding from './adding.js';
import * as combining from './combining.js';
import * as popping from './popping.js';
import * as selecting from './selecting.js';
import * as sets from './sorted-sets.js';

const sorted = storeCommandsOf('sorted-set');
/** Key positions of commands whose keys are followed by a timeout. */
const ALL_BUT_LAST = [1, -2, 1] as const;
const BLOCKING = ['write', 'blocking'];

/** The command table rows for sorted sets. */
export const SORTED_SET_COMMANDS: readonly StoreCommand[] = [
  sorted(150, 'ZADD', -4, 'write', ONE_KEY, adding.zadd, 'sets scores of members'),
  sorted(151, 'ZINCRBY', 4, 'write', ONE_KEY, adding.zincrby, 'adds to a score'),
  sorted(152, 'ZREM', -3, 'write', ONE_KEY, sets.zrem, 'deletes members'),
  sorted(153, 'ZSCORE', 3, 'read', ONE_KEY, sets.zscore, 'the score of a member'),
  sorted(154, 'ZMSCORE', -3, 'read', ONE_KEY, sets.zmscore, 'scores of members'),
  sorted(155, 'ZCARD', 2, 'read', ONE_KEY, sets.zcard, 'how many members there are'),
  sorted(156, 'ZRANK', -3, 'read', ONE_KEY, sets.zrank, 'the place of a member'),
  sorted(157, 'ZREVRANK', -3, 'read', ONE_KEY, sets.zrevrank, 'the same from the highest score on'),
  sorted(158, 'ZCOUNT', 4, 'read', ONE_KEY, selecting.zcount, 'how many have scores between two'),
  sorted(159, 'ZLEXCOUNT', 4, 'read', ONE_KEY, selecting.zlexcount, 'how many are between two texts'),
  sorted(160, 'ZRANGE', -4, 'read', ONE_KEY, selecting.zrange, 'members by place, score or text'),
  sorted(161, 'ZREVRANGE', -4, 'read', ONE_KEY, selecting.zrevrange, 'members by place, from the highest score on'),
  sorted(162, 'ZRANGEBYSCORE', -4, 'read', ONE_KEY, selecting.zrangebyscore, 'members by score'),
  sorted(163, 'ZREVRANGEBYSCORE', -4, 'read', ONE_KEY, selecting.zrevrangebyscore, 'members by score, from the highest on'),
  sorted(164, 'ZRANGEBYLEX', -4, 'read', ONE_KEY, selecting.zrangebylex, 'members by text, where all scores are the same'),
  sorted(165, 'ZREVRANGEBYLEX', -4, 'read', ONE_KEY, selecting.zrevrangebylex, 'the same, from the last on'),
  sorted(166, 'ZREMRANGEBYRANK', 4, 'write', ONE_KEY, selecting.zremrangebyrank, 'deletes members by place'),
  sorted(167, 'ZREMRANGEBYSCORE', 4, 'write', ONE_KEY, selecting.zremrangebyscore, 'deletes members by score'),
  sorted(168, 'ZREMRANGEBYLEX', 4, 'write', ONE_KEY, selecting.zremrangebylex, 'deletes members by text'),
  sorted(169, 'ZPOPMIN', -2, 'write', ONE_KEY, popping.zpopmin, 'takes those with the lowest scores'),
  sorted(170, 'ZPOPMAX', -2, 'write', ONE_KEY, popping.zpopmax, 'takes those with the highest scores'),
  sorted(171, 'ZSCAN', -3, 'read', ONE_KEY, sets.zscan, 'members with their scores, page by page'),
  sorted(172, 'ZRANDMEMBER', -2, 'read', ONE_KEY, sets.zrandmember, 'any members'),
  sorted(173, 'BZPOPMIN', -3, 'write', ALL_BUT_LAST, withTimeout(popping.bzpopmin), 'ZPOPMIN that waits', BLOCKING),
  sorted(174, 'BZPOPMAX', -3, 'write', ALL_BUT_LAST, withTimeout(popping.bzpopmax), 'ZPOPMAX that waits', BLOCKING),
  sorted(210, 'ZMPOP', -4, 'write', NO_KEYS, popping.zmpop, 'takes from the first sorted set that is there', ['write', 'movablekeys']),
  sorted(211, 'BZMPOP', -5, 'write', NO_KEYS, popping.bzmpop, 'ZMPOP that waits', [...BLOCKING, 'movablekeys']),
  sorted(212, 'ZUNION', -3, 'read', NO_KEYS, combining.zunion, 'what is in any of these', ['readonly', 'movablekeys']),
  sorted(213, 'ZINTER', -3, 'read', NO_KEYS, combining.zinter, 'what is in all of these', ['readonly', 'movablekeys']),
  sorted(214, 'ZDIFF', -3, 'read', NO_KEYS, combining.zdiff, 'what is in the first of these alone', ['readonly', 'movablekeys']),
  sorted(215, 'ZINTERCARD', -3, 'read', NO_KEYS, combining.zintercard, 'how many ZINTER answers', ['readonly', 'movablekeys']),
  sorted(216, 'ZUNIONSTORE', -4, 'write', ONE_KEY, combining.zunionstore, 'keeps what ZUNION answers', ['write', 'movablekeys']),
  sorted(217, 'ZINTERSTORE', -4, 'write', ONE_KEY, combining.zinterstore, 'keeps what ZINTER answers', ['write', 'movablekeys']),
  sorted(218, 'ZDIFFSTORE', -4, 'write', ONE_KEY, combining.zdiffstore, 'keeps what ZDIFF answers', ['write', 'movablekeys']),
  sorted(219, 'ZRANGESTORE', -5, 'write', TWO_KEYS, selecting.zrangestore, 'keeps what ZRANGE answers'),
];
